#include "semantics/program/sql_support.hpp"

#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

namespace {

bool fits_sql_column(TypeRef type, bool is_optional = false, bool is_element = false)
{
    if (type->kind == TypeKind::option) {
        return !is_optional && fits_sql_column(type->arguments[0], true, is_element);
    }
    if (type->kind == TypeKind::unique) {
        return fits_sql_column(type->arguments[0], is_optional, is_element);
    }
    if (is_library_type(type, {"List"})) {
        return !is_element && fits_sql_column(type->arguments[0], false, true);
    }
    if (type->kind == TypeKind::variants) {
        return type->variants->payload_free && type->variants->kind != VariantsKind::flags;
    }
    return (is_integer(type) && integer_bits(type) <= 64) || is_float(type) ||
           type->kind == TypeKind::boolean || type->kind == TypeKind::parameter ||
           type->kind == TypeKind::error ||
           is_library_type(type, {"Bytes", "JsonValue", "SqlValue", "String", "Timestamp"});
}

std::string sql_column_problem(TypeRef type)
{
    return fmt::format("a column cannot hold `{}`; use a number, `bool`, `String`, `Bytes`, "
                       "`Timestamp`, `JsonValue` or an enum, or an option or a list of those",
                       to_string(type));
}

} // namespace

std::optional<std::string> why_not_sql_value(TypeRef type)
{
    TypeRef const present = type->kind == TypeKind::option ? type->arguments[0] : type;
    TypeRef const column = is_library_type(present, {"List"}) ? present->arguments[0] : type;
    if (column->kind == TypeKind::result) {
        return "it may be an error; handle the error first, with `?`, `catch` or `match`";
    }
    return fits_sql_column(type) ? std::nullopt : std::optional(sql_column_problem(type));
}

std::optional<std::string> why_not_sql_row(TypeTable& types, TypeRef type)
{
    bool has_columns =
        type->kind == TypeKind::tuple || (type->structure && !type->structure->builtin);
    return find_rejected_part(types, type, [&](ValuePart part) -> PartVerdict {
        if (std::exchange(has_columns, false)) { // The first part is the row itself.
            return InspectPart{};
        }
        if (fits_sql_column(part.type)) {
            return AcceptPart{};
        }
        return RejectPart{sql_column_problem(part.type)};
    });
}

} // namespace janus::semantics
