// In a development store, a Timestamp counts milliseconds, the layout of a row is disguised as a
// change, and the records of posts, replies and workflows have other fields.

#include "development_dump.hpp"

#include <cstdlib>
#include <iostream>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/codec.hpp>

#include "codec/change_log.hpp"
#include "codec/encoded_fields.hpp"
#include "commands.hpp"
#include "parts/workflows/stored_workflow.hpp"
#include "quarantine/attempt_ledger.hpp"
#include "schema/state_types.hpp"
#include "seams/real_world.hpp"
#include "store/checksum.hpp"
#include "store/runtime_rows.hpp"
#include "values/utf8.hpp"

namespace janus::tool {

namespace development {

using detail::ByteCursor;
using detail::field_tag;
using detail::FieldCursor;
using detail::Layout;
using detail::LayoutForm;
using detail::LayoutType;
using detail::WireKind;

void require_intact(bool is_intact)
{
    if (!is_intact) {
        throw Problem("its bytes do not fit its stored types");
    }
}

std::string_view content_of(std::string_view record, std::uint32_t tag)
{
    return detail::find_encoded_field(record, tag).content.value_or("");
}

std::int64_t number_in(std::string_view record, std::uint32_t tag)
{
    detail::EncodedPart const field = detail::find_encoded_field(record, tag);
    return static_cast<std::int64_t>(
        detail::unzigzag(ByteCursor(field.bytes.substr(field.head.size())).varint()));
}

Layout decode_layout(std::string_view bytes)
{
    std::optional<Layout> layout = Layout::decode(bytes);
    require_intact(layout.has_value());
    return *std::move(layout);
}

// The layout of an error has called a set a list, and a tuple a record. Every list becomes a set,
// which can be read as either. A record that may be a tuple becomes unknown.
Layout with_present_forms(Layout layout)
{
    for (Layout::Node& node : layout.nodes) {
        node.form = node.form == LayoutForm::list ? LayoutForm::set : node.form;
        for (Layout::Member& member : node.members) {
            if (LayoutType const type(layout, member.type);
                type.form() == LayoutForm::record && type.has_member(1)) {
                member.type = layout.add(LayoutForm::unknown);
            }
        }
    }
    return layout;
}

// Returns the field that a case of AskError has gained, without which it cannot be read inside an
// error. The layout of an error names no types, but another type with such a case skips the field.
std::string new_field_of_case(std::uint32_t tag, LayoutType fields)
{
    constexpr std::uint32_t maybe_executed = field_tag("maybe_executed");
    StateWriter writer;
    for (char const* const refusal :
         {"ActorDead", "Restarting", "Unhandled", "MailboxFull", "Deadlock", "NoCapableNode",
          "ActiveElsewhere", "StorageFailed", "Overloaded"}) {
        if (tag == field_tag(refusal) && !fields.has_member(maybe_executed)) {
            writer.write_field(maybe_executed, true); // nothing has recorded otherwise
        }
    }
    return writer.take();
}

// What the dump says about its grain types.
struct Catalogue {
    struct Version {
        Schema schema;
        Layout key;
        std::string encoded_fields;
    };

    void add_schema(Schema const& schema)
    {
        for (json::value const& former : schema.facts.at("was").as_array()) {
            add_rename(string_of(former), schema.name());
        }
        versions[schema.name()].push_back({schema, detail::layout_in_schema(schema.key()),
                                           detail::StateTypes(schema).encoded_fields});
    }

    void add_rename(std::string const& former, std::string const& later)
    {
        std::set<std::string> names{former, later};
        std::erase_if(renamed_types, [&](std::set<std::string> const& known) {
            bool const is_same_type = known.contains(former) || known.contains(later);
            if (is_same_type) {
                names.insert(known.begin(), known.end());
            }
            return is_same_type;
        });
        renamed_types.push_back(std::move(names));
    }

    std::map<std::string, std::vector<Version>> versions;
    std::vector<std::set<std::string>> renamed_types; // all names of each type that has used `@was`
    std::set<std::string> used_names;                 // by a row or a `GrainRef`
};

// Copies encoded values, and converts each Timestamp in them. Its methods throw Problem.
class ValueConverter {
public:
    explicit ValueConverter(Catalogue& catalogue) : catalogue_(catalogue) {}

    // A key has no layout, so all versions whose type fits the key must agree about the result.
    std::string convert_key(std::string const& type, std::string_view key) const
    {
        catalogue_.used_names.insert(type);
        ValueConverter in_key = *this;
        in_key.is_in_key_ = true;
        std::string_view const parts = content_of(key, 1);
        if (catalogue_.versions[type].empty()) {
            in_key.convert_fields(parts, Layout()); // throws if a part may be a Timestamp
            return std::string(key);
        }
        std::set<std::string> results;
        std::string reason;
        for (Catalogue::Version const& version : catalogue_.versions[type]) {
            try {
                results.insert(in_key.convert_fields(parts, version.key));
            } catch (Problem const& problem) {
                reason = problem.what();
            }
        }
        if (results.size() != 1) {
            throw Problem(
                results.empty() ? reason : fmt::format("the key of {} has changed its type", type));
        }
        std::string converted;
        detail::append_counted_field(converted, 1, *results.begin());
        return converted;
    }

    std::string convert_fields(std::string_view record, LayoutType type) const
    {
        std::string out;
        for (ByteCursor from(record); !from.at_end();) {
            auto const key = from.varint();
            auto const tag = static_cast<std::uint32_t>(key >> 3);
            detail::append_varint(out, key);
            if (tag == field_tag("@value")) {
                detail::append_counted(out, convert_error(from.counted()));
            } else if (tag == field_tag("key") && is_grain_ref(type)) {
                std::string const target(content_of(record, field_tag("type")));
                detail::append_counted(out, convert_key(target, from.counted()));
            } else {
                convert_value(from, static_cast<WireKind>(key & 7), type.member(tag), out);
            }
            require_intact(!from.failed());
        }
        return out;
    }

private:
    static bool is_grain_ref(LayoutType type)
    {
        return type.members().size() == 2 &&
               type.member(field_tag("type")).form() == LayoutForm::string &&
               type.member(field_tag("key")).form() == LayoutForm::bytes;
    }

    static void require_consent_for_untyped()
    {
        char const* const consent = std::getenv("JANUS_KEEP_UNTYPED");
        if (consent == nullptr || consent != std::string_view("1")) {
            throw Problem("the dump lacks the type of a key or a value; if no such value holds a "
                          "Timestamp, set JANUS_KEEP_UNTYPED=1");
        }
    }

    // The tags and lengths in a record or a list are not printable.
    static bool is_plain_text(std::string_view bytes)
    {
        return detail::is_utf8(bytes) &&
               std::ranges::none_of(bytes, [](unsigned char byte) { return byte < ' '; });
    }

    // Only `@key(.by_encoding)` has allowed floats and sets, and an AskError has gained a field.
    void check_part_of_key(WireKind kind, LayoutType type) const
    {
        if (is_in_key_ &&
            (kind == WireKind::float32 || kind == WireKind::float64 ||
             type.form() == LayoutForm::set || type.has_member(field_tag("NoCapableNode")))) {
            throw Problem("a key holds a float, a set or an AskError; let the program copy such "
                          "grains to a type with another key, and erase them");
        }
    }

    // Returns a converter for the next level, so that no input can exhaust the stack.
    ValueConverter nested() const
    {
        constexpr int max_depth = 1'000; // more than any encoder allows
        ValueConverter inner = *this;
        require_intact(++inner.depth_ < max_depth);
        return inner;
    }

    void convert_value(ByteCursor& from, WireKind kind, LayoutType type, std::string& out) const
    {
        check_part_of_key(kind, type);
        if (type.form() == LayoutForm::option) {
            nested().convert_value(from, kind, type.member(0), out);
        } else if (kind == WireKind::some || kind == WireKind::mixed) {
            auto const inner = from.fixed(1);
            out += static_cast<char>(inner);
            nested().convert_value(from, static_cast<WireKind>(inner), type, out);
        } else if (kind == WireKind::bytes) {
            detail::append_counted(out, nested().convert_content(from.counted(), type));
        } else if (kind == WireKind::signed_number) {
            detail::append_varint(
                out, detail::zigzag(convert_number(detail::unzigzag(from.varint()), type.form())));
        } else {
            std::string_view const value = from.rest();
            from.skip(kind);
            out += value.substr(0, value.size() - from.rest().size());
        }
        require_intact(!from.failed());
    }

    i128 convert_number(i128 number, LayoutForm form) const
    {
        constexpr std::int64_t micros_per_milli = 1'000;
        if (form == LayoutForm::timestamp) {
            if (number > INT64_MAX / micros_per_milli || number < INT64_MIN / micros_per_milli) {
                throw Problem("a Timestamp is more than 292,000 years away; `set` a nearer one");
            }
            return number * micros_per_milli;
        }
        if (form != LayoutForm::unknown) {
            bool const is_enum = detail::is_enum_or_flags(form);
            require_intact((form >= LayoutForm::int8 && form <= LayoutForm::int128) ||
                           form == LayoutForm::duration || (is_enum && is_in_key_));
        } else if (number != 0) {
            require_consent_for_untyped();
        }
        return number;
    }

    std::string convert_content(std::string_view content, LayoutType type) const
    {
        std::string out;
        ByteCursor from(content);
        switch (type.form()) {
        case LayoutForm::list:
        case LayoutForm::set:
        case LayoutForm::map:
        case LayoutForm::array: {
            auto const head = from.varint();
            require_intact((head >> 3) <= content.size());
            detail::append_varint(out, head);
            for (auto left = head >> 3; left != 0; --left) {
                convert_value(from, static_cast<WireKind>(head & 7), type.member(0), out);
            }
            require_intact(from.at_end());
            return out;
        }
        case LayoutForm::sum: {
            auto const tag = static_cast<std::uint32_t>(from.varint());
            detail::append_varint(out, tag);
            out += convert_fields(from.rest(), type.member(tag));
            return is_in_error_ && !is_in_key_ ? out + new_field_of_case(tag, type.member(tag))
                                               : out;
        }
        case LayoutForm::record:
        case LayoutForm::empty_record:
        case LayoutForm::tuple:
            if (type.members().size() == 1 &&
                type.member(field_tag("archive")).form() == LayoutForm::bytes) {
                require_consent_for_untyped(); // an object of a C++ class
            }
            return convert_fields(content, type);
        case LayoutForm::unknown:
        case LayoutForm::opaque:
            if (!is_plain_text(content)) {
                require_consent_for_untyped();
            }
            return std::string(content);
        default:
            require_intact(type.form() == LayoutForm::string || type.form() == LayoutForm::bytes ||
                           detail::is_enum_or_flags(type.form()));
            return std::string(content);
        }
    }

    // An error has flags, a name, a text and a record, which holds the value and its own layout.
    std::string convert_error(std::string_view error) const
    {
        constexpr std::uint32_t value_tag = 1;
        constexpr std::uint32_t layout_tag = 9;
        ByteCursor from(error);
        from.varint();
        from.counted();
        from.counted();
        std::string out(error.substr(0, error.size() - from.rest().size()));
        std::string_view const record = from.counted();
        require_intact(!from.failed() && from.at_end());
        Layout const layout = decode_layout(content_of(record, layout_tag));
        ValueConverter in_error = nested();
        in_error.is_in_error_ = true;
        std::string fields;
        for (FieldCursor cursor(record); auto const field = cursor.next();) {
            if (field->tag == value_tag && field->content) {
                detail::append_counted_field(fields, value_tag,
                                             in_error.convert_content(*field->content, layout));
            } else if (field->tag == layout_tag) {
                detail::append_counted_field(fields, layout_tag,
                                             with_present_forms(layout).encoded());
            } else {
                fields += field->bytes;
            }
        }
        detail::append_counted(out, fields);
        return out;
    }

    Catalogue& catalogue_;
    bool is_in_key_ = false;
    bool is_in_error_ = false;
    int depth_ = 0;
};

// Returns the work in the field `@posts`. Its clock and its marks protect nothing once all outboxes
// are empty, so the field itself is dropped.
std::vector<std::string> describe_pending_posts(std::string_view posts)
{
    enum Tag : std::uint32_t { outbox = 4, dead_letters = 5, replies = 8 };
    auto const entries = [&](Tag tag) { return detail::encoded_elements(content_of(posts, tag)); };
    std::vector<std::string> work;
    for (Tag const table : {outbox, dead_letters}) {
        for (detail::EncodedPart const& entry : entries(table)) {
            std::string_view const pair = entry.content.value_or("");
            std::string_view const message = content_of(content_of(pair, 2), 2);
            std::string const post =
                fmt::format("{} ({})", number_in(pair, 1), content_of(message, 3));
            work.push_back(
                table == outbox
                    ? fmt::format("the post {} is pending; let the program deliver it", post)
                    : fmt::format("the post {} is a dead letter; see `janusc state dead`", post));
        }
    }
    std::int64_t last_expiry = 0;
    for (detail::EncodedPart const& entry : entries(replies)) {
        last_expiry =
            std::max(last_expiry, number_in(content_of(entry.content.value_or(""), 2), 2));
    }
    std::int64_t const left_ms = last_expiry - detail::RealClock().wall_nanoseconds() / 1'000'000;
    if (left_ms > 0) {
        work.push_back(fmt::format("the stored reply to a call with a key expires only in {} "
                                   "minutes; wait until then",
                                   left_ms / minutes(1).millis() + 1));
    }
    return work;
}

std::string convert_history(std::string_view packed, std::int64_t started_at)
{
    std::string history;
    for (ByteCursor from(packed); !from.at_end();) {
        auto const number = [&] {
            return static_cast<std::int64_t>(from.varint() & (INT64_MAX / 2));
        };
        std::int64_t const flags = number();
        detail::PastStep const step{.name = String(from.counted()),
                                    .kind = static_cast<decltype(step.kind)>(flags / 2),
                                    .is_deferred = flags % 2 != 0,
                                    .entered_at = started_at + number(),
                                    .duration_ms = number(),
                                    .attempts = number(),
                                    .error = String(from.counted())};
        require_intact(!from.failed());
        history += encode(step).unwrap();
    }
    return history;
}

std::string convert_ended_workflow(std::string_view workflow, ValueConverter const& values)
{
    enum Tag : std::uint32_t {
        started_at = 1,
        ended_at = 2,
        step = 6,
        error = 8,
        joiners,
        history
    };
    if (!detail::encoded_elements(content_of(workflow, joiners)).empty()) {
        throw Problem("another workflow waits for its result; let that one end, or cancel it");
    }
    if (number_in(workflow, ended_at) == 0) {
        throw Problem(fmt::format("the workflow is running, at the step '{}'; let it end, or "
                                  "cancel it",
                                  content_of(content_of(workflow, step), 1)));
    }
    Layout of_error;
    of_error.root = of_error.add(LayoutForm::record);
    for (char const* const name : {"name", "text"}) {
        Layout::Id const text = of_error.add(LayoutForm::string);
        of_error.members_of(of_error.root).push_back({field_tag(name), text});
    }
    std::string out;
    for (FieldCursor from(workflow); auto const field = from.next();) {
        if (field->tag == error && field->content) {
            detail::append_counted_field(out, error,
                                         values.convert_fields(*field->content, of_error));
        } else if (field->tag == history && field->content) {
            detail::append_counted_field(
                out, history, convert_history(*field->content, number_in(workflow, started_at)));
        } else if (field->tag != step) {
            out += field->bytes;
        }
    }
    return out;
}

class DumpConverter {
public:
    std::map<StoreKey, StoreRow> run(std::map<StoreKey, StoreRow> const& rows)
    {
        for (auto const& [key, row] : rows) {
            if (detail::is_runtime_row_type(key.type)) {
                add_runtime_row(key, row);
            }
        }
        for (auto const& [key, row] : rows) {
            if (!detail::is_runtime_row_type(key.type)) {
                add_grain(key, row);
            }
        }
        check_renamed_types();
        if (!reasons_.empty()) {
            throw Problem(fmt::format(
                "nothing was restored, because the dump has an older format, from which this "
                "cannot be carried over:\n  {}\nUse the old program and the old janusc to settle "
                "that, and dump the store again.",
                fmt::join(reasons_, "\n  ")));
        }
        return std::move(converted_);
    }

private:
    // The row of a session is dropped, because the session has ended with its nodes.
    void add_runtime_row(StoreKey const& key, StoreRow row)
    {
        if (key.type == detail::schema_type) {
            Schema schema{parse(row.bytes)};
            schema.facts.as_object().emplace("steps", json::array()); // the oldest schemas lack it
            catalogue_.add_schema(schema);
            row.bytes = text_of(schema.facts);
            converted_[key] = std::move(row);
        } else if (key.type == "@renamed") {
            std::size_t const end = key.key.find('\n');
            catalogue_.add_rename(key.key.substr(0, end), key.key.substr(end + 1));
        } else if (key == detail::ledger_key()) {
            row.checksum = detail::checksum_of(row.bytes);
            for (detail::LedgerEntry const& entry : detail::ledger_in(row)) {
                if (entry.state >= detail::LedgerEntry::dropped) {
                    reasons_.push_back(fmt::format(
                        "{} is in quarantine; see `janusc state quarantine`", entry.text.view()));
                }
            }
        } else if (key.type != detail::session_row_type) {
            reasons_.push_back(fmt::format("a row has the unknown type {}", key.type));
        }
    }

    void add_grain(StoreKey key, StoreRow row)
    try {
        auto const work = describe_pending_posts(content_of(row.bytes, field_tag("@posts")));
        if (work.empty() && !row.has_fields() &&
            content_of(row.bytes, field_tag("@workflow")).empty()) {
            return; // an erased grain has left only its marks
        }
        key.key = values_.convert_key(key.type, key.key);
        for (std::string const& reason : work) {
            refuse(key, reason);
        }
        row.bytes = convert_state(row.bytes, layout_of(key.type, row));
        converted_[key] = std::move(row);
    } catch (Problem const& problem) {
        refuse(key, problem.what());
    }

    // A row without a layout has that of its revision, if all schemas agree about it.
    std::string layout_of(std::string const& type, StoreRow const& row)
    {
        if (auto const change = content_of(row.bytes, field_tag("@change")); !change.empty()) {
            require_intact(change.starts_with('\2')); // a dump has no real changes
            return std::string(change.substr(1));
        }
        std::set<std::string> layouts;
        for (Catalogue::Version const& version : catalogue_.versions[type]) {
            if (version.schema.revision() == row.revision) {
                layouts.insert(version.encoded_fields);
            }
        }
        return layouts.size() == 1 ? *layouts.begin() : std::string();
    }

    std::string convert_state(std::string_view state, std::string const& encoded_layout) const
    {
        Layout const layout = decode_layout(encoded_layout);
        std::string out;
        FieldCursor from(state);
        while (auto const field = from.next()) {
            switch (field->tag) {
            case field_tag("@change"):
            case field_tag("@posts"):
                break;
            case field_tag("@reminders"):
            case field_tag("@schedules"):
            case field_tag("@delays"):
                out += field->bytes;
                break;
            case field_tag("@workflow"):
                detail::append_counted_field(
                    out, field->tag, convert_ended_workflow(field->content.value_or(""), values_));
                break;
            default:
                out += values_.convert_fields(field->bytes, layout);
            }
        }
        require_intact(from.rest().empty());
        return out + detail::layout_trailer(encoded_layout);
    }

    void check_renamed_types()
    {
        for (std::set<std::string> names : catalogue_.renamed_types) {
            std::erase_if(names, [&](auto& name) { return !catalogue_.used_names.contains(name); });
            if (names.size() > 1) {
                reasons_.push_back(fmt::format(
                    "one grain type has rows or references under the names {}; let the program "
                    "call each of its grains, and store each `GrainRef` again",
                    fmt::join(names, " and ")));
            } else if (!names.empty()) {
                std::cerr << fmt::format("janusc: warning: replace `@was` by `@name(\"{}\")` on "
                                         "the grain that has or had this name\n",
                                         names.begin()->substr(0, names.begin()->find('[')));
            }
        }
    }

    // Without a schema, nothing says whether the key is secret.
    void refuse(StoreKey const& key, std::string_view reason)
    {
        std::string grain = key.type;
        if (auto const& versions = catalogue_.versions[key.type]; !versions.empty()) {
            Schema schema = versions.front().schema;
            for (Catalogue::Version const& version : versions) {
                schema.add_secrets_of(version.schema);
            }
            schema.lookup = [](std::string const&) { return Schema::with_secret_key(); };
            grain += ' ' + text_of(json_of_key(schema, key.key, Secrets::masked));
        }
        std::string line = fmt::format("{}: {}", grain, reason);
        if (reasons_.empty() || reasons_.back() != line) {
            reasons_.push_back(std::move(line));
        }
    }

    Catalogue catalogue_;
    ValueConverter const values_{catalogue_};
    std::map<StoreKey, StoreRow> converted_;
    std::vector<std::string> reasons_;
};

} // namespace development

std::map<StoreKey, StoreRow> convert_development_dump(std::map<StoreKey, StoreRow> const& rows)
{
    return development::DumpConverter().run(rows);
}

} // namespace janus::tool
