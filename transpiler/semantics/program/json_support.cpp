#include "semantics/program/json_support.hpp"

#include "semantics/program/sendable.hpp"
#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

namespace {

PartVerdict reject_for_json(TypeRef type, std::string_view reason)
{
    return RejectPart{fmt::format("`{}` {}", to_string(type), reason)};
}

bool is_named_field(Field const* field)
{
    return field && !(field->name[0] >= '0' && field->name[0] <= '9');
}

/// A named field that is declared as a function or a C++ object is left out of the JSON, as it is
/// left out of the text of its value.
bool is_left_out_of_json(Field const* field)
{
    return is_named_field(field) && is_local_object(field->type);
}

bool may_be_written_as_null(TypeRef type)
{
    if (type->kind == TypeKind::unique) {
        return may_be_written_as_null(type->arguments[0]);
    }
    return type->kind == TypeKind::option || type->kind == TypeKind::void_;
}

PartVerdict json_encoding_rule(ValuePart part)
{
    TypeRef const type = part.type;
    if (is_left_out_of_json(part.field)) {
        return AcceptPart{};
    }
    if (type->kind == TypeKind::function) {
        return reject_for_json(type, "is a function");
    }
    if (type->kind == TypeKind::result) {
        return reject_for_json(type, "may be an error, which a reader would take for a value; "
                                     "handle the error first, with `?`, `catch` or `match`");
    }
    if (type->kind == TypeKind::dyn || type->kind == TypeKind::extern_type) {
        return reject_for_json(type, "is opaque, so its fields are unknown");
    }
    if (is_handle(type)) {
        return reject_for_json(type, "has a meaning only in the running program");
    }
    return InspectPart{};
}

PartVerdict json_decoding_rule(ValuePart part)
{
    TypeRef const type = part.type;
    if (is_left_out_of_json(part.field) && !part.field->initial) {
        return reject_for_json(type, "is not part of the JSON, and the field has no default");
    }
    if (type->kind == TypeKind::result) {
        return reject_for_json(type, "is a result, which has no form in JSON");
    }
    // A named field of the type `??T` is missing from the JSON if its outer option is `null`.
    if (type->kind == TypeKind::option && may_be_written_as_null(type->arguments[0]) &&
        !(is_named_field(part.field) && type->arguments[0]->kind == TypeKind::option)) {
        return reject_for_json(type, "has two values that are both written as `null`");
    }
    if (type->kind == TypeKind::slice) {
        return reject_for_json(type, "is a slice, so it cannot own the decoded elements");
    }
    bool const is_text =
        type->kind == TypeKind::open_error || type->kind == TypeKind::range ||
        type->kind == TypeKind::one_of || is_library_type(type, {"Pid"}) ||
        (type->variants && type->variants->builtin && type->variants->name == "ExitReason");
    if (is_text) {
        return reject_for_json(type,
                               "is written as a string from which the value cannot be restored");
    }
    return json_encoding_rule(part);
}

} // namespace

std::optional<std::string> why_not_json_encodable(TypeTable& types, TypeRef type)
{
    return find_rejected_part(types, type, json_encoding_rule);
}

std::optional<std::string> why_not_json_decodable(TypeTable& types, TypeRef type)
{
    return find_rejected_part(types, type, json_decoding_rule);
}

} // namespace janus::semantics
