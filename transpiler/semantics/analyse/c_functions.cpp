#include "semantics/analyse/c_functions.hpp"

#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>

namespace janus::semantics {

void check_c_functions(Program const& program, diagnostics::Diagnostics& diagnostics)
{
    auto const is_scalar = [](TypeRef type) {
        return type->kind < TypeKind::void_ || type->kind == TypeKind::error ||
               (type->variants && type->variants->payload_free);
    };
    auto const refuse = [&](TypeRef type, Span span, std::string_view verb) {
        diagnostics.add(
            diagnostics::Diagnostic{
                diagnostics::Code::S2032, span,
                fmt::format("a C function cannot {} `{}`", verb, to_string(type))}
                .suggest(
                    "declare it in a header, `use cpp \"file.hpp\"`, and name it: `= \"name\"`"));
    };
    for (Function const& function : program.functions) {
        if (!is_undeclared_c_function(function)) {
            continue;
        }
        for (Local const* const parameter : function.parameters) {
            bool const is_text = is_library_type(parameter->type, {"String"});
            if (!is_scalar(parameter->type) && (!is_text || parameter->reference)) {
                refuse(parameter->type, parameter->span, parameter->reference ? "borrow" : "take");
            }
        }
        if (!is_scalar(function.result) && function.result->kind > TypeKind::never) {
            refuse(function.result, function.span, "return");
        }
    }
}

} // namespace janus::semantics
