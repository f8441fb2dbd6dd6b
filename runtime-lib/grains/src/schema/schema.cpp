// Parses the JSON of a schema, turns its types into layouts, and merges the secret marks of several
// versions. A type is a name or an array such as `["struct", MEMBER...]`.

#include "schema/schema.hpp"

#include <algorithm>
#include <map>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/json.hpp>

#include "values/utf8.hpp"
#include "json/json_reader.hpp"

namespace janus::schema {

namespace {

constexpr std::size_t first_member_flag = 3; // after the name, the type and the stored name

bool has_flag(json::value const& member, std::string_view flag)
{
    json::array const& parts = member.as_array();
    return std::find(parts.begin() + std::min(parts.size(), first_member_flag), parts.end(),
                     json::value(flag)) != parts.end();
}

json::value stored_name_of(json::value const& member)
{
    return member.at(member.as_array().size() > 2 ? 2 : 0);
}

// Marks the members of the struct or union `type` that are secret in `other`.
void copy_secret_flags(json::value const& other, json::value& type)
{
    if (other.at(0) != type.at(0) || (type.at(0) != "struct" && type.at(0) != "union")) {
        return;
    }
    for (json::value const& marked : std::span(other.as_array()).subspan(1)) {
        for (json::value& member : std::span(type.as_array()).subspan(1)) {
            if (stored_name_of(member) != stored_name_of(marked)) {
                continue;
            }
            if (type.at(0) == "union") {
                copy_secret_flags(marked.at(1), member.at(1));
            } else if (has_flag(marked, "secret")) {
                member = json::array{member.at(0), member.at(1), stored_name_of(member), "secret"};
            }
        }
    }
}

// Converts the nodes of a parsed document to Boost's values, which can be changed.
struct ToBoostJson {
    json::value operator()(std::monostate) const { return nullptr; }
    json::value operator()(auto scalar) const { return json::value(scalar); }
    json::value operator()(detail::JsonNode::Array array) const
    {
        json::array made;
        for (detail::JsonNode const& element : std::span(array.elements, array.size)) {
            made.push_back(std::visit(*this, element.content));
        }
        return made;
    }
    json::value operator()(detail::JsonNode::Object object) const
    {
        json::object made;
        for (std::size_t i = 0; i < object.size(); ++i) {
            made.emplace(object.key(i), std::visit(*this, object.values[i].content));
        }
        return made;
    }
};

// Turns a type of a schema into a layout. The order of the nodes is stored, and must not change.
struct LayoutParser {
    json::object const& types;    // the definitions of named types
    json::object parameters = {}; // the type parameters that stand for unknown types
    bool keeps_empty_structs = true;
    Layout layout = {};
    std::map<std::string, Layout::Id> named = {};

    Layout run(json::value const& written)
    {
        layout.root = add(written);
        return std::move(layout);
    }

    json::value const& definition_of(json::value const& written) const
    {
        json::value const* const found =
            written.is_string() ? types.if_contains(written.get_string()) : nullptr;
        return found != nullptr ? *found : written;
    }

    static std::string word_of(json::value const& definition)
    {
        return string_of(definition.is_array() ? definition.at(0) : definition);
    }

    static std::span<json::value const> parts_of(json::value const& definition)
    {
        return definition.is_array() ? std::span(definition.get_array()).subspan(1)
                                     : std::span<json::value const>();
    }

    Layout::Id add(json::value const& written)
    {
        json::value const& definition = definition_of(written);
        std::string const word = word_of(definition);
        Form const form = detail::form_in_schema(word);
        if (form == Form::record && parts_of(definition).empty() && !keeps_empty_structs) {
            return layout.add(Form::empty_record);
        }
        if (form < Form::option) {
            return layout.add(form);
        }
        if (form == Form::opaque) {
            return parameters.contains(word) ? layout.add(Form::unknown) : layout.add_opaque(word);
        }
        if (written.is_string() && named.contains(string_of(written))) {
            return named.at(string_of(written));
        }
        Layout::Id const id = layout.add(form);
        if (written.is_string()) {
            named[string_of(written)] = id;
        }
        Layout::Node node{form, members_of(definition, form),
                          spell(written, /*lists_members=*/false)};
        if (std::string outline = spell(written, /*lists_members=*/true); outline != node.name) {
            node.outline = std::move(outline);
        }
        if (form == Form::array) {
            node.length = definition.at(2).to_number<std::size_t>();
        }
        layout.node_of(id) = std::move(node);
        return id;
    }

    std::vector<Member> members_of(json::value const& definition, Form form)
    {
        if (form == Form::option || form == Form::reply || form == Form::table ||
            family_of(form) == Form::list) {
            return {Member{0, add(definition.at(1))}};
        }
        std::vector<Member> members;
        for (json::value const& part : parts_of(definition)) {
            auto const position = static_cast<std::uint32_t>(members.size());
            members.push_back(form == Form::tuple
                                  ? Member{position + 1, add(part), std::to_string(position)}
                              : form == Form::actor ? protocol_of(part)
                                                    : member_of(part));
        }
        return members;
    }

    Member protocol_of(json::value const& written)
    {
        Member protocol{.type = add(written.at(0)), .name = string_of(written.at(1))};
        for (json::value const& name : parts_of(written)) {
            protocol.wire_names.push_back(string_of(name));
        }
        return protocol;
    }

    // The type of a case of an enum or flags is a struct without fields.
    Member member_of(json::value const& written)
    {
        static json::value const no_fields = json::array(1, "struct");
        bool const is_value = written.at(1).is_number();
        std::string const stored_name = string_of(stored_name_of(written));
        return {detail::field_tag(stored_name),
                add(is_value ? no_fields : written.at(1)),
                string_of(written.at(0)),
                stored_name,
                is_value ? written.at(1).as_int64() : 0,
                has_flag(written, "default"),
                has_flag(written, "secret"),
                has_flag(written, "nonzero")};
    }

    // Returns a type's name for messages, which is close to Janus syntax.
    std::string spell(json::value const& written, bool lists_members) const
    {
        // A name that begins with '#' merely identifies a type that may be recursive.
        if (written.is_string() && !written.get_string().starts_with('#')) {
            return string_of(written);
        }
        json::value const& definition = definition_of(written);
        std::string const word = word_of(definition);
        Form const form = detail::form_in_schema(word);
        std::span<json::value const> const parts = parts_of(definition);
        auto const element = [&] { return spell(definition.at(1), lists_members); };
        std::vector<std::string> names;
        switch (form) {
        case Form::actor:
            return "ActorRef";
        case Form::option:
            return '?' + element();
        case Form::reply:
            return element() == "()" ? "Reply[void]" : fmt::format("Reply[{}]", element());
        case Form::array:
            return fmt::format("array of {} {}", definition.at(2).to_number<std::size_t>(),
                               element());
        case Form::list:
        case Form::set:
        case Form::map:
        case Form::table:
            return fmt::format("{} of {}", word, element());
        case Form::tuple:
            for (json::value const& part : parts) {
                names.push_back(spell(part, lists_members));
            }
            return fmt::format("({})", fmt::join(names, ", "));
        default:
            if (!lists_members || parts.empty()) {
                return word;
            }
            for (json::value const& member : parts) {
                names.push_back(string_of(member.at(0)));
            }
            return fmt::format("{} {{ {} }}", form == Form::sum ? "enum" : word,
                               fmt::join(names, ", "));
        }
    }
};

} // namespace

json::value parse(std::string_view text)
{
    std::size_t read = 0;
    boost::system::error_code error;
    auto const root = detail::read_json(text, read, error);
    if (error) {
        throw Problem(fmt::format("this is not valid JSON (strings need double quotes): {}",
                                  text.substr(0, 60)));
    }
    return std::visit(ToBoostJson(), root->content);
}

// Formats JSON as Janus does, because Boost would write 1.5 as 1.5E0.
std::string text_of(json::value const& value)
{
    std::string const text = detail::as_utf8(json::serialize(value));
    auto const again = JsonValue::parse(text);
    return detail::escape_controls(again.is_ok() ? again->to_text().to_std() : text);
}

Layout layout_of(json::value const& written)
{
    json::object const no_types;
    return LayoutParser{no_types}.run(written);
}

Layout Schema::layout_of(json::value const& written, LayoutFor use) const
{
    LayoutParser parser{facts.at("types").as_object()};
    if (use == LayoutFor::storage) {
        // The arguments of an instance that C++ code has made are unknown.
        parser.parameters = type_arguments();
        parser.keeps_empty_structs = false;
    }
    return parser.run(written);
}

Schema Schema::with_secret_key()
{
    return {parse(R"({"key": ["tuple"], "types": {}, "secret_key": [0]})")};
}

bool Schema::has_secret_key_part() const
{
    return facts.is_object() && facts.get_object().contains("secret_key") &&
           !facts.at("secret_key").as_array().empty();
}

bool Schema::is_secret_in_key(std::size_t position) const
{
    json::value const* const positions =
        facts.is_object() ? facts.get_object().if_contains("secret_key") : nullptr;
    return positions != nullptr &&
           std::ranges::count(positions->as_array(), json::value(position)) != 0;
}

void Schema::add_secrets_of(Schema const& other)
{
    copy_secret_flags(other.facts.at("state"), facts.at("state"));
    for (auto& named : facts.at("types").as_object()) {
        if (auto const* const type = other.facts.at("types").as_object().if_contains(named.key())) {
            copy_secret_flags(*type, named.value());
        }
    }
    json::array positions;
    for (std::size_t at = 0; at + 1 < facts.at("key").as_array().size(); ++at) {
        if (is_secret_in_key(at) || other.is_secret_in_key(at)) {
            positions.emplace_back(at);
        }
    }
    facts.as_object()["secret_key"] = std::move(positions);
}

void Schema::mask_fields_missing_in(Schema const& later)
{
    Layout const kept = later.state();
    for (json::value& member : std::span(facts.at("state").as_array()).subspan(1)) {
        if (!Type(kept).has_member(detail::field_tag(string_of(stored_name_of(member))))) {
            member = json::array{member.at(0), member.at(1), stored_name_of(member), "secret"};
        }
    }
}

std::vector<std::string> Schema::names(std::string_view member) const
{
    json::value const* const all = facts.as_object().if_contains(member);
    return json::value_to<std::vector<std::string>>(all != nullptr ? *all : json::array());
}

bool Schema::ignores(std::string const& name) const
{
    return std::ranges::count(names("ignores"), name) != 0;
}

std::vector<std::vector<std::uint32_t>> Schema::places(std::string_view member) const
{
    std::vector<std::vector<std::uint32_t>> all;
    if (json::value const* const paths = facts.as_object().if_contains(member)) {
        for (json::value const& path : paths->as_array()) {
            std::vector<std::uint32_t>& tags = all.emplace_back();
            for (json::value const& name : path.as_array()) {
                tags.push_back(detail::field_tag(string_of(name)));
            }
        }
    }
    return all;
}

std::vector<detail::StateTypes::Step> Schema::steps(LayoutFor use) const
{
    auto const tags_of = [](json::value const& names) {
        std::vector<std::uint32_t> tags;
        for (json::value const& name : names.as_array()) {
            tags.push_back(detail::field_tag(name.as_string()));
        }
        return tags;
    };
    std::vector<detail::StateTypes::Step> all;
    if (json::value const* const listed = facts.as_object().if_contains("steps")) {
        for (json::value const& step : listed->as_array()) {
            all.push_back({step.at("from").to_number<std::uint32_t>(),
                           step.at("to").to_number<std::uint32_t>(),
                           layout_of(step.at("reads"), use), tags_of(step.at("tests")),
                           tags_of(step.at("writes"))});
        }
    }
    return all;
}

json::object Schema::type_arguments() const
{
    json::value const* const all = facts.as_object().if_contains("arguments");
    return all != nullptr ? all->as_object() : json::object();
}

void Schema::bind(std::string_view parameter, std::string_view argument)
{
    json::object& types = facts.at("types").as_object();
    json::value const& written = facts.at("arguments").at(parameter).at(argument);
    bool const is_named = written.is_string() && types.contains(written.as_string());
    json::value definition = is_named ? types.at(written.as_string()) : written;
    types[parameter] = std::move(definition);
}

} // namespace janus::schema
