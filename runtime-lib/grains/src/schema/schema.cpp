#include "schema/schema.hpp"

#include <algorithm>
#include <span>

#include <fmt/format.h>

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
        for (std::size_t i = 0; i < object.size; ++i) {
            made.emplace(object.key(i), std::visit(*this, object.value(i).content));
        }
        return made;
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
    return again.is_ok() ? again->to_text().to_std() : text;
}

Type::Type(json::value const& written, json::object const& types, bool is_in_key,
           SchemaLookup const* lookup)
    : written_(&written), definition_(&written), types_(&types), is_in_key_(is_in_key),
      lookup_(lookup)
{
    if (written.is_string() && types.contains(written.as_string())) {
        definition_ = &types.at(written.as_string());
    }
}

std::string Type::form() const
{
    return !definition_ ? "unknown"
                        : string_of(definition_->is_array() ? definition_->at(0) : *definition_);
}

bool Type::is_sequence() const
{
    std::string const is = form();
    return is == "list" || is == "set" || is == "map" || is == "array";
}

bool Type::has_named_cases() const
{
    return form() == "union" || (form() == "enum" && !is_numbered());
}

bool Type::is_numbered() const
{
    bool const is_enum = form() == "enum" || form() == "flags";
    return is_enum && is_in_key_;
}

int Type::bits() const
{
    std::string const is = form();
    return is[0] == 'i' || is[0] == 'u' ? std::atoi(is.c_str() + 1) : 0;
}

bool Type::has_name() const
{
    return written_ && written_->is_string() && !written_->as_string().starts_with('#');
}

std::string Type::text(bool lists_members) const
{
    if (has_name()) {
        return string_of(*written_);
    }
    if (form() == "tuple") {
        std::string parts;
        for (Member const& part : members()) {
            parts += (parts.empty() ? "" : ", ") + part.type.text(lists_members);
        }
        return '(' + parts + ')';
    }
    if (form() == "reply") {
        std::string const content = element().text(lists_members);
        return fmt::format("Reply[{}]", content == "()" ? "void" : content);
    }
    if (form() == "actor") {
        return "ActorRef";
    }
    if (form() == "option") {
        return '?' + element().text(lists_members);
    }
    if (is_sequence()) {
        std::string const count = form() == "array" ? std::to_string(length()) + ' ' : "";
        return fmt::format("{} of {}{}", form(), count, element().text(lists_members));
    }
    if (!lists_members || members().empty()) {
        return form();
    }
    std::string names;
    for (Member const& member : members()) {
        names += (names.empty() ? "" : ", ") + member.name;
    }
    return fmt::format("{} {{ {} }}", form() == "union" ? "enum" : form(), names);
}

detail::WireKind Type::kind() const
{
    using Kind = detail::WireKind;
    std::string const is = form();
    if (is == "bool" || is == "char" || (bits() != 0 && is[0] == 'u')) {
        return Kind::unsigned_number;
    }
    if (bits() != 0 || is_numbered() || is == "Duration" || is == "Timestamp") {
        return Kind::signed_number;
    }
    return is == "f32"      ? Kind::float32
           : is == "f64"    ? Kind::float64
           : is == "option" ? Kind::mixed
                            : Kind::bytes;
}

std::vector<Member> const& Type::members() const
{
    std::size_t const size =
        definition_ && definition_->is_array() ? definition_->as_array().size() : 0;
    for (std::size_t i = members_.size() + 1; i < size; ++i) {
        json::value const& one = definition_->at(i);
        if (form() == "tuple") {
            members_.push_back({std::to_string(i - 1),
                                static_cast<std::int64_t>(i),
                                {one, *types_, is_in_key_, lookup_}});
            continue;
        }
        static json::value const no_fields = json::array(1, "struct");
        bool const is_value = one.at(1).is_number();
        std::string const stored_name = string_of(stored_name_of(one));
        members_.push_back({string_of(one.at(0)),
                            detail::field_tag(stored_name),
                            {is_value ? no_fields : one.at(1), *types_, is_in_key_, lookup_},
                            is_value ? one.at(1).as_int64() : 0,
                            has_flag(one, "default"),
                            stored_name,
                            has_flag(one, "secret")});
    }
    return members_;
}

std::vector<Protocol> Type::protocols() const
{
    std::vector<Protocol> all;
    for (std::size_t i = 1; i < definition_->as_array().size(); ++i) {
        json::array const& one = definition_->at(i).as_array();
        all.push_back({{}, {one.at(0), *types_, false, lookup_}});
        std::transform(one.begin() + 1, one.end(), std::back_inserter(all.back().names), string_of);
    }
    return all;
}

bool Type::is_grain_ref() const
{
    return lookup_ != nullptr && *lookup_ && !has_name() && form() == "struct" &&
           members().size() == 2 && members()[0].name == "type" &&
           members()[0].type.form() == "String" && members()[1].name == "key" &&
           members()[1].type.form() == "Bytes";
}

Schema Type::schema_of_target(std::string const& type) const
{
    return {(*lookup_)(type).facts, *lookup_};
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
    Type const kept = later.state();
    for (json::value& member : std::span(facts.at("state").as_array()).subspan(1)) {
        if (member_with(kept, detail::field_tag(string_of(stored_name_of(member)))) == nullptr) {
            member = json::array{member.at(0), member.at(1), stored_name_of(member), "secret"};
        }
    }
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

std::vector<MigrationStep> Schema::steps() const
{
    auto const tags_of = [](json::value const& names) {
        std::vector<std::uint32_t> tags;
        for (json::value const& name : names.as_array()) {
            tags.push_back(detail::field_tag(name.as_string()));
        }
        return tags;
    };
    std::vector<MigrationStep> all;
    if (json::value const* const listed = facts.as_object().if_contains("steps")) {
        for (json::value const& step : listed->as_array()) {
            all.push_back({step.at("from").to_number<std::uint32_t>(),
                           step.at("to").to_number<std::uint32_t>(),
                           Type(step.at("reads"), facts.at("types").as_object()),
                           tags_of(step.at("tests")), tags_of(step.at("writes"))});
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

Member const* member_numbered(Type const& type, std::int64_t number)
{
    auto const found = std::ranges::find(type.members(), number, &Member::number);
    return found == type.members().end() ? nullptr : &*found;
}

Member const* member_with(Type const& type, std::int64_t tag)
{
    auto const found = std::ranges::find(type.members(), tag, &Member::tag);
    return found == type.members().end() ? nullptr : &*found;
}

Member const* member_named(Type const& type, std::string_view name)
{
    auto const found = std::ranges::find(type.members(), name, &Member::name);
    return found == type.members().end() ? nullptr : &*found;
}

} // namespace janus::schema
