#include "schema/migration_rules.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

namespace janus::detail {

namespace {

// Follows the types of the fields of `old` through the steps.
class MigrationWalk {
public:
    MigrationWalk(StateTypes const& types, Layout const& stored, std::uint32_t revision)
        : types_(types), stored_(stored), revision_(revision)
    {}

    std::string run()
    {
        for (StateTypes::Step const* const step : types_.steps_from(revision_)) {
            for (Layout::Member const& read : LayoutType(step->reads).members()) {
                if (auto const conflict = add_read(*step, read)) {
                    return conflict->text(fmt::format("`migrate from {}`", step->from));
                }
            }
            tested_.insert(step->tests.begin(), step->tests.end());
            written_.insert(step->writes.begin(), step->writes.end());
            has_stepped_ = true;
        }
        for (Layout::Member const& field : LayoutType(stored_).members()) {
            if (std::string loss = find_loss(field); !loss.empty()) {
                return loss;
            }
        }
        return {};
    }

private:
    using Reading = std::vector<LayoutDifference>;

    std::optional<LayoutDifference> add_read(StateTypes::Step const& step,
                                             Layout::Member const& read)
    {
        bool const is_stored =
            LayoutType(stored_).has_member(read.tag) && !written_.contains(read.tag);
        bool const gets_default = has_stepped_ && std::ranges::count(step.tests, read.tag) == 0;
        if (!is_stored && !written_.contains(read.tag) && !gets_default) {
            return std::nullopt; // `OldState::get` fails, unless the step tests for the field first
        }
        LayoutType const source = LayoutType(is_stored ? stored_ : types_.fields).member(read.tag);
        LayoutType const target(step.reads, read.type);
        if (is_stored) {
            readings_[read.tag].push_back(
                compare_layouts(source, target, LayoutUse::state, read.name));
        }
        return find_conflict(source, target, LayoutUse::state, read.name);
    }

    std::string find_loss(Layout::Member const& field)
    {
        if (types_.is_frame(field.tag)) {
            return {};
        }
        std::vector<Reading>& readings = readings_[field.tag];
        auto const own_fields = LayoutType(types_.fields).members();
        auto const own = std::ranges::find(own_fields, field.tag, &Layout::Member::tag);
        if (own != own_fields.end()) {
            LayoutType const source(stored_, field.type);
            LayoutType const target(types_.fields, own->type);
            auto const conflict = find_conflict(source, target, LayoutUse::state, own->name);
            if (!conflict) {
                readings.push_back(compare_layouts(source, target, LayoutUse::state, own->name));
            } else if (readings.empty() || !types_.is_assignable(field.tag)) {
                return conflict->text() + ", and no `migrate` step converts it";
            }
        } else if (readings.empty() && !tested_.contains(field.tag)) {
            return describe_loss("a field");
        }
        for (Reading const& reading : readings) {
            for (LayoutDifference const& part : reading) {
                if (part.effect == ReadEffect::skips && is_unread_by_all(readings, part.path)) {
                    return describe_loss(fmt::format("a field inside `{}`", part.place));
                }
            }
        }
        return {};
    }

    std::string describe_loss(std::string_view what) const
    {
        return fmt::format("it is of revision {}, and has {} that is neither kept nor read by a "
                           "`migrate` step. Restore the step from that revision, or read the field "
                           "to discard it; `janusc state get` shows the fields",
                           revision_, what);
    }

    StateTypes const& types_;
    Layout const& stored_;
    std::uint32_t const revision_;
    bool has_stepped_ = false;
    std::set<std::uint32_t> tested_;
    std::set<std::uint32_t> written_;
    std::map<std::uint32_t, std::vector<Reading>> readings_; // of each stored field
};

} // namespace

std::string find_migration_problem(StateTypes const& types, Layout const& stored,
                                   std::uint32_t revision)
{
    return MigrationWalk(types, stored, revision).run();
}

std::string describe_missing_step(std::uint32_t revision, std::string_view absent)
{
    return fmt::format("it is of revision {0}, which has no `{1}` but a field that the program "
                       "does not know. Restore or write `migrate from {0}`",
                       revision, absent);
}

bool is_unread_by_all(std::span<std::vector<LayoutDifference> const> readings,
                      std::string_view path)
{
    return std::ranges::all_of(readings, [&](std::vector<LayoutDifference> const& reading) {
        return std::ranges::any_of(reading, [&](LayoutDifference const& part) {
            return part.effect == ReadEffect::skips && path.starts_with(part.path);
        });
    });
}

} // namespace janus::detail
