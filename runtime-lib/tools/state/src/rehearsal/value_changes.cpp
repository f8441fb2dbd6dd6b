#include "value_changes.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include <janus/values/text.hpp>

#include "schema/state_json.hpp"

namespace janus::tool {

namespace {

using namespace janus::schema;

// Keeps a finding on one or two lines.
constexpr std::size_t max_value_text = 60;

struct ValuePlace {
    ValuePlace operator/(Member const& member) const
    {
        return {path + '.' + member.name, is_secret || member.is_secret, member.tag};
    }

    // The parts of a value are never shown, because they may be secret.
    std::string show(json::value const& value) const
    {
        if (is_secret) {
            return std::string(secret_mask);
        }
        if (value.is_structured()) {
            return value.is_array() ? fmt::format("[{} elements]", value.get_array().size())
                                    : fmt::format("{{{} entries}}", value.get_object().size());
        }
        if (value.is_string() && value.get_string().size() > max_value_text) {
            return text_of(json::value(value.get_string().subview(0, max_value_text))) + "…";
        }
        return text_of(value);
    }

    std::string path;
    bool is_secret = false;
    std::uint32_t tag = 0; // of the innermost field, which is not a case
};

// Returns the elements of a sequence. Those of a set or a map are sorted, because a sorted
// collection may replace an unsorted one.
json::array elements_of(Type type, json::value const& sequence)
{
    if (type.form() != Form::set && type.form() != Form::map && sequence.is_array()) {
        return sequence.get_array();
    }
    std::multimap<std::string, json::value> sorted;
    if (sequence.is_object()) {
        for (auto const& entry : sequence.get_object()) {
            sorted.emplace(entry.key(), json::array{entry.key(), entry.value()});
        }
    } else {
        for (json::value const& element : sequence.as_array()) {
            sorted.emplace(json::serialize(element), element);
        }
    }
    json::array all;
    for (auto& entry : sorted) {
        all.push_back(std::move(entry.second));
    }
    return all;
}

// A case without fields is a string, which becomes an object when the case gets a field.
json::object as_case(json::value const& value)
{
    return value.is_string()   ? json::object{{value.get_string(), json::object()}}
           : value.is_object() ? value.get_object()
                               : json::object();
}

class ValueComparison {
public:
    void compare(ValuePlace const& place, Type type, json::value const& before,
                 json::value const& after)
    {
        if (type.form() == Form::option) {
            compare(place, type.element(), before, after);
        } else if (before != after && !try_compare_parts(place, type, before, after)) {
            add({place.path, place.show(before), place.show(after), type.is_integer()});
        }
    }

    std::vector<ValueChange> changes;

private:
    void add(ValueChange change)
    {
        if (std::ranges::count(changes, change.path, &ValueChange::path) == 0) {
            changes.push_back(std::move(change));
        }
    }

    // Returns false if the values differ in their shape, or have no parts.
    bool try_compare_parts(ValuePlace const& place, Type type, json::value const& before,
                           json::value const& after)
    {
        if (type.has_cases()) {
            json::object const first = as_case(before);
            json::object const second = as_case(after);
            if (first.empty() || !second.contains(first.begin()->key())) {
                return false;
            }
            compare_members(place, type, first, second);
            return true;
        }
        if (before.kind() != after.kind() || !before.is_structured()) {
            return false;
        }
        if (type.form() == Form::record && before.is_object()) {
            compare_members(place, type, before.get_object(), after.get_object());
            return true;
        }
        json::array const first = elements_of(type, before);
        json::array const second = elements_of(type, after);
        if (type.form() == Form::tuple && first.size() <= second.size()) {
            for (std::size_t at = 0; at < std::min(first.size(), type.members().size()); ++at) {
                Member const& part = type.members()[at];
                compare(place / part, type.type_of(part), first[at], second[at]);
            }
            return true;
        }
        if (!type.is_sequence() || first.size() != second.size()) {
            return false;
        }
        Type const element = type.element();
        for (std::size_t at = 0; at < first.size(); ++at) {
            compare({place.path + "[]", place.is_secret, place.tag}, element, first[at],
                    second[at]);
        }
        return true;
    }

    // Equal C++ objects need not have equal archives.
    void compare_members(ValuePlace const& outer, Type type, json::object const& before,
                         json::object const& after)
    {
        for (Member const& member : type.members()) {
            json::value const* const value = before.if_contains(member.name);
            if (value == nullptr && is_patch_field(type, member) && after.contains(member.name)) {
                compare(outer / member, type.type_of(member), nullptr, after.at(member.name));
            }
            if (value == nullptr ||
                (member.name == "archive" && type.type_of(member).form() == Form::bytes)) {
                continue;
            }
            ValuePlace place = outer / member;
            place.tag = type.has_cases() ? outer.tag : place.tag;
            if (json::value const* const other = after.if_contains(member.name)) {
                compare(place, type.type_of(member), *value, *other);
            } else {
                add({place.path, place.show(*value), "", false, outer.tag, place.tag});
            }
        }
    }
};

} // namespace

std::vector<ValueChange> value_changes(Type type, SchemaLookup const& lookup,
                                       std::string_view before, std::string_view after)
try {
    ValueComparison comparison;
    if (before != after) {
        comparison.compare({}, type, json_of_record(type, before, lookup, Secrets::revealed),
                           json_of_record(type, after, lookup, Secrets::revealed));
    }
    return comparison.changes;
} catch (std::exception const&) {
    return {{"", "one type", "another"}};
}

} // namespace janus::tool
