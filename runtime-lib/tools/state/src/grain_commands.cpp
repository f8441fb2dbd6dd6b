// The commands of `janusc state` that list, show, change and remove single grains, and the
// conversion of their keys from and to text.

#include <algorithm>
#include <iostream>
#include <map>
#include <span>
#include <sstream>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/values/text/text.hpp>

#include "activation/grain_types.hpp"
#include "admin/state_json.hpp"
#include "codec/change_log.hpp"
#include "commands.hpp"
#include "commit/grain_state.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"
#include "schema/schema.hpp"
#include "schema/state_types.hpp"
#include "store_census.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::tool {

// -- the change that `set` makes

namespace {

// The store cannot say which version of the program will read the row next, so a change must mean
// the same to all versions that may do so.
struct FieldEdit {
    std::string change; // Is to be appended to the row's bytes.
    std::string layout; // Replaces the row's layout.
};

// Holds the fields that lead from the state to a place.
using FieldChain = std::vector<Member>;

// Returns fewer fields than there are names if the schema lacks one.
FieldChain follow_names(Type state, std::vector<std::string> const& names)
{
    FieldChain chain;
    for (std::string const& name : names) {
        Type const type = chain.empty() ? state : state.type_of(chain.back());
        if (type.form() != Form::record) {
            break;
        }
        auto const field = std::ranges::find_if(type.members(), [&](Member const& one) {
            return one.name == name || fmt::format("#{}", one.tag) == name;
        });
        if (field == type.members().end()) {
            break;
        }
        chain.push_back(*field);
    }
    return chain;
}

std::vector<std::string> tags_as_names(FieldChain const& chain)
{
    std::vector<std::string> names;
    for (Member const& field : chain) {
        names.push_back(fmt::format("#{}", field.tag));
    }
    return names;
}

std::string describe_meaning(FieldChain const& chain)
{
    std::vector<std::string> stored;
    for (Member const& field : chain) {
        stored.push_back(field.stored_name);
    }
    return fmt::format("'{}' for the one that is stored as '{}'",
                       fmt::join(tags_as_names(chain), "."), fmt::join(stored, "."));
}

// Returns how many fields of a row with this layout the version can read with no value.
std::ptrdiff_t count_unreadable_fields(Schema const& version, std::string const& layout)
{
    using detail::LayoutDifference;
    Layout const stored = Layout::decode(layout).value_or(Layout());
    return std::ranges::count_if(detail::compare_layouts(stored, detail::StateTypes(version).fields,
                                                         detail::LayoutUse::state),
                                 [](LayoutDifference const& one) {
                                     return one.kind == LayoutDifference::Kind::retyped &&
                                            one.effect >= detail::ReadEffect::refuses_all;
                                 });
}

// The types of the other fields stay as they are, because their bytes do.
std::string layout_after_edit(Schema const& version, std::string const& layout, std::uint32_t tag)
{
    std::optional<Layout> const stored = Layout::decode(layout);
    detail::StateTypes types(version);
    if (!stored || layout.empty() || layout == types.encoded_fields) {
        return layout;
    }
    std::erase_if(types.fields.members_of(types.fields.root),
                  [&](Layout::Member const& field) { return field.tag != tag; });
    return detail::merge_layouts(types.fields, *stored).encoded(types.enum_cases);
}

std::string encode_change(Type state, FieldChain const& chain, std::string const& value,
                          SchemaLookup const& lookup)
{
    std::vector<std::uint32_t> path;
    for (Member const& field : chain) {
        path.push_back(field.tag);
    }
    Member const& field = chain.back();
    std::string operations;
    detail::append_replace(operations, path,
                           value == "absent" && is_patch_field(state, field)
                               ? field_of_json(field.tag, state.type_of(field), nullptr)
                               : member_of_json(state, field, parse(value), {lookup}));
    return detail::change_of(operations, /*supersedes=*/false);
}

// Returns the tags of the place, as names.
std::vector<std::string> resolve_place(std::vector<Schema> const& versions,
                                       std::string const& place, std::string const& value)
{
    std::vector<std::string> names;
    std::istringstream parts(place + '.');
    for (std::string name; std::getline(parts, name, '.');) {
        names.push_back(name);
    }
    Layout const state = versions.front().state();
    FieldChain const chain = follow_names(state, names);
    if (!chain.empty() && Type(state).type_of(chain[0]).form() == Form::table) {
        throw Problem(fmt::format("`{}` is a table, whose entries only its grain can change; send "
                                  "the grain a message with `janusc call`",
                                  chain[0].name));
    }
    if (chain.size() < names.size()) {
        throw Problem(fmt::format(
            "there is no field '{}'; `get` shows the fields, which are those of revision {}",
            names[chain.size()], versions.front().revision()));
    }
    for (Member const& field : chain) {
        if (field.is_secret && value != "absent") {
            refuse_mask(field.name, parse(value));
        }
    }
    for (Schema const& version : versions) {
        FieldChain const other = follow_names(version.state(), names);
        if (other.size() == names.size() && tags_as_names(other) != tags_as_names(chain)) {
            throw Problem(fmt::format("versions of the program have different fields named '{}'; "
                                      "write {}, or {}",
                                      place, describe_meaning(chain), describe_meaning(other)));
        }
    }
    return tags_as_names(chain);
}

// `place` has the names or `#TAG`s of nested fields in `schema`, with dots between them. `value`
// is JSON, or `absent` for the outer null of `??T`. `all` has the schemas in the store, the
// preferred ones first. Throws Problem if the place is ambiguous, or if every type of the field
// would make the row unreadable for a version that can read it now.
FieldEdit plan_field_edit(Schema const& schema, std::span<Schema const> all,
                          std::string const& layout, std::string const& place,
                          std::string const& value)
{
    std::vector<Schema> versions{schema};
    for (Schema const& other : all) {
        if (other.name() == schema.name() && other.revision() == schema.revision() &&
            count_unreadable_fields(other, layout) == 0) {
            versions.push_back({other.facts, schema.lookup});
        }
    }
    std::vector<std::string> const tags = resolve_place(versions, place, value);
    for (Schema const& writer : versions) {
        Layout const state = writer.state();
        FieldChain const chain = follow_names(state, tags);
        if (chain.size() < tags.size()) {
            continue;
        }
        std::string const edited = layout_after_edit(writer, layout, chain.front().tag);
        auto const is_harmed = [&](Schema const& reader) {
            return count_unreadable_fields(reader, edited) >
                   count_unreadable_fields(reader, layout);
        };
        if (std::ranges::none_of(versions, is_harmed)) {
            return {encode_change(state, chain, value, writer.lookup), edited};
        }
    }
    throw Problem(fmt::format("versions of the program give '{}' different types, and this grain "
                              "has not stored it yet; send the grain a message that changes it",
                              place));
}

} // namespace

// -- keys

namespace {

using Words = std::span<std::string const>;

std::string words_of(json::value const& key)
{
    std::string line;
    for (json::value const& part : key.is_array() ? key.as_array() : json::array(1, key)) {
        std::string const text = text_of(part);
        bool const is_plain = part.is_string() && text.find('\\') == text.npos;
        line += '\t' + (is_plain ? string_of(part) : text);
    }
    return line.erase(0, 1);
}

json::value json_of_unreadable_key(Schema const& schema, std::string const& key, Secrets secrets)
{
    // A part of the key may also be a struct with a secret field.
    bool const may_be_secret =
        schema.has_secret_key_part() || may_hold_grain_ref(key) ||
        (!schema.facts.is_null() &&
         text_of(schema.facts.at("types")).find("\"secret\"") != std::string::npos);
    return secrets == Secrets::masked && may_be_secret ? json::value(secret_mask)
                                                       : json::value(hexadecimal(key));
}

// The store has no schema of a generic grain, so nothing says which of its values are secret.
bool masks_everything(Command const& command, std::string_view type)
{
    return command.secrets == Secrets::masked && type.ends_with(']');
}

// A grain that has only a session stores no schema, so nothing says whether its key is secret.
json::value json_of_session_key(Command const& command, std::string const& key)
{
    std::size_t const position = detail::grain_key_position(key);
    std::string const type = position != 0 ? key.substr(0, position - 1) : "";
    Schema const schema = command.store.schema_of(type);
    json::value const parts = schema.facts.is_null() && command.secrets == Secrets::masked
                                  ? json::value(secret_mask)
                                  : json_of_key(schema, key.substr(position), command.secrets);
    json::array all = parts.is_array() ? parts.get_array() : json::array(1, parts);
    all.insert(all.begin(), json::value(type));
    return all;
}

} // namespace

json::value json_of_key(Schema const& schema, std::string const& key, Secrets secrets)
try {
    detail::ByteCursor field(key);
    field.varint();
    std::string_view const bytes = field.counted();
    if (field.failed()) {
        return json_of_unreadable_key(schema, key, secrets);
    }
    json::value parts = json_of_record(layout_of_key(schema, {}), bytes, schema.lookup, secrets);
    for (std::size_t at = 0; secrets == Secrets::masked && at < parts.as_array().size(); ++at) {
        if (schema.is_secret_in_key(at)) {
            parts.at(at) = json::value(secret_mask);
        }
    }
    return parts;
} catch (Problem const&) {
    return json_of_unreadable_key(schema, key, secrets);
}

StoreKey find_key(OpenStore& store, Words words)
{
    Schema const schema = store.schema_of(words[0]);
    StoreKey key = key_of(schema, words);
    if (schema.facts.is_null() && !store.read(OpenStore::Keys(&key, 1))[0].row.has_state) {
        std::string const wanted = fmt::to_string(fmt::join(words.subspan(1), "\t"));
        store.for_each_page(words[0], [&](OpenStore::Keys keys) {
            for (StoreKey const& stored : keys) {
                if (words_of(json_of_key(schema, stored.key, Secrets::revealed)) == wanted) {
                    key = stored;
                }
            }
        });
    }
    return key;
}

json::value json_of_row_key(Command const& command, Schema const& schema, StoreKey const& key)
{
    if (masks_everything(command, key.type)) {
        return json::array(1, json::value(secret_mask));
    }
    return key.type == detail::session_row_type ? json_of_session_key(command, key.key)
                                                : json_of_key(schema, key.key, command.secrets);
}

// -- the commands

namespace {

StoreRow require_fields(StoreRow row)
{
    if (!row.has_fields()) {
        throw Problem("nothing is stored under this type and key; `ls` lists the grains");
    }
    return row;
}

// Returns the tables by their names. Without a schema, only the store knows them.
std::map<std::string, detail::TableTag> tables_of(OpenStore& store, StoreKey const& key,
                                                  StoreRow const& row, Type state)
{
    std::map<std::string, detail::TableTag> tables;
    for (Member const& field : state.members()) {
        if (state.type_of(field).form() == Form::table) {
            tables[field.name] = field.tag;
        }
    }
    if (store.may_have_tables(key, row)) {
        detail::TableList const listed = unless_transient(store.list_tables(key).get());
        for (detail::TableTag const tag : listed.tables) {
            if (!state.has_member(tag)) {
                tables[fmt::format("#{}", tag)] = tag;
            }
        }
    }
    return tables;
}

// Replaces each table that is not masked with a page of its entries, and returns their names.
std::set<std::string> add_entries(Command const& command, StoreKey const& key, StoreRow const& row,
                                  Schema const& schema, json::object& fields)
{
    TablePaging const& paging = command.paging;
    Layout const state = schema.state();
    auto const tables = tables_of(command.store, key, row, state);
    if (!paging.table.empty()) {
        if (!tables.contains(paging.table)) {
            throw Problem(fmt::format("the grain has no table `{}`; without --table, `get` shows "
                                      "all fields",
                                      paging.table));
        }
        fields = {{paging.table, fields[paging.table]}};
    }
    std::set<std::string> shown;
    for (auto const& [name, tag] : tables) {
        if (!fields.contains(name) || fields[name] == json::value(secret_mask)) {
            continue;
        }
        Type const table = Type(state).member(tag);
        detail::EntryQuery query{.grain = key, .table = tag, .limit = paging.limit + 1};
        query.keys = paging.after.empty() ? query.keys : keys_after(table, paging.after);
        query.max_bytes = std::size_t{16} << 20; // as much as a grain may read
        detail::EntryPage page = is_table_used(row.bytes, tag)
                                     ? unless_transient(command.store.read_entries(query).get())
                                     : detail::EntryPage{StoreStatus::done};
        if (page.status != StoreStatus::done) {
            throw Problem(fmt::format("the table `{}` is damaged; {}", name, page.failure.text));
        }
        fields[name] =
            json_of_entries(table, std::move(page), paging.limit, schema.lookup, command.secrets);
        shown.insert(name);
    }
    return shown;
}

void print_table(std::string const& name, json::value const& page)
{
    std::cout << name << (page.at("entries").as_array().empty() ? ": no entries\n" : ":\n");
    for (json::value const& entry : page.at("entries").as_array()) {
        std::cout << "  " << text_of(entry.at(0)) << ": " << text_of(entry.at(1)) << '\n';
    }
    if (json::value const& next = page.at("next"); !next.is_null()) {
        std::cout << fmt::format("  more entries follow: --table '{}' --after '{}'\n", name,
                                 string_of(next));
    }
}

} // namespace

int list(Command const& command)
{
    std::string const type = command.words.empty() ? "" : command.words[0];
    Schema const schema = command.store.schema_of(type);
    std::map<std::string, std::size_t> counts;
    command.store.for_each_page(
        type,
        [&](OpenStore::Keys keys) {
            for (StoreKey const& key : keys) {
                ++counts[key.type];
                if (!type.empty()) {
                    json::value const parts = json_of_row_key(command, schema, key);
                    std::cout << (command.as_json ? text_of(parts) : words_of(parts)) << '\n';
                }
            }
        },
        OpenStore::Rows::with_fields);
    if (!type.empty()) {
        if (counts.empty() && schema.facts.is_null()) {
            throw Problem(fmt::format("the store has no type '{}'; `ls` lists the types", type));
        }
        return 0;
    }
    std::erase_if(counts, [](auto const& one) { return detail::is_runtime_row_type(one.first); });
    for (auto const& [name, count] : counts) {
        std::cout << (command.as_json ? text_of({{"type", name}, {"grains", count}})
                                      : fmt::format("{}\t{}", name, count))
                  << '\n';
    }
    return 0;
}

int get(Command const& command)
{
    StoreKey const key = find_key(command.store, command.words);
    StoreRow const row = require_fields(command.store.read(key));
    Schema schema = command.store.schema_of(command.words[0], row);
    if (!schema.facts.is_null()) {
        schema.facts.at("state").as_array().push_back(
            parse(R"(["@reminders", ["list", ["tuple", "String", "i64", "i64"]]])"));
        schema.facts.at("state").as_array().push_back(parse(
            R"(["@schedules", ["list", ["tuple", "String", "i64", "String", "String", "i64"]]])"));
    }
    json::value state = json_of_record(schema.state(), row.bytes, schema.lookup, command.secrets);
    state.as_object().erase(fmt::format("#{}", detail::StoredPosts::tag)); // see `outbox ls`
    state.as_object().erase(fmt::format("#{}", detail::StoredReplies::tag));
    state.as_object().erase(fmt::format("#{}", detail::field_tag("@delays")));
    state.as_object().erase(fmt::format("#{}", detail::field_tag("@viewers")));
    json::value const workflow =
        detail::extract_workflow_json(row.bytes, schema.state(), state.as_object());
    if (!workflow.is_null()) {
        state.as_object()["@workflow"] = workflow;
    }
    if (masks_everything(command, command.words[0])) {
        for (auto& field : state.as_object()) {
            field.value() = json::value(secret_mask);
        }
    }
    auto const tables = add_entries(command, key, row, schema, state.as_object());
    if (command.as_json) {
        std::cout << text_of({{"revision", row.revision},
                              {"etag", row.etag},
                              {"stored_at", row.stored_at.millis()},
                              {"size", row.bytes.size()},
                              {"state", state}})
                  << '\n';
        return 0;
    }
    for (auto const& field : state.as_object()) {
        if (tables.contains(field.key())) {
            print_table(field.key(), field.value());
        } else {
            std::cout << field.key() << ": " << text_of(field.value()) << '\n';
        }
    }
    return 0;
}

int set(Command const& command)
{
    Words const words = command.words;
    if (command.store.schema_of(words[0]).facts.is_null()) {
        throw Problem(fmt::format(
            "the store has no schema of '{}'; a program stores its schemas when it starts",
            words[0]));
    }
    StoreKey const key = find_key(command.store, words.first(words.size() - 2));
    StoreRow const found = command.store.read(key);
    Schema const schema = command.store.schema_of(words[0], found);
    std::string const& name = words[words.size() - 2];
    if (schema.is_workflow() && (name == "status" || name == "step" || name == "error")) {
        throw Problem(fmt::format("`{}` only shows where the workflow is; send it `Cancel`, or "
                                  "terminate it on the dashboard",
                                  name));
    }
    FieldEdit const edit =
        plan_field_edit(schema, command.store.schemas(), found.layout, name, words.back());
    command.store.own({&key, 1});
    StoreRow row = require_fields(command.store.read(key));
    if (row.revision != found.revision || row.layout != found.layout) {
        return set(command); // The program has written the row since, and now this process owns it.
    }
    if (row.revision != schema.revision()) {
        throw Problem("the state was written by another version of the program; let the newest "
                      "version store it first");
    }
    if (detail::fold_changes(row.bytes += edit.change) == detail::Folded::damaged) {
        throw Problem(fmt::format("the grain has not stored '{}' yet; set that struct as a whole",
                                  name.substr(0, name.rfind('.'))));
    }
    row.layout = edit.layout;
    row.stored_at = RowTime(command.store.clock().wall_time());
    command.store.write({&key, 1}, {&row, 1});
    return 0;
}

int remove(Command const& command)
{
    StoreKey const key = find_key(command.store, command.words);
    if (LoadResult const found = command.store.read(OpenStore::Keys(&key, 1))[0];
        found.status == StoreStatus::done && !has_stored_replies(found.row)) {
        require_fields(found.row); // a grain without stored state is not disturbed
    }
    StoreRow row = command.store.own({&key, 1}, OpenStore::Purpose::replace)[0];
    // The posts of a damaged row cannot be trusted. A wrong mark would swallow later posts.
    bool const is_damaged = !detail::StoredState().load(row);
    if (!is_damaged && !has_stored_replies(row)) {
        row = require_fields(std::move(row));
    }
    TableEdit const tables{.retires_all = true};
    row.has_state = !is_damaged && keep_only_posts(row, command.store.clock().wall_time());
    command.store.write({&key, 1}, {&row, 1}, {&tables, 1});
    if (command.store.may_have_tables(key, {})) { // also a table that the program has dropped
        command.store.purge_entries();
    }
    return 0;
}

} // namespace janus::tool
