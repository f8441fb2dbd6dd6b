#include "field_edit.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "codec/change_log.hpp"
#include "schema/state_json.hpp"
#include "schema/state_types.hpp"

namespace janus::tool {

namespace {

using namespace janus::schema;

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
    return detail::change_of(operations, false);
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
    FieldChain const chain = follow_names(versions.front().state(), names);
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

} // namespace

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

} // namespace janus::tool
