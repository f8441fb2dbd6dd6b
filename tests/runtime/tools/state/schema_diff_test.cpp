// Compares the verdict of `janusc schema diff` with what loading does, for random pairs of schemas.

#include <random>

#include <catch2.hpp>

#include <janus/keyed_ask.hpp>

#include "../../../../runtime-lib/tools/state/src/schema_diff.hpp"
#include "activation/state_restoring.hpp"
#include "codec/change_log.hpp"
#include "codec/encoded_fields.hpp"
#include "delivery/stored_message.hpp"
#include "runtime_record.hpp"
#include "schema/state_types.hpp"
#include "wire/references.hpp"
#include "wire/value_codec.hpp"
#include "workflows/stored_workflow.hpp"

namespace runtime_record {

namespace {

// The statement `target = old.source` in the step from a revision to the next.
struct Move {
    std::uint32_t from;
    std::size_t target;
    std::string source;
};

struct Version {
    RecordType fields;
    std::uint32_t revision = 1;
    std::vector<Move> moves = {}; // at most one for each step; the other steps are empty

    FieldType read_by(Move const& move) const
    {
        return {move.source, fields[move.target].shape, fields[move.target].inner};
    }

    janus::schema::Schema schema() const
    {
        std::string steps;
        for (std::uint32_t from = 1; from < revision; ++from) {
            auto const move = std::ranges::find(moves, from, &Move::from);
            bool const is_empty = move == moves.end();
            steps += fmt::format(R"({}{{"from": {}, "to": {}, "reads": {}, )"
                                 R"("tests": [], "writes": [{}]}})",
                                 steps.empty() ? "" : ",", from, from + 1,
                                 schema_of(is_empty ? RecordType() : RecordType{read_by(*move)}),
                                 is_empty ? "" : '"' + fields[move->target].name + '"');
        }
        return {
            janus::schema::parse(fmt::format(R"({{"name": "G", "revision": {}, "migrates": [], )"
                                             R"("steps": [{}], "state": {}, "types": {{}}}})",
                                             revision, steps, schema_of(fields)))};
    }
};

// Keeps what all checks of one version need, because computing that is slow.
struct BuiltVersion : Version {
    janus::schema::Schema described = schema();
    janus::detail::StateTypes types{described};
};

// Does what the generated code of a grain does.
struct Object {
    explicit Object(Version const& of) : version(of) { state.reset(of.fields); }

    void encode(janus::StateWriter& writer) const { writer.write_record(state); }
    void decode(janus::StateReader& reader)
    {
        expected_type = &version.fields;
        reader.read_record(state);
    }
    void adopt(janus::OldState const& old)
    {
        for (std::size_t i = 0; i < state.fields.size(); ++i) {
            state.fields[i] = state.fields[i]->read(old, version.fields[i], false);
        }
    }
    std::uint32_t migrate(std::uint32_t revision, janus::OldState const& old)
    {
        auto const move = std::ranges::find(version.moves, revision, &Move::from);
        if (move == version.moves.end()) {
            return revision + 1;
        }
        auto& target = state.fields[move->target];
        target = target->read(old, read_types[revision] = version.read_by(*move), true);
        return revision + 1;
    }

    Version const& version;
    Record state;
    std::map<std::uint32_t, FieldType> read_types; // the records in `state` refer to these
};

// What has happened when one version has loaded all sample states of another.
struct Outcome {
    bool loads_some = false;
    bool refuses_some = false;
    bool loses_data = false;
    bool limits_changes = false;
    std::string misread;

    void compare(Record const& written, Object const& loaded, bool is_migrated)
    {
        Facts before;
        Facts after;
        describe_value(written, "", before);
        describe_value(loaded.state, "", after);
        for (Move const& move : is_migrated ? loaded.version.moves : std::vector<Move>()) {
            loaded.state.fields[move.target]->describe('.' + move.source, after);
        }
        for (auto const& [path, meaning] : before) {
            if (!after.contains(path)) {
                loses_data = true;
            } else if (after[path] != meaning) {
                misread = fmt::format("{}: {} became {}", path, meaning, after[path]);
            }
        }
        loads_some = true;
    }
};

Outcome load_samples(BuiltVersion const& writer, BuiltVersion const& reader)
{
    using namespace janus::detail;
    GrainType type{};
    type.revision = reader.revision;
    Outcome outcome;
    for (auto const& sample : sample_records(writer.fields)) {
        janus::StateWriter encoder;
        encoder.write_record(sample);
        janus::StoreRow row{.bytes = encoder.take() + writer.types.row_trailer,
                            .revision = writer.revision};
        REQUIRE(fold_changes(row.bytes, &row.layout) == Folded::nothing);
        try {
            RowDecoder decoder(type, &reader.types, row);
            Object object(reader);
            bool const is_migrated = decoder.migrate(object);
            if (janus::StateReader fields{std::string_view(row.bytes)}; !is_migrated) {
                decoder.decode(object, fields);
                outcome.limits_changes |= !fields.take_unknown().nested.empty();
            }
            outcome.compare(sample, object, is_migrated);
        } catch (janus::EscapedError const&) {
            outcome.refuses_some = true;
        }
    }
    return outcome;
}

// Posts and stored replies are read like messages, and are then checked against their layouts.
struct Exchange {
    Outcome sent;
    Outcome stored;
};

Exchange exchange_samples(Version const& writer, Version const& reader)
{
    using namespace janus::detail;
    WireType const& type = wire_type<runtime_record::Record>;
    Exchange exchange;
    for (auto const& sample : sample_records(writer.fields)) {
        janus::Bytes const bytes = store_reply(&sample, type);
        expected_type = &reader.fields;
        Object object(reader);
        NoReferences references;
        ValueReader message(bytes.view(), references);
        message.field(wire_field::content, &object.state, type);
        if (message.failed()) {
            exchange.sent.refuses_some = true;
        } else {
            exchange.sent.compare(sample, object, false);
        }
        if (load_reply(bytes.view(), &object.state, type).is_none()) {
            exchange.stored.compare(sample, object, false);
        } else {
            exchange.stored.refuses_some = true;
        }
    }
    return exchange;
}

class VersionGenerator {
public:
    explicit VersionGenerator(unsigned seed) : random_(seed) {}

    RecordType record(int depth)
    {
        RecordType fields;
        for (std::size_t count = depth < 0 ? 0 : 1 + below(3); count > 0; --count) {
            fields.push_back({new_name(), below(shapes().size()), record(depth - 1)});
        }
        return fields;
    }

    Version successor(Version next)
    {
        for (std::size_t count = 1 + below(2); count > 0; --count) {
            change(next.fields);
        }
        next.revision += static_cast<std::uint32_t>(below(3));
        for (std::uint32_t from = 1; from < next.revision && from <= next.fields.size(); ++from) {
            if (below(4) != 0) {
                std::string& name = next.fields[from - 1].name;
                next.moves.push_back({from, from - 1, name});
                name = below(2) == 0 ? new_name() : name;
            }
        }
        return next;
    }

private:
    std::size_t below(std::size_t limit) { return random_() % limit; }
    std::string new_name() { return fmt::format("f{}", ++names_); }

    void change(RecordType& fields)
    {
        if (fields.empty() || below(4) == 0) {
            fields.push_back({new_name(), below(shapes().size()), record(0)});
            return;
        }
        std::swap(fields[below(fields.size())], fields.back());
        FieldType& field = fields.back();
        if (shapes()[field.shape].schema.find('$') != std::string::npos && below(3) != 0) {
            change(field.inner);
        } else if (below(8) == 0) {
            fields.pop_back();
        } else {
            std::size_t const count = shapes().size();
            field.shape =
                below(4) == 0 ? below(count) : (field.shape + count + below(5) - 2) % count;
        }
    }

    std::mt19937 random_;
    int names_ = 0;
};

std::string report_of(std::vector<janus::tool::Difference> const& found)
{
    std::string report;
    for (auto const& one : found) {
        report += fmt::format("{}: {}\n", one.place, one.text);
    }
    return report;
}

// These return the kind of verdict.
std::string check_message_verdict(BuiltVersion const& older, BuiltVersion const& newer)
{
    std::vector<janus::tool::Difference> found;
    janus::tool::compare_messages("M", older.described.state(), newer.described.state(), found);
    janus::String const report = report_of(found);
    CAPTURE(schema_of(older.fields), schema_of(newer.fields), report.to_std());
    Exchange const forward = exchange_samples(older, newer);
    Exchange const back = exchange_samples(newer, older);
    REQUIRE(forward.stored.misread + back.stored.misread == "");
    bool const refuses_some = forward.stored.refuses_some || back.stored.refuses_some;
    if (std::ranges::any_of(found, &janus::tool::Difference::loses_data)) {
        REQUIRE((refuses_some || (forward.stored.loses_data && back.stored.loses_data)));
        return "no exchange";
    }
    REQUIRE(forward.sent.misread + back.sent.misread == "");
    for (auto const way : {&Exchange::sent, &Exchange::stored}) {
        REQUIRE((forward.*way).refuses_some == report.contains("new nodes will not"));
        REQUIRE((back.*way).refuses_some ==
                (report.contains("old nodes will not") || report.contains("old nodes cannot")));
    }
    return refuses_some ? "limited exchange" : "free exchange";
}

std::string check_verdict(BuiltVersion const& older, BuiltVersion const& newer)
{
    std::vector<janus::tool::Difference> found;
    janus::tool::compare_fields(older.described, newer.described, found);
    std::string const report = report_of(found);
    CAPTURE(schema_of(older.fields), schema_of(newer.fields), newer.revision, report);
    Outcome const upgrade = load_samples(older, newer);
    Outcome const rollback = load_samples(newer, older);
    REQUIRE(upgrade.misread == "");
    REQUIRE(rollback.misread == "");
    bool const is_unsafe = std::ranges::any_of(found, &janus::tool::Difference::loses_data);
    REQUIRE(is_unsafe == (upgrade.refuses_some || upgrade.loses_data));
    if (report.find("the old version refuses") != report.npos) {
        REQUIRE_FALSE(rollback.loads_some);
        return is_unsafe ? "unsafe" : "no rollback";
    }
    if (is_unsafe) {
        return "unsafe";
    }
    REQUIRE((report.find("the old version cannot read") != report.npos) == rollback.refuses_some);
    if (!rollback.refuses_some || rollback.limits_changes) {
        REQUIRE((report.find("cannot change, replace") != report.npos) == rollback.limits_changes);
    }
    return rollback.refuses_some ? "limited rollback" : "safe";
}

} // namespace

TEST_CASE("schema diff predicts what loading does, in both directions")
{
    std::map<std::string, int> verdicts;
    for (unsigned seed = 0; seed < 3'000; ++seed) {
        CAPTURE(seed);
        VersionGenerator generator(seed);
        BuiltVersion const older{{generator.record(2)}};
        BuiltVersion const newer{generator.successor(older)};
        ++verdicts[check_verdict(older, newer)];
        if (newer.revision == older.revision) {
            ++verdicts[check_verdict(newer, older)];
            ++verdicts[check_message_verdict(older, newer)];
        }
    }
    for (char const* const verdict : {"safe", "limited rollback", "no rollback", "unsafe"}) {
        CAPTURE(verdict);
        CHECK(verdicts[verdict] > 100);
    }
    for (char const* const verdict : {"free exchange", "limited exchange", "no exchange"}) {
        CAPTURE(verdict);
        CHECK(verdicts[verdict] > 30);
    }
}

TEST_CASE("an older row is refused unless steps lead from its revision to the program's")
{
    RecordType const fields{{"coins", 5}};
    BuiltVersion const older{{fields}};
    auto const problem_without = [&](std::uint32_t deleted) {
        BuiltVersion newer{{fields, 3}};
        std::erase_if(newer.types.steps, [&](auto const& step) { return step.from == deleted; });
        CHECK(load_samples(older, newer).loads_some == (deleted == 0));
        CHECK(load_samples({{fields, 2}}, newer).loads_some == (deleted != 2));
        return janus::String(find_missing_step(newer.types, 1));
    };
    CHECK(problem_without(0) == "");
    CHECK(problem_without(1).contains("`migrate from 1 to 2 do end`"));
    CHECK(problem_without(2).contains("`migrate from 2 to 3 do end`"));
}

TEST_CASE("an older row of a grain without a schema needs its steps too")
{
    struct HandWritten {
        void encode(janus::StateWriter& writer) const { writer.write_record(state); }
        void decode(janus::StateReader&) {}
        void adopt(janus::OldState const&) {}
        std::uint32_t migrate(std::uint32_t from, janus::OldState const&) { return to[from - 1]; }

        std::vector<std::uint32_t> to;
        Record state;
    };
    RecordType fields{{"coins", 5}};
    auto const migrate = [&](std::uint32_t from_first, std::uint32_t from_second) {
        janus::detail::GrainType type{};
        type.revision = 3;
        janus::StoreRow row;
        row.revision = 1;
        HandWritten object{{from_first, from_second}, {}};
        object.state.reset(fields);
        return janus::detail::RowDecoder(type, nullptr, row).migrate(object);
    };
    CHECK(migrate(2, 3));
    CHECK(migrate(3, 0));
    CHECK_THROWS_AS(migrate(0, 0), janus::EscapedError);
    CHECK_THROWS_AS(migrate(0, 3), janus::EscapedError);
    CHECK_THROWS_AS(migrate(2, 0), janus::EscapedError);
    CHECK_THROWS_AS(migrate(2, 2), janus::EscapedError);
    CHECK_THROWS_AS(migrate(4, 0), janus::EscapedError);
    fields.clear();
    CHECK_FALSE(migrate(0, 0));
}

namespace {

template <bool is_renamed> struct Purse {
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp(is_renamed ? "points" : "coins", count);
    }

    std::int64_t count = 0;
};

std::string encoded_field(char const* name, auto const& value)
{
    janus::StateWriter writer;
    writer.write_field(janus::detail::field_tag(name), value);
    return writer.take();
}

// A grain of revision 3 that is written in C++.
struct Saver {
    using Step = void (*)(Saver&, janus::OldState const&);

    void encode(janus::StateWriter& writer) const
    {
        writer.write_field(janus::detail::field_tag("purse"), purse);
    }
    void decode(janus::StateReader&) {}
    void adopt(janus::OldState const& old) { old.read("purse", purse); }
    std::uint32_t migrate(std::uint32_t from, janus::OldState const& old)
    {
        if (Step const step = steps.at(from - 1)) {
            step(*this, old);
        }
        return from + 1;
    }

    std::array<Step, 2> steps;
    Purse<true> purse = {};
};

std::int64_t migrated_count(std::string bytes, Saver::Step first, Saver::Step second)
{
    janus::detail::GrainType type{};
    type.revision = 3;
    janus::StoreRow row;
    row.revision = 1;
    row.bytes = std::move(bytes);
    Saver object{{first, second}};
    janus::detail::RowDecoder(type, nullptr, row).migrate(object);
    return object.purse.count;
}

template <class Old> void convert_purse(Saver& saver, janus::OldState const& old)
{
    saver.purse.count = old.get<Old>("purse").count;
}

} // namespace

TEST_CASE("a grain without a schema loses no field that its steps have not read")
{
    using janus::EscapedError;
    std::string const current = encoded_field("purse", Purse<true>{7});
    CHECK(migrated_count(current, nullptr, nullptr) == 7);
    CHECK_THROWS_AS(migrated_count(encoded_field("bag", Purse<true>{7}), nullptr, nullptr),
                    EscapedError);
    CHECK_THROWS_AS(migrated_count(encoded_field("purse", 7.5), nullptr, nullptr), EscapedError);

    std::string const older = encoded_field("purse", Purse<false>{7});
    Saver::Step const convert = &convert_purse<Purse<false>>;
    Saver::Step const overwrite = [](Saver& saver, janus::OldState const&) { ++saver.purse.count; };
    CHECK(migrated_count(older, convert, overwrite) == 8);
    CHECK(migrated_count(older, nullptr, convert) == 7);
    CHECK_THROWS_AS(migrated_count(older, nullptr, nullptr), EscapedError);
    CHECK_THROWS_AS(migrated_count(older, &convert_purse<Purse<true>>, nullptr), EscapedError);
    CHECK_THROWS_AS(migrated_count(older, overwrite, convert), EscapedError);
}

TEST_CASE("a schema migration drops no field that its steps have not read")
{
    constexpr std::size_t number = 5;
    constexpr std::size_t record = 16;
    auto const inside = [&](char const* name) {
        return RecordType{{"purse", record, {{name, number}}}, {"tier", number}};
    };
    BuiltVersion const older{{inside("coins")}};
    CHECK(load_samples(older, {{inside("points"), 2, {{1, 1, "tier"}}}}).loads_some);
    CHECK_FALSE(load_samples(older, {{inside("points"), 2, {{1, 0, "purse"}}}}).loads_some);
}

TEST_CASE("a variable keeps its value through versions that lack it or have another type for it")
{
    using namespace janus::detail;
    auto const workflow_with = [](std::string_view variables) {
        return StateTypes({janus::schema::parse(
            fmt::format(R"({{"revision": 1, "is_workflow": true, "types": {{}}, )"
                        R"("state": ["struct", ["frame", ["struct", ["other", "bool"]{}]]]}})",
                        variables))});
    };
    StateTypes const first = workflow_with(R"(, ["code", "i64"], ["cleared", "i64"])");
    janus::StateWriter frame;
    frame.write_field(field_tag("code"), std::int64_t{500});
    std::string const code = frame.bytes();
    frame.write_field(field_tag("cleared"), std::int64_t{0});
    StoredWorkflow workflow;
    workflow.variables.insert("code");
    workflow.variables.insert("absent");
    janus::StateWriter hidden;
    hidden.write_field(StoredWorkflow::tag, workflow);
    janus::StoreRow row{.bytes = hidden.take(), .layout = first.encoded_fields};
    append_counted_field(row.bytes, StateTypes::frame_tag, frame.bytes());
    CHECK_FALSE(fit_frame(row, first, {}).has_value());

    auto const load_in = [&](StateTypes const& types) {
        row = fit_frame(row, types, {}).value();
        CHECK_FALSE(find_conflict(Layout::decode(row.layout).value(), types.fields,
                                  LayoutUse::newer_state));
        janus::StateReader(std::string_view(row.bytes))
            .read_field(StoredWorkflow::tag, workflow = {});
        CHECK_FALSE(workflow.variables.contains("absent"));
        return std::string(find_encoded_field(row.bytes, StateTypes::frame_tag).content.value());
    };
    for (char const* const later : {"", R"(, ["code", "String"], ["cleared", "String"])"}) {
        CHECK(load_in(workflow_with(later)) == "");
        CHECK(workflow.foreign.contains("code"));
        CHECK_FALSE(workflow.foreign.contains("cleared"));
    }
    CHECK(load_in(first) == code);
    CHECK(workflow.foreign.is_empty());
    CHECK(workflow.variables.contains("code"));
}

TEST_CASE("a merged layout keeps the types of unknown fields, and a damaged one is harmless")
{
    using namespace janus::detail;
    auto const layout_of = [](RecordType const& fields) {
        return StateTypes(Version{fields}.schema()).fields;
    };
    for (unsigned seed = 0; seed < 100; ++seed) {
        CAPTURE(seed);
        VersionGenerator generator(seed);
        RecordType fields = generator.record(2);
        Layout const writer = layout_of(fields);
        Layout const reader = layout_of(generator.successor({fields}).fields);
        fields.back().inner.clear();
        fields.erase(fields.begin());
        std::string kept = merge_layouts(layout_of(fields), writer).encoded();
        CHECK(find_conflict(Layout::decode(kept).value(), reader, LayoutUse::state).has_value() ==
              find_conflict(writer, reader, LayoutUse::state).has_value());
        kept[seed % kept.size()] = static_cast<char>(seed % 45);
        if (auto const damaged = Layout::decode(kept)) {
            CHECK_FALSE(find_conflict(merge_layouts(reader, *damaged), reader, LayoutUse::state));
        }
    }
}

TEST_CASE("a type without known parts is read only as itself")
{
    using namespace janus::detail;
    auto const layout_named = [](char const* name) {
        return janus::schema::layout_of(boost::json::value(name));
    };
    Layout const stored = Layout::decode(layout_named("Url").encoded()).value();
    CHECK_FALSE(find_conflict(stored, layout_named("Url"), LayoutUse::newer_state));
    CHECK(find_conflict(stored, layout_named("Pid"), LayoutUse::state));
    CHECK(find_conflict(stored, layout_named("String"), LayoutUse::state));
}

} // namespace runtime_record
