#pragma once
// Schema describes the names and types in the state and the messages of one grain type. It reads
// the JSON that `janusc` writes, which transpiler/semantics/program/text/schema.hpp specifies.
// Methods throw if that JSON is malformed.

#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json.hpp>

#include "schema/state_types.hpp"

namespace janus::schema {

namespace json = boost::json;
using detail::Layout;
using Form = detail::LayoutForm;
using Member = Layout::Member;
using Type = detail::LayoutType;

/// An error in an input of an operator. Its message says what is wrong and what to do.
struct Problem : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// Throws Problem if the text is not valid JSON.
json::value parse(std::string_view text);
/// Returns the value as JSON text.
std::string text_of(json::value const& value);
/// Returns the content of a JSON string. Throws for any other value.
inline std::string string_of(json::value const& value)
{
    return json::value_to<std::string>(value);
}

struct Schema;

/// Returns the schema of the grain type with this stored name. Only its key need be described.
using SchemaLookup = std::function<Schema(std::string const& type)>;

/// Says what a layout that is read from a schema is for.
enum class LayoutFor {
    tools,  ///< Every type keeps its name, and a type parameter without an argument is opaque.
    storage ///< Such a parameter is unknown, and all structs without fields are `empty_record`.
};

/// Returns the layout of a type that refers to no named types.
Layout layout_of(json::value const& written);

/// The schema of one grain type. Its parts, such as `key` and `state`, are returned as layouts.
struct Schema {
    json::value facts;        // null if the store has no schema for the type
    SchemaLookup lookup = {}; // without it, the key in a `GrainRef` is only bytes

    /// Returns a substitute for the missing schema of a type whose key may be secret.
    static Schema with_secret_key();

    std::string name() const { return string_of(facts.at("name")); }
    std::int64_t revision() const { return facts.at("revision").as_int64(); }
    /// Returns the layout of a type that is written somewhere in `facts`.
    Layout layout_of(json::value const& written, LayoutFor use = LayoutFor::tools) const;
    Layout key() const { return part("key"); }
    /// Returns whether the part of the key at this position is marked `@secret`.
    bool is_secret_in_key(std::size_t position) const;
    bool has_secret_key_part() const;
    /// Also treats as secret what `other`, another version of this schema, marks as secret.
    void add_secrets_of(Schema const& other);
    /// Treats the variables that `later` lacks as secret, because they may have become secret ones.
    void mask_fields_missing_in(Schema const& later);
    Layout state() const { return part("state"); }
    /// Schemas in a store describe no messages.
    bool has_messages() const { return facts.as_object().contains("messages"); }
    Layout messages() const { return part("messages"); }
    /// The error types of the program, and the arguments of generic ones, are the cases of a union.
    bool has_errors() const { return facts.as_object().contains("errors"); }
    Layout errors() const { return part("errors"); }
    bool has_session() const { return facts.as_object().contains("session"); }
    Layout session() const { return part("session"); }
    /// Returns whether the grain stores its state, as every grain with a schema in a store does.
    bool stores() const { return !has_messages() || facts.at("stores").as_bool(); }
    bool refuses_unknown() const { return facts.as_object().contains("refuses_unknown"); }
    bool is_workflow() const { return facts.as_object().contains("is_workflow"); }
    /// Returns the strings in a member such as `key_names`, or none if the schema lacks it.
    std::vector<std::string> names(std::string_view member) const;
    /// Returns whether `@ignores` names this field, case or grain type.
    bool ignores(std::string const& name) const;
    /// Returns the `migrate` steps, in the order of the schema.
    std::vector<detail::StateTypes::Step> steps(LayoutFor use) const;
    /// Returns the tags that lead to each place in the member `in_place` or `edited`.
    std::vector<std::vector<std::uint32_t>> places(std::string_view member) const;
    /// Maps each type parameter of a generic grain, in order, to its arguments in the program.
    json::object type_arguments() const;
    /// Makes a type parameter stand for one of its arguments.
    void bind(std::string_view parameter, std::string_view argument);

private:
    Layout part(std::string_view which) const
    {
        return facts.is_null() ? Layout() : layout_of(facts.at(which));
    }
};

} // namespace janus::schema
