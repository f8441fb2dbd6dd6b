// Builds StateTypes from a schema, and checks the `migrate` steps against the layout of a stored
// row.

#include "schema/state_types.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "codec/change_log.hpp"
#include "schema/schema.hpp"

namespace janus::detail {

namespace {

Layout stored_layout(schema::Schema const& schema, std::string_view part)
{
    return schema.layout_of(schema.facts.at(part), schema::LayoutFor::storage);
}

} // namespace

StateTypes::StateTypes(schema::Schema const& schema)
    : revision(static_cast<std::uint32_t>(schema.revision())), is_workflow(schema.is_workflow()),
      fields(stored_layout(schema, "state")),
      session(schema.has_session() ? stored_layout(schema, "session") : Layout()),
      in_place(schema.places("in_place")), steps(schema.steps(schema::LayoutFor::storage))
{
    // The cases only tell an older version that one is gone, which takes a schema migration.
    enum_cases = steps.empty() ? Layout::EnumCases::omitted : Layout::EnumCases::listed;
    encoded_fields = fields.encoded(enum_cases);
    row_trailer = layout_trailer(encoded_fields);
    encoded_session = session.encoded(Layout::EnumCases::omitted);
}

std::vector<StateTypes::Step const*> StateTypes::steps_from(std::uint32_t stored_revision) const
{
    std::vector<Step const*> all;
    for (Step const& step : steps) {
        all.push_back(&step);
    }
    std::ranges::sort(all, {}, &Step::from);
    std::vector<Step const*> chain;
    for (Step const* const step : all) {
        if (step->from >= (chain.empty() ? stored_revision : chain.back()->to)) {
            chain.push_back(step);
        }
    }
    return chain;
}

bool StateTypes::is_assignable(std::uint32_t tag) const
{
    return !is_workflow ||
           (tag != frame_tag && tag != field_tag("input") && tag != field_tag("output"));
}

bool remove_conflicting_fields(schema::Schema& schema, std::string_view layout)
{
    if (schema.facts.is_null() || layout.empty()) {
        return false;
    }
    Layout const stored = Layout::decode(layout).value_or(Layout());
    Layout const own = stored_layout(schema, "state");
    auto& fields = schema.facts.at("state").as_array();
    std::size_t const count = fields.size();
    auto next = fields.begin() + 1; // after the word "struct"
    for (Layout::Member const& field : LayoutType(own).members()) {
        next =
            find_conflict(LayoutType(stored).member(field.tag), {own, field.type}, LayoutUse::state)
                ? fields.erase(next)
                : next + 1;
    }
    return fields.size() != count;
}

// -- schema migrations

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
        }
        if (is_left_alone(types_, revision_, field.tag)) {
            return {};
        }
        for (Reading const& reading : readings) {
            for (LayoutDifference const& part : reading) {
                if (part.effect == ReadEffect::skips && is_unread_by_all(readings, part.path)) {
                    return describe_loss(part.place);
                }
            }
        }
        return {};
    }

    std::string describe_loss(std::string_view place) const
    {
        return fmt::format("it is of revision {}, and has a field inside `{}` that a `migrate` "
                           "step would drop without reading it. Read that field, even if only to "
                           "discard it; `janusc state get` shows the fields",
                           revision_, place);
    }

    StateTypes const& types_;
    Layout const& stored_;
    std::uint32_t const revision_;
    bool has_stepped_ = false;
    std::set<std::uint32_t> written_;
    std::map<std::uint32_t, std::vector<Reading>> readings_; // of each stored field
};

} // namespace

std::string find_missing_step(StateTypes const& types, std::uint32_t revision)
{
    std::uint32_t reached = revision;
    std::uint32_t next = types.revision;
    for (StateTypes::Step const* const step : types.steps_from(revision)) {
        if (step->from != reached) {
            next = step->from;
            break;
        }
        reached = step->to;
    }
    if (reached >= next) {
        return {};
    }
    return fmt::format(
        "it is of revision {0}, and no step leads on from revision {1}. Restore that "
        "step, or write `migrate from {1} to {2} do end` if there has never been one",
        revision, reached, next);
}

bool is_left_alone(StateTypes const& types, std::uint32_t revision, std::uint32_t tag)
{
    return types.is_frame(tag) ||
           std::ranges::none_of(types.steps_from(revision), [&](StateTypes::Step const* step) {
               return LayoutType(step->reads).has_member(tag) ||
                      std::ranges::count(step->tests, tag) != 0 ||
                      std::ranges::count(step->writes, tag) != 0;
           });
}

std::string find_migration_problem(StateTypes const& types, Layout const& stored,
                                   std::uint32_t revision)
{
    return MigrationWalk(types, stored, revision).run();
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
