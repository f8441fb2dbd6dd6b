#include "semantics/declare/case_numbers.hpp"

#include <fmt/format.h>

namespace janus::semantics {

void number_cases(Environment& environment, Variants& variants, ast::Variants const& syntax)
{
    bool const flags = variants.kind == VariantsKind::flags;
    std::int64_t next = flags ? 1 : 0;
    if (flags && variants.cases.size() > 62) {
        environment.report(Code::S2001, variants.span, "a `flags` type has at most 62 cases");
    }
    for (std::size_t at = 0; at < variants.cases.size(); ++at) {
        if (ast::Expr const* value = syntax.variants[at].value) {
            bool negative = false;
            if (auto const* unary = ast::get_if<ast::Unary>(value);
                unary && unary->op == ast::UnaryOp::minus) {
                negative = true;
                value = unary->operand;
            }
            auto const* number = ast::get_if<ast::IntLiteral>(value);
            if (!number || number->high || number->low > 0x7fffffff) {
                environment.report(
                    Code::S2001, value->span,
                    "the value of an enum case must be an integer literal that fits i32");
            } else {
                next = negative ? -static_cast<std::int64_t>(number->low)
                                : static_cast<std::int64_t>(number->low);
            }
        }
        for (std::size_t before = 0; before < at; ++before) {
            if (variants.cases[before].number == next) {
                environment.report(Diagnostic{Code::S0008, variants.cases[at].span,
                                              fmt::format("two cases have the value {}", next)}
                                       .at(variants.cases[before].span, "first used here"));
            }
        }
        variants.cases[at].number = next;
        if (!flags) {
            ++next;
        } else if (at < 62) {
            next = next > 0 ? next * 2 : 1;
        }
    }
}

} // namespace janus::semantics
