// Derives the columns of a grain from its key, its exposed fields and its schema migrations.

#include "semantics/program/view.hpp"

#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

constexpr std::string_view opaque_column = "opaque";

static std::string_view column_type_of(TypeRef declared)
{
    TypeRef const type = without_option(declared);
    if (is_integer(type) && integer_bits(type) <= 64) {
        return integer_bits(type) == 64 && !is_signed_integer(type) ? "u64" : "integer";
    }
    if (is_float(type)) {
        return "real";
    }
    if (type->kind == TypeKind::boolean) {
        return "boolean";
    }
    bool const is_enum =
        type->kind == TypeKind::variants && type->variants->payload_free && !is_flags(type);
    if (is_enum || is_library_type(type, {"String"})) {
        return "text";
    }
    return is_library_type(type, {"Timestamp"}) ? "timestamp" : opaque_column;
}

bool is_column_type(TypeRef type)
{
    return column_type_of(type) != opaque_column;
}

TypeRef type_of_column(Actor const& grain, std::string_view name)
{
    return std::ranges::find(grain.row->fields, name, &Field::name)->type;
}

std::int64_t last_revision_changing(Actor const& grain, std::string_view field)
{
    std::int64_t last = grain.options.revision;
    while (std::ranges::count(grain.migrations, last - 1, &Migration::from) != 0) {
        --last;
    }
    for (Migration const& step : grain.migrations) {
        if (std::ranges::count(step.writes, field, &Field::name) != 0 ||
            std::ranges::count(step.retypes, field, &Field::name) != 0) {
            last = std::max(last, step.to);
        }
    }
    return last;
}

std::vector<ViewColumn> view_columns(Actor const& grain)
{
    std::vector<ViewColumn> columns;
    if (grain.columns.empty()) {
        return columns;
    }
    for (Local const* const part : grain.parameters) {
        columns.push_back({part->name, column_type_of(part->type), "key"});
    }
    for (ExposedField const& field : grain.columns) {
        bool const is_indexed = std::ranges::any_of(grain.indexes, [&](GrainIndex const& index) {
            return std::ranges::count(index.fields, field.name) != 0;
        });
        columns.push_back({field.name, column_type_of(field.type), is_indexed ? "indexed" : "plain",
                           last_revision_changing(grain, field.name), field.origin,
                           field.stored_as});
    }
    return columns;
}

} // namespace janus::semantics
