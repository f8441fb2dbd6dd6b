// A method changes its receiver if it assigns to a field of `self`, or calls a method on `self`
// that does. Mutually recursive methods are resolved together, after all bodies have been checked.
#include "semantics/check/receivers.hpp"
#include "semantics/program/places.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

/// Older compilers allowed assignments to a `let`, so `--lenient` treats it as a `var` from then
/// on.
bool report_immutable(Environment& environment, Local& local, Diagnostic problem)
{
    if (!local.copied_from.empty()) {
        problem.suggest(std::string(help_for_copied_part))
            .fix({insert_before(local.copied_from, "&mut ")}, "borrow the value with `&mut`");
    }
    bool const allowed = environment.options.lenient && local.kind == LocalKind::variable;
    if (allowed) {
        local.mutable_ = true;
        problem.severity = diagnostics::Severity::warning;
    }
    environment.report(
        std::move(problem.at(local.span, fmt::format("`{}` declared here", local.name))));
    return allowed;
}

void record_mutation(Environment& environment, Local& local, Function* caller,
                     std::string_view method, Span receiver)
{
    local.assigned = true;
    if (caller) {
        caller->mutates_self = true;
    }
    if (local.mutable_ || local.name.empty()) {
        return;
    }
    report_immutable(
        environment, local,
        Diagnostic{Code::S0004, receiver,
                   fmt::format("`{}` changes `{}`, which is immutable", method, local.name)}
            .suggest("declare it with `var`"));
}

void propagate_receiver_mutations(Environment& environment)
{
    std::vector<ReceiverUse>& uses = environment.receiver_uses;
    auto const unknown = [](ReceiverUse const& use) { return !use.method->mutates_self; };
    for (;;) {
        auto const changed = std::stable_partition(uses.begin(), uses.end(), unknown);
        if (changed == uses.end()) {
            return uses.clear();
        }
        std::for_each(changed, uses.end(), [&](ReceiverUse const& use) {
            record_mutation(environment, *use.local, use.caller, use.method->name, use.receiver);
            std::ranges::move(environment.diagnostics.take(),
                              std::back_inserter(use.body->found.problems));
        });
        uses.erase(changed, uses.end());
    }
}

} // namespace janus::semantics
