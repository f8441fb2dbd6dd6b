#include "lowering/cpp_code.hpp"

#include <algorithm>
#include <iterator>

namespace janus::lowering::cpp {

void append(std::vector<Stmt>& statements, std::vector<Stmt> more)
{
    std::ranges::move(more, std::back_inserter(statements));
}

bool declares_variables(std::vector<Stmt> const& statements)
{
    return std::ranges::count(statements, StmtKind::declare, &Stmt::kind) != 0;
}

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
