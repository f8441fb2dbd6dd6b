#include "semantics/analyse/grains/column_origins.hpp"

#include "semantics/analyse/effects/reached_code.hpp"
#include "semantics/program/text/dump.hpp"
#include "semantics/program/text/stored_names.hpp"
#include "semantics/program/view.hpp"

#include <boost/crc.hpp>
#include <fmt/format.h>

#include <algorithm>

namespace janus::semantics {

namespace {

// The runtime computes `status`, `step` and `error`, which are the first columns of a workflow.
constexpr std::size_t runtime_columns_of_workflow = 3;

/// Returns a text that changes with any of the code that `roots` may run.
std::string text_of_reached_code(Program const& program, Actor const& grain,
                                 std::vector<Expr*> const& roots)
{
    std::string text;
    find_reached({program, Reach::inputs, &grain, false}, roots, [&](ReachedNode reached) {
        text += dump_expression(reached.node, 0);
        return false;
    });
    return text;
}

/// A literal is described by its value, so that widening its type or renaming its case keeps the
/// column. Returns an empty string for zero, `false` and the empty string.
std::string text_of_initial_value(Program const& program, Actor const& grain, Field const& field)
{
    Expr const* const value = field.initial;
    if (value == nullptr || value->kind == ExprKind::none) {
        return field.type->kind == TypeKind::option ? "null" : "";
    }
    switch (value->kind) {
    case ExprKind::integer:
    case ExprKind::boolean:
        return as<Integer>(*value).low == 0 ? "" : std::to_string(as<Integer>(*value).low);
    case ExprKind::floating:
        return as<Floating>(*value).value == 0 ? "" : dump_expression(value, 0);
    case ExprKind::string:
        return as<Text>(*value).value.empty() ? "" : dump_expression(value, 0);
    case ExprKind::enum_case:
        return fmt::format("\"{}\"", stored_name_of(*as<EnumCase>(*value).case_));
    default:
        return text_of_reached_code(program, grain, {field.initial});
    }
}

/// Returns 0 only for an empty string.
std::uint32_t nonzero_hash_of(std::string_view text)
{
    boost::crc_32_type checksum;
    checksum.process_bytes(text.data(), text.size());
    return text.empty() ? 0 : std::max<std::uint32_t>(checksum.checksum(), 1);
}

// A step may read what an earlier step has written to any other field.
void find_origins_in(Program const& program, Actor& grain)
{
    std::vector<std::pair<std::int64_t, std::string>> steps; // each with the revision it leads to
    for (Migration const& step : grain.migrations) {
        if (step.body != nullptr) {
            steps.emplace_back(step.to,
                               fmt::format(" from {} to {} {}", step.from, step.to,
                                           text_of_reached_code(program, grain, {step.body})));
        }
    }
    for (std::size_t at = grain.workflow ? runtime_columns_of_workflow : 0;
         at < grain.columns.size(); ++at) {
        ExposedField& column = grain.columns[at];
        auto const field = std::ranges::find(grain.state, column.name, &Field::name);
        if (field == grain.state.end()) {
            continue;
        }
        std::int64_t const since = last_revision_changing(grain, column.name);
        std::string text = text_of_initial_value(program, grain, *field);
        for (auto const& [revision, code] : steps) {
            if (revision <= since) {
                text += code;
            }
        }
        column.origin = nonzero_hash_of(text);
        column.stored_as =
            stored_name_of(*field) == field->name ? 0 : nonzero_hash_of(field->stored_as);
    }
}

} // namespace

void find_column_origins(Program& program)
{
    for (Actor& grain : program.actors) {
        if (!grain.columns.empty()) {
            find_origins_in(program, grain);
        }
    }
}

} // namespace janus::semantics
