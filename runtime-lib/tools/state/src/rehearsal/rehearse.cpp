#include "rehearse.hpp"

#include <algorithm>
#include <charconv>
#include <fstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "../schema_diff.hpp"
#include "../store_census.hpp"
#include "../workflow_diff.hpp"
#include "activation/types/schemas.hpp"
#include "codec/change_log.hpp"
#include "codec/encoded_fields.hpp"
#include "handover.hpp"
#include "outcomes.hpp"
#include "store/checksum.hpp"
#include "store/store_address.hpp"

namespace janus::tool {

namespace {

struct RehearsalPlan {
    std::vector<std::string> accepted;
    std::string filter;
    std::uint64_t seeds = 20; // A seed costs about thirty processes for each test.
    std::optional<std::uint64_t> only_seed;
    std::vector<std::string> program_arguments;
};

std::uint64_t positive_number(std::string const& option, std::string const& digits)
{
    std::uint64_t number = 0;
    char const* const end = digits.data() + digits.size();
    if (std::from_chars(digits.data(), end, number).ptr != end || number == 0) {
        throw Problem(fmt::format("{}: '{}' is not a positive number", option, digits));
    }
    return number;
}

RehearsalPlan read_plan(std::span<std::string const> words)
{
    RehearsalPlan plan;
    for (; words.size() > 2 && words[0] != "--"; words = words.subspan(2)) {
        if (words[0] == "--accept") {
            plan.accepted.push_back(words[1]);
        } else if (words[0] == "--filter") {
            plan.filter = words[1];
        } else if (words[0] == "--seeds") {
            plan.seeds = positive_number(words[0], words[1]);
        } else if (words[0] == "--seed") {
            plan.only_seed = positive_number(words[0], words[1]);
        } else {
            plan.program_arguments.insert(plan.program_arguments.end(), {words[0], words[1]});
        }
    }
    plan.program_arguments.insert(plan.program_arguments.end(), words.begin() + 1, words.end());
    return plan;
}

json::array read_schemas(std::string const& path)
{
    std::ifstream file(path);
    return parse(std::string(std::istreambuf_iterator<char>(file), {})).as_array();
}

// Two programs may have a type of the same name, but then hardly with the same fields.
bool is_row_of(Version const& version, Rows::value_type const& row)
{
    Schema const* const schema = version.schema_of(row.first.type);
    if (schema == nullptr) {
        return false;
    }
    Layout const layout = schema->state();
    Type const state = layout;
    for (detail::FieldCursor fields(row.second.bytes); auto const field = fields.next();) {
        if (state.has_member(field->tag)) {
            return true;
        }
    }
    return state.members().empty() || row.second.revision < schema->revision();
}

Snapshot read_real_store(std::string const& address)
{
    auto const [engine, location] = detail::parse_store_address(address);
    if (engine.export_rows == nullptr) {
        throw Problem(fmt::format("a store of the kind '{}' cannot be rehearsed; name a file or "
                                  "postgresql://…, or leave out --store",
                                  engine.name));
    }
    Snapshot snapshot;
    engine.export_rows(location, [&](StoreKey const& key, StoreRow row) {
        snapshot.time_ms = std::max(snapshot.time_ms, row.stored_at.millis());
        snapshot.rows.emplace(key, std::move(row));
    });
    return snapshot;
}

std::vector<std::string> with_full_names(std::vector<std::string> places, json::array const& older,
                                         json::array const& newer)
{
    FullNames types = type_names_in(older);
    types.merge(type_names_in(newer));
    for (std::string& place : places) {
        place = full_place_of(types, place);
    }
    return places;
}

class Rehearsal {
public:
    explicit Rehearsal(std::span<std::string const> words)
        : plan_(read_plan(words.subspan(6))),
          old_{false, words[0], words[1], plan_.program_arguments},
          new_{true, words[3], words[4], plan_.program_arguments}, older_(read_schemas(words[2])),
          newer_(read_schemas(words[5])), report_(with_full_names(plan_.accepted, older_, newer_))
    {
        for (json::value const& facts : newer_) {
            new_.schemas.push_back({facts});
        }
        for (json::value const& facts : older_) {
            Schema& schema = old_.schemas.emplace_back(Schema{facts});
            if (Schema const* const later = new_.schema_of(schema.name())) {
                schema.add_secrets_of(*later);
            }
        }
    }

    int run(std::string const& store)
    {
        if (!store.empty()) {
            progress_.show("rehearsing the real store");
            rehearse_store(read_real_store(store));
        }
        std::vector<RehearsedTest> const tests = list_tests();
        rehearse_tests(tests);
        compare_outcomes(old_, new_, tests, report_, progress_);
        progress_.erase();
        if (!report_.fails_upgrade()) {
            note_unseen_types();
        }
        report_schema_differences();
        if (report_.totals.handovers == 0 && !report_.fails_upgrade() &&
            std::ranges::any_of(old_.schemas, &Schema::stores)) {
            throw Problem("nothing was rehearsed, because no selected test stores a grain; write "
                          "such a test, or name a store with --store");
        }
        return report_.print();
    }

private:
    // Returns the workflow that has a step with this place, or an empty string.
    std::string workflow_of_step(std::string const& place) const
    {
        for (Version const* const version : {&old_, &new_}) {
            for (Schema const& schema : version->schemas) {
                if (std::ranges::any_of(steps_of(schema), [&](std::string const& step) {
                        return place == schema.name() + '.' + step;
                    })) {
                    return schema.name();
                }
            }
        }
        return {};
    }

    void report_schema_differences()
    {
        std::string const origin = "by comparing the schemas";
        for (Difference const& one : differences(older_, newer_, census_ ? &*census_ : nullptr)) {
            std::string const text = one.place + ": " + one.text;
            if (one.loses_data && !report_.has_finding_at(one.place)) {
                // To accept a workflow as a whole covers its reviews, but not its refusals.
                std::string const workflow = one.needs_review ? workflow_of_step(one.place) : "";
                report_.add(Direction::upgrade, {DefectKind::schema, one.place, text, "", workflow},
                            origin);
            } else if (one.refusal == Difference::Refusal::expected) {
                report_.add(Direction::rollback, {DefectKind::refused_change, one.place, text},
                            origin);
            } else if (one.refusal == Difference::Refusal::possible) {
                report_.note(one.place, text);
            }
        }
    }

    void rehearse_store(Snapshot const& snapshot)
    {
        std::set<std::string> own;
        std::set<std::string> foreign;
        for (auto const& row : snapshot.rows) {
            if (is_grain_row(row) && !own.contains(row.first.type)) {
                (is_row_of(old_, row) || is_row_of(new_, row) ? own : foreign)
                    .insert(row.first.type);
            }
        }
        std::erase_if(foreign, [&](std::string const& type) { return own.contains(type); });
        std::string const unknown =
            fmt::format("neither version knows the store's grains of {}", fmt::join(foreign, ", "));
        if (own.empty() && !foreign.empty()) {
            throw Problem(fmt::format("the store belongs to another program: {}. It was not "
                                      "changed; check --store",
                                      unknown));
        }
        if (own.empty() || !foreign.empty()) {
            report_.note("store", own.empty() ? "the store has no grains" : unknown);
        }
        hand_over_and_back({old_, new_, snapshot, 1, "in the real store"});
        census_.emplace(newer_);
        for (auto const& row : snapshot.rows) {
            StoreRow folded = row.second;
            if (row.first.type == detail::schema_type) {
                census_->add(row.first.type, folded);
            } else if (is_grain_row(row) && detail::fold_changes(folded.bytes, &folded.layout) !=
                                                detail::Folded::damaged) {
                census_->add(row.first.type, folded);
            }
        }
        for (Schema const& schema : old_.schemas) {
            if (schema.is_workflow() && !census_->instances_of(schema).empty()) {
                report_.note("store " + schema.name(),
                             fmt::format("the outcomes of the running instances of {} in the real "
                                         "store could not be compared, because their past and "
                                         "future messages are unknown",
                                         schema.name()));
            }
        }
    }

    std::vector<RehearsedTest> list_tests() const
    {
        std::vector<RehearsedTest> tests;
        for (Version const* const version : {&old_, &new_}) {
            std::vector<std::string> const titles = version->run({Step::list}).tests;
            for (std::size_t index = 0; index < titles.size(); ++index) {
                if (titles[index].find(plan_.filter) != std::string::npos) {
                    tests.push_back({version, index, titles[index]});
                }
            }
        }
        return tests;
    }

    void rehearse_tests(std::vector<RehearsedTest> tests)
    {
        std::uint64_t const seeds = plan_.only_seed ? 1 : plan_.seeds;
        for (std::uint64_t done = 0; done < seeds; ++done) {
            for (auto test = tests.begin(); test != tests.end() && !report_.fails_upgrade();) {
                progress_.show(
                    fmt::format("seed {} of {} in \"{}\"", done + 1, seeds, test->title));
                bool const stores = rehearse_test(*test, plan_.only_seed.value_or(done + 1));
                test = stores ? test + 1 : tests.erase(test);
            }
        }
    }

    // Returns false if the test is of no use, because it stores nothing or ends its process.
    bool rehearse_test(RehearsedTest const& test, std::uint64_t seed)
    {
        Version const& writer = *test.version;
        std::string const origin =
            fmt::format("with --seed {} in {}'s test \"{}\"", seed, writer.title(), test.title);
        StepResult recorded;
        try {
            recorded = writer.run({Step::record, seed, test.index});
        } catch (StepEnded const& ended) {
            recorded.defects = {ended.defect};
        }
        // A release may fix a test, and the `main` of a service never ends by itself.
        for (Defect const& defect : recorded.defects) {
            if (writer.is_new && test.title != "main") {
                report_.add(Direction::upgrade, defect, origin);
            } else {
                report_.note(test.title, fmt::format("in {}, {}", writer.title(), defect.text));
            }
        }
        Rows const& rows = recorded.snapshot.rows;
        if (std::ranges::any_of(rows, is_grain_row)) {
            hand_over_and_back(
                {writer, writer.is_new ? old_ : new_, recorded.snapshot, seed, origin});
        }
        return std::ranges::any_of(rows, [](auto const& row) {
            return row.second.etag != 0 && !row.first.type.starts_with('@');
        });
    }

    void hand_over_and_back(Handover const& first)
    {
        for (auto const& row : first.snapshot.rows) {
            if (first.to.is_new && is_grain_row(row)) {
                seen_types_.insert(old_.schema_of(row.first.type));
            }
        }
        if (std::optional<Snapshot> const left = hand_over(first, report_)) {
            std::string const origin =
                first.origin + (first.to.is_new ? ", after an upgrade" : ", after a rollback");
            hand_over({first.to, first.from, *left, first.seed, origin}, report_);
        }
    }

    void note_unseen_types()
    {
        for (Schema const& schema : old_.schemas) {
            if (schema.stores() && !seen_types_.contains(&schema)) {
                report_.note(schema.name(),
                             fmt::format("no test of the old version has stored a {}, so only its "
                                         "schemas were compared",
                                         schema.name()));
            }
        }
    }

    RehearsalPlan const plan_;
    Version old_;
    Version new_;
    json::array const older_;
    json::array const newer_;
    Report report_;
    RehearsalProgress progress_;
    std::optional<StoreCensus> census_;  // of the real store
    std::set<Schema const*> seen_types_; // those of the old version that were handed over
};

} // namespace

int rehearse(std::span<std::string const> words)
{
    char const* const named = std::getenv("JANUS_STORE");
    std::string const store = named != nullptr ? named : "";
    ::setenv("JANUS_STORE", "memory", 1); // The programs never learn where the real store is.
    return Rehearsal(words).run(store);
}

} // namespace janus::tool
