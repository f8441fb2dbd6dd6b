// Arguments that a call may change and that a plain C++ reference cannot carry. Each gets a loan,
// which begins after all operands have been evaluated and ends right after the call.
#include "lowering/bodies/loans.hpp"

#include <fmt/format.h>

#include "lowering/bodies/parts.hpp"
#include "semantics/analyse/aliasing/overlap.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"

namespace janus::lowering {

using namespace semantics;

bool Loans::needs_loan(Expr const& call, Expr const& argument) const
{
    Expr const* const place =
        semantics::arguments_of(call).empty() ? nullptr : lent_place(call, argument);
    if (!place) {
        return false;
    }
    // A copy of the object is enough as long as nothing changes the object.
    if (place != &argument && argument.type->kind == TypeKind::dyn) {
        return argument.type->trait->changes_objects ||
               semantics::may_change(module_.program, accesses_during(call), *place);
    }
    if (place != &argument && (place->type->kind == TypeKind::array || can_move(*place))) {
        return true;
    }
    return lending_of(module_.program, call, argument) != Lending::direct;
}

/// Declares the loan and returns its name.
std::string Loans::open_loan(std::string type, std::string_view hint, std::vector<cpp::Expr> parts)
{
    std::string const name = names_.make_for_outer_scope(hint);
    add(declaration(type, name, cpp::construct(type, std::move(parts))));
    open_loans_.push_back(name);
    return name;
}

cpp::Expr Loans::lend(Expr const& call, Expr& argument)
{
    auto const content_of = [](std::string loan) { return cpp::prefix("*", cpp::name(loan)); };
    Expr& lent = const_cast<Expr&>(*lent_place(call, argument));
    Lending const lending = lending_of(module_.program, call, argument);
    cpp::Expr target =
        lending == Lending::direct
            ? parts_.places.place(lent)
            : content_of(open_loan(lending == Lending::pinned ? "janus::Loan" : "janus::CopiedLoan",
                                   "loan", {parts_.places.route(lent)}));
    if (&lent == &argument) {
        return target;
    }
    if (argument.type->kind == TypeKind::dyn) {
        std::vector parts{std::move(target)};
        if (has_waiting_methods(argument.type)) {
            parts.push_back(cpp::name("true"));
        }
        return content_of(open_loan(fmt::format("janus::LentObject<{}, {}>",
                                                parts_.operators.trait_of(argument.type),
                                                module_.spell(lent.type)),
                                    "object", std::move(parts)));
    }
    // The argument is a slice of the place, which is made as usual once the place is lent.
    Expr const* replaced = &lent;
    if (lent.type->kind == TypeKind::array) {
        target = content_of(open_loan("janus::Borrowed", "elements", {std::move(target)}));
        for (replaced = &argument; viewed_by(*replaced) != &lent;) {
            replaced = viewed_by(*replaced);
        }
    }
    body_.evaluated[replaced] = std::move(target);
    cpp::Expr slice = value(argument);
    body_.evaluated.erase(replaced);
    return slice;
}

cpp::Expr Loans::end_loans(Expr const& call, cpp::Expr called)
{
    std::vector<std::string> const loans = std::exchange(open_loans_, {});
    if (loans.empty()) {
        return called;
    }
    // A call that waits has been made already, and `called` names its result.
    if (called.kind != cpp::ExprKind::name && is_void(call.type)) {
        add(cpp::expression(std::exchange(called, cpp::name(""))));
    } else if (called.kind != cpp::ExprKind::name) {
        std::string const result = names_.make("result");
        body_.temporaries.insert(result);
        add(cpp::declare("[[maybe_unused]] " + module_.spell(call.type), result,
                         std::exchange(called, cpp::name(result))));
    }
    for (auto loan = loans.rbegin(); loan != loans.rend(); ++loan) {
        add(cpp::expression(cpp::method(cpp::name(*loan), "end", {})));
    }
    return called;
}

} // namespace janus::lowering
