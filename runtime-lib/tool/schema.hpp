#pragma once
// Schema: the names and types in the state of one kind of grain, read from the JSON that `janusc`
// writes (transpiler/semantics/program/schema.hpp says how). Members throw where that is malformed.

#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json.hpp>
#include <janus/detail/codec/codec_format.hpp>

namespace janus::tool {

namespace json = boost::json;

// Ends the tool: what is wrong, and what to do.
struct Problem : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// Throws Problem.
json::value parse(std::string_view text);
std::string text_of(json::value const& value);
inline std::string string_of(json::value const& value)
{
    return json::value_to<std::string>(value);
}

struct Member;

class Type {
public:
    // Of which nothing is known.
    Type() = default;
    // `types` are the declared ones; both outlive it.
    Type(json::value const& written, json::object const& types);

    // "i64", "String", "list", "struct" …; "unknown".
    std::string form() const;
    bool is_sequence() const;
    // Of an integer, else 0.
    int bits() const;
    // As Janus writes it, roughly.
    std::string name() const;
    detail::WireKind kind() const;

    // Of an option or a sequence; of a map, the tuple of key and value.
    Type element() const { return {definition_->at(1), *types_}; }
    std::size_t length() const { return definition_->at(2).to_number<std::size_t>(); }
    // The fields of a struct or tuple, the cases of a union, the values of an enum or of flags.
    std::vector<Member> const& members() const;

private:
    json::value const* written_ = nullptr;
    json::value const* definition_ = nullptr;
    json::object const* types_ = nullptr;
    mutable std::vector<Member> members_;
};

struct Member {
    std::string name;
    std::int64_t tag; // or value
    Type type;
};

// Null if there is none.
Member const* member_with(Type const& type, std::int64_t tag);
Member const* member_named(Type const& type, std::string_view name);

struct Schema {
    json::value facts; // null: the store does not know the type

    std::string name() const { return string_of(facts.at("name")); }
    bool was_called(std::string_view older) const
    {
        return std::ranges::count(facts.at("was").as_array(), json::value(older)) != 0;
    }
    std::int64_t revision() const { return facts.at("revision").as_int64(); }
    Type key() const { return part("key"); }
    Type state() const { return part("state"); }

private:
    Type part(char const* which) const
    {
        return facts.is_null() ? Type() : Type(facts.at(which), facts.at("types").as_object());
    }
};

} // namespace janus::tool
