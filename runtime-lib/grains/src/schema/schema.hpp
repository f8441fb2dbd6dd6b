#pragma once
// Schema describes the names and types in the state and the messages of one grain type. It reads
// the JSON that `janusc` writes, which transpiler/semantics/program/text/schema.hpp specifies.
// Methods throw if that JSON is malformed.

#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json.hpp>
#include <janus/detail/codec/codec_format.hpp>

namespace janus::schema {

namespace json = boost::json;

// An error in an input of an operator. Its message says what is wrong and what to do.
struct Problem : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// Throws Problem if the text is not valid JSON.
json::value parse(std::string_view text);
std::string text_of(json::value const& value);
inline std::string string_of(json::value const& value)
{
    return json::value_to<std::string>(value);
}

struct Member;
struct Protocol;
struct Schema;

// Returns the schema of the grain type with this stored name. Only its key need be described.
using SchemaLookup = std::function<Schema(std::string const& type)>;

class Type {
public:
    // Creates an unknown type.
    Type() = default;
    // `types` holds the definitions of named types. All arguments must outlive this object.
    Type(json::value const& written, json::object const& types, bool is_in_key = false,
         SchemaLookup const* lookup = nullptr);

    // Returns the kind of type, such as "i64", "String", "list", "struct" or "unknown".
    std::string form() const;
    bool is_sequence() const;
    // Returns whether this is a union, or an enum that is encoded like a union without fields.
    bool has_named_cases() const;
    // Returns whether this is an enum or flags that are encoded as a number. That is so in the key
    // of a grain.
    bool is_numbered() const;
    // Returns the width of an integer type, or 0 for other types.
    int bits() const;
    // Returns the name for messages, which is close to Janus syntax.
    std::string name() const { return text(false); }
    // Works like `name`, but lists the members of each type that has no name, as in
    // `list of struct { x, y }`.
    std::string outline() const { return text(true); }
    // Returns whether the schema refers to the type by a name that the program has given to it. A
    // name that begins with '#' merely identifies a recursive type.
    bool has_name() const;
    detail::WireKind kind() const;

    // Returns the element type of an option, a sequence or a reply. For a map, that is the tuple of
    // key and value.
    Type element() const { return {definition_->at(1), *types_, is_in_key_, lookup_}; }
    std::size_t length() const { return definition_->at(2).to_number<std::size_t>(); }
    // Returns the fields of a struct or tuple, the cases of a union, or the values of an enum or
    // flags.
    std::vector<Member> const& members() const;
    // Returns the message types that an actor reference accepts.
    std::vector<Protocol> protocols() const;
    // Returns whether this struct has the fields of a `GrainRef`, and its target can be looked up.
    bool is_grain_ref() const;
    // Returns the schema of the grain type that a value of a `GrainRef` names.
    Schema schema_of_target(std::string const& type) const;

private:
    std::string text(bool lists_members) const;

    json::value const* written_ = nullptr;
    json::value const* definition_ = nullptr;
    json::object const* types_ = nullptr;
    bool is_in_key_ = false;
    SchemaLookup const* lookup_ = nullptr;
    mutable std::vector<Member> members_;
};

struct Member {
    std::string name;
    std::int64_t tag;
    Type type;               // a struct without fields for a case of an enum or flags
    std::int64_t number = 0; // the value of a case of an enum or flags
    bool has_default = false;
    std::string stored_name = {}; // the name or the "#TAG" that `tag` is derived from
    bool is_secret = false;
};

struct Protocol {
    std::vector<std::string> names; // the present name, and then the former ones
    Type type;
};

// These return null if there is no such member.
Member const* member_with(Type const& type, std::int64_t tag);
Member const* member_numbered(Type const& type, std::int64_t number);
Member const* member_named(Type const& type, std::string_view name);

/// One `migrate` block.
struct MigrationStep {
    std::uint32_t from;
    std::uint32_t to;
    Type reads;                        ///< A struct with a field for each use of `old.field`.
    std::vector<std::uint32_t> tests;  ///< The tags of the fields in `old.has`.
    std::vector<std::uint32_t> writes; ///< The tags of the fields that the step may change.
};

struct Schema {
    json::value facts;        // null if the store has no schema for the type
    SchemaLookup lookup = {}; // without it, the key in a `GrainRef` is only bytes

    // Returns a substitute for the missing schema of a type whose key may be secret.
    static Schema with_secret_key();

    std::string name() const { return string_of(facts.at("name")); }
    std::int64_t revision() const { return facts.at("revision").as_int64(); }
    Type key() const { return part("key"); }
    // Returns whether the part of the key at this position is marked `@secret`.
    bool is_secret_in_key(std::size_t position) const;
    bool has_secret_key_part() const;
    // Also treats as secret what `other`, another version of this schema, marks as secret.
    void add_secrets_of(Schema const& other);
    // Treats the variables that `later` lacks as secret, because they may have become secret ones.
    void mask_fields_missing_in(Schema const& later);
    Type state() const { return part("state"); }
    // Schemas in a store describe no messages.
    bool has_messages() const { return facts.as_object().contains("messages"); }
    Type messages() const { return part("messages"); }
    // The error types of the program, and the arguments of generic ones, are the cases of a union.
    bool has_errors() const { return facts.as_object().contains("errors"); }
    Type errors() const { return part("errors"); }
    bool has_session() const { return facts.as_object().contains("session"); }
    Type session() const { return part("session"); }
    bool stores() const { return !has_messages() || facts.at("stores").as_bool(); }
    bool refuses_unknown() const { return facts.as_object().contains("refuses_unknown"); }
    bool is_workflow() const { return facts.as_object().contains("is_workflow"); }
    std::vector<MigrationStep> steps() const;
    /// Returns the tags that lead to each place in the member `in_place` or `edited`.
    std::vector<std::vector<std::uint32_t>> places(std::string_view member) const;
    /// Maps each type parameter of a generic grain, in order, to its arguments in the program.
    json::object type_arguments() const;
    /// Makes a type parameter stand for one of its arguments.
    void bind(std::string_view parameter, std::string_view argument);

private:
    Type part(std::string_view which) const
    {
        return facts.is_null()
                   ? Type()
                   : Type(facts.at(which), facts.at("types").as_object(), which == "key", &lookup);
    }
};

} // namespace janus::schema
