// Reports whether a page that was generated for one version of a program works with another. It
// reads the member `api` of the schemas, which the transpiler's api/description.hpp specifies.
//
// A change is an error if the server would refuse or ignore what such a page sends, or if the page
// would miss or misread what it gets. Whatever clients can newly reach is a note.

#include "schema_diff.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

namespace janus::tool {

namespace {

enum class Sender { page, server };

json::value const& member_of(json::value const& object, std::string_view name)
{
    static json::value const missing;
    json::value const* const found = object.as_object().if_contains(name);
    return found != nullptr ? *found : missing;
}

bool has_member(json::value const& object, std::string_view name)
{
    return object.as_object().contains(name);
}

bool is_nullable(json::value const& schema)
{
    return has_member(schema, "anyOf") && member_of(schema.at("anyOf").at(1), "type") == "null";
}

bool is_required(json::value const& object, std::string_view name)
{
    json::value const& required = member_of(object, "required");
    return required.is_array() && std::ranges::count(required.get_array(), json::value(name)) != 0;
}

// Names the form of a schema's values. Values of different forms are not interchangeable.
std::string form_of(json::value const& schema)
{
    if (has_member(schema, "anyOf")) {
        return "a float";
    }
    if (has_member(schema, "oneOf") || has_member(schema, "enum")) {
        return "one of several cases";
    }
    if (has_member(schema, "x-janus-type")) {
        return "an integer in a string";
    }
    json::value const& type = member_of(schema, "type");
    if (type == "array") {
        return has_member(schema, "items") ? "a list" : "a tuple";
    }
    if (type == "object") {
        return has_member(schema, "properties") ? "an object" : "a map";
    }
    if (type == "string") {
        return has_member(schema, "contentEncoding") ? "bytes" : "a string";
    }
    return type == "integer"   ? "an integer"
           : type == "number"  ? "a duration"
           : type == "boolean" ? "a boolean"
           : type == "null"    ? "nothing"
                               : "any JSON";
}

// The range of an integer, as the numbers of bits that its negative and its other values need.
struct IntegerBits {
    int negative = 0;
    int positive = 0;
};

IntegerBits bits_of(json::value const& schema)
{
    if (has_member(schema, "x-janus-type")) {
        std::string const type = string_of(schema.at("x-janus-type"));
        int const bits = std::stoi(type.substr(1));
        return type.front() == 'i' ? IntegerBits{bits - 1, bits - 1} : IntegerBits{0, bits};
    }
    int bits = 0;
    for (auto rest = schema.at("maximum").to_number<std::int64_t>(); rest != 0; rest /= 2) {
        ++bits;
    }
    return {schema.at("minimum") == 0 ? 0 : bits, bits};
}

// Returns the schema of each case by its name. That of a case without fields is a constant.
std::map<std::string, json::value> cases_of(json::value const& schema)
{
    std::map<std::string, json::value> cases;
    bool const has_payloads = has_member(schema, "oneOf");
    for (json::value const& one : schema.at(has_payloads ? "oneOf" : "enum").as_array()) {
        cases[string_of(has_payloads ? one.at("title") : one)] =
            has_payloads ? one : json::object{{"type", "string"}};
    }
    return cases;
}

// Returns whether the server accepts the members of a value that it has sent as the object `input`.
bool has_members_for(json::value const& sent, json::value const& input)
{
    json::object const& members = sent.at("properties").as_object();
    json::object const& known = input.at("properties").as_object();
    auto const is_known = [&](json::key_value_pair const& member) {
        json::value const* const same = known.if_contains(member.key());
        return same != nullptr && member_of(*same, "const") == member_of(member.value(), "const");
    };
    auto const is_supplied = [&](json::key_value_pair const& member) {
        return members.contains(member.key()) || !is_required(input, member.key());
    };
    return !members.empty() && std::ranges::all_of(members, is_known) &&
           std::ranges::all_of(known, is_supplied);
}

// The two versions of an object's schema.
struct ObjectVersions {
    std::string place;
    json::value before;
    json::value now;
};

// Walks the two descriptions of an API side by side, and records their differences.
class ApiComparison {
public:
    ApiComparison(json::value const& before, json::value const& now, std::vector<Difference>& found)
        : before_(before), now_(now), found_(found), name_(string_of(before.at("name")))
    {}

    void run()
    {
        json::value const& prefix = now_.at("prefix");
        if (prefix != before_.at("prefix") && prefix != "" && before_.at("prefix") != "") {
            error(name_, fmt::format("has moved from {} to {}", string_of(before_.at("prefix")),
                                     string_of(prefix)));
        }
        if (before_.at("retries") == true && now_.at("retries") == false) {
            error(name_, "is no longer stored after every turn, so it refuses repeatable calls");
        }
        compare_elements(name_ + ".key", before_.at("key"), now_.at("key"), Sender::page);
        for (auto const& old : before_.at("cases").as_object()) {
            compare_case(std::string(old.key()), old.value());
        }
        for (auto const& one : now_.at("cases").as_object()) {
            if (!has_member(before_.at("cases"), one.key())) {
                note(name_ + "." + std::string(one.key()), "is newly exposed to clients");
            }
        }
        for (ObjectVersions const& sent : sent_objects_) {
            for (ObjectVersions const& input : input_objects_) {
                if (has_members_for(sent.before, input.before)) {
                    note_returned_members(sent, input);
                }
            }
        }
    }

private:
    // A page that sends back what it has received includes members that it does not know. These are
    // only notes, because the schemas do not show whether any page does that.
    void note_returned_members(ObjectVersions const& sent, ObjectVersions const& input)
    {
        for (auto const& member : sent.now.at("properties").as_object()) {
            if (!has_member(input.before.at("properties"), member.key())) {
                bool const is_read = has_member(input.now.at("properties"), member.key());
                note(sent.place + "." + std::string(member.key()),
                     fmt::format("is refused {}if deployed pages send this value back as {}",
                                 is_read ? "by the old version " : "", input.place));
            }
        }
    }

    void error(std::string const& place, std::string const& change)
    {
        found_.push_back({/*loses_data=*/true, place, change + "; this breaks deployed pages"});
    }

    void note(std::string const& place, std::string text)
    {
        found_.push_back({/*loses_data=*/false, place, std::move(text)});
    }

    void compare_case(std::string const& name, json::value const& before)
    {
        std::string const place = name_ + "." + name;
        json::value const& now = member_of(now_.at("cases"), name);
        if (now.is_null()) {
            return error(place, "is no longer exposed");
        }
        auto const role_of = [](json::value const& one) -> std::string {
            return one.at("view") == true            ? "a live view"
                   : member_of(one, "input") == true ? "an input"
                                                     : "a call";
        };
        if (role_of(now) != role_of(before)) {
            return error(place, "was " + role_of(before) + ", is " + role_of(now));
        }
        compare(place, before.at("arguments"), now.at("arguments"), Sender::page);
        compare(place + ".reply", before.at("reply"), now.at("reply"), Sender::server);
    }

    static json::value const& resolved(json::value const& api, json::value const& schema)
    {
        if (!has_member(schema, "$ref")) {
            return schema;
        }
        std::string const path = string_of(schema.at("$ref"));
        return api.at("schemas").at(path.substr(path.rfind('/') + 1));
    }

    void compare(std::string const& place, json::value const& old, json::value const& present,
                 Sender sender)
    {
        json::value const& before = resolved(before_, old);
        json::value const& now = resolved(now_, present);
        if (has_member(old, "$ref") && !seen_.insert({&before, &now, sender}).second) {
            return;
        }
        json::value const& sent = sender == Sender::page ? before : now;
        json::value const& read = sender == Sender::page ? now : before;
        if (form_of(read) == "any JSON" ||
            (sender == Sender::server && form_of(read) == "nothing")) {
            return;
        }
        if (is_nullable(sent) && !is_nullable(read)) {
            return error(place,
                         sender == Sender::page ? "may no longer be null" : "may now be null");
        }
        if (is_nullable(read)) {
            auto const content = [](json::value const& schema) -> json::value const& {
                return is_nullable(schema) ? schema.at("anyOf").at(0) : schema;
            };
            return compare(place, content(before), content(now), sender);
        }
        compare_forms(place, before, now, sender);
    }

    void compare_forms(std::string const& place, json::value const& before, json::value const& now,
                       Sender sender)
    {
        std::string const form = form_of(before);
        std::string const sent = form_of(sender == Sender::page ? before : now);
        std::string const read = form_of(sender == Sender::page ? now : before);
        // The server reads an integer from a number and from a string.
        if (sender == Sender::page && sent.starts_with("an integer") &&
            read.starts_with("an integer")) {
            if (bits_of(now).negative < bits_of(before).negative ||
                bits_of(now).positive < bits_of(before).positive) {
                error(place, "accepts fewer integers");
            }
        } else if (sent != read) {
            if (sent != "an integer" || read != "a float") {
                error(place, fmt::format("was {}, is {}", form, form_of(now)));
            }
        } else if (form == "an object") {
            compare_members(place, before, now, sender);
        } else if (form == "one of several cases") {
            compare_cases(place, before, now, sender);
        } else if (form == "a tuple") {
            compare_elements(place, before.at("prefixItems"), now.at("prefixItems"), sender);
        } else if (form == "a list" || form == "a map") {
            compare_collections(place, before, now, sender);
        }
    }

    void compare_collections(std::string const& place, json::value const& before,
                             json::value const& now, Sender sender)
    {
        json::value const& read = sender == Sender::page ? now : before;
        if (has_member(read, "maxItems") &&
            member_of(before, "maxItems") != member_of(now, "maxItems")) {
            error(place, "has another length");
        }
        json::value const any_name = json::object{{"type", "string"}};
        auto const names = [&](json::value const& map) -> json::value const& {
            return has_member(map, "propertyNames") ? map.at("propertyNames") : any_name;
        };
        if (has_member(read, "propertyNames") && has_member(names(read), "$ref")) {
            compare(place + ".key", names(before), names(now), sender);
        } else if (has_member(read, "propertyNames") && names(before) != names(now)) {
            error(place, "has keys of another type");
        }
        char const* const part = has_member(now, "items") ? "items" : "additionalProperties";
        compare(place + "[]", before.at(part), now.at(part), sender);
    }

    void compare_elements(std::string const& place, json::value const& before,
                          json::value const& now, Sender sender)
    {
        std::size_t const count = before.as_array().size();
        if (now.as_array().size() != count) {
            return error(place, fmt::format("had {} parts, has {}", count, now.as_array().size()));
        }
        for (std::size_t at = 0; at < count; ++at) {
            compare(fmt::format("{}.{}", place, at), before.at(at), now.at(at), sender);
        }
    }

    void compare_members(std::string const& outer, json::value const& before,
                         json::value const& now, Sender sender)
    {
        (sender == Sender::page ? input_objects_ : sent_objects_).push_back({outer, before, now});
        for (auto const& old : before.at("properties").as_object()) {
            std::string const place = outer + "." + std::string(old.key());
            json::value const& present = member_of(now.at("properties"), old.key());
            if (present.is_null()) {
                error(place, fmt::format("is no longer {} (a renamed field needs @json(\"{}\"))",
                                         sender == Sender::page ? "accepted" : "sent",
                                         std::string(old.key())));
            } else if (sender == Sender::page && is_required(now, old.key()) &&
                       !is_required(before, old.key())) {
                error(place, "may no longer be missing");
            } else {
                compare(place, old.value(), present, sender);
            }
        }
        for (auto const& one : now.at("properties").as_object()) {
            std::string const place = outer + "." + std::string(one.key());
            if (has_member(before.at("properties"), one.key())) {
                continue;
            }
            if (sender == Sender::page && is_required(now, one.key())) {
                error(place, "is new, and has no default");
            } else {
                note(place, "is newly exposed to clients");
            }
        }
    }

    void compare_cases(std::string const& outer, json::value const& before, json::value const& now,
                       Sender sender)
    {
        auto const old_cases = cases_of(before);
        auto const new_cases = cases_of(now);
        bool has_new_case = false;
        for (auto const& [name, schema] : new_cases) {
            if (!old_cases.contains(name)) {
                has_new_case = true;
                note(outer + "." + name, sender == Sender::page
                                             ? "is newly exposed to clients"
                                             : "is newly exposed to clients; deployed pages do not "
                                               "know this case");
            }
        }
        for (auto const& [name, schema] : old_cases) {
            if (auto const same = new_cases.find(name); same != new_cases.end()) {
                // The only member of a case without a tag is named after the case.
                bool const is_wrapped = has_member(schema, "additionalProperties") &&
                                        has_member(same->second, "additionalProperties");
                compare(is_wrapped ? outer : outer + "." + name, schema, same->second, sender);
            } else if (sender == Sender::page || has_new_case) {
                error(outer + "." + name,
                      fmt::format("is gone (a renamed case needs @json(\"{}\"))", name));
            }
        }
    }

    json::value const& before_;
    json::value const& now_;
    std::vector<Difference>& found_;
    std::string const name_;
    std::set<std::tuple<json::value const*, json::value const*, Sender>> seen_;
    std::vector<ObjectVersions> input_objects_;
    std::vector<ObjectVersions> sent_objects_;
};

// Returns the member `api` of each exposed grain, by the name that clients use.
std::map<std::string, json::value const*> apis_of(json::array const& schemas)
{
    std::map<std::string, json::value const*> apis;
    for (json::value const& schema : schemas) {
        if (has_member(schema, "api")) {
            apis[string_of(schema.at("api").at("name"))] = &schema.at("api");
        }
    }
    return apis;
}

} // namespace

void compare_apis(json::array const& older, json::array const& newer,
                  std::vector<Difference>& found)
{
    auto const old_apis = apis_of(older);
    auto const new_apis = apis_of(newer);
    for (auto const& [name, before] : old_apis) {
        if (auto const now = new_apis.find(name); now != new_apis.end()) {
            ApiComparison{*before, *now->second, found}.run();
        } else {
            found.push_back({/*loses_data=*/true, name,
                             "is no longer exposed under this name; this breaks deployed pages"});
        }
    }
    for (auto const& [name, now] : new_apis) {
        for (auto const& one : now->at("cases").as_object()) {
            if (!old_apis.contains(name)) {
                found.push_back({/*loses_data=*/false, name + "." + std::string(one.key()),
                                 "is newly exposed to clients"});
            }
        }
    }
}

} // namespace janus::tool
