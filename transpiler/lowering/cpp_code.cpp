#include "lowering/cpp_code.hpp"

#include <algorithm>

namespace janus::lowering::cpp {

static bool mentions(Expr const& value, std::string_view variable)
{
    return (value.kind == ExprKind::name && value.text == variable) ||
           (value.lambda && mentions(value.lambda->body, variable)) ||
           std::ranges::any_of(value.parts,
                               [&](Expr const& part) { return mentions(part, variable); });
}

bool mentions(std::vector<Stmt> const& statements, std::string_view variable)
{
    auto const is_in = [&](auto const& code) { return mentions(code, variable); };
    return std::ranges::any_of(statements, [&](Stmt const& one) {
        return is_in(one.value) || is_in(one.first) || is_in(one.body) || is_in(one.otherwise) ||
               std::ranges::any_of(one.step, is_in) ||
               std::ranges::any_of(one.cases, is_in, &SwitchCase::body);
    });
}

} // namespace janus::lowering::cpp
