// Finds the messages that no arm handles, and the arms that no message reaches.
#include "semantics/check/actors/handlers.hpp"
#include "semantics/exhaustiveness/exhaustiveness.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

/// Warns of the arms that no message of this protocol can reach.
void Handlers::unreachable(TypeRef protocol)
{
    std::vector<ArmPattern> rows;
    std::vector<Arm const*> arms;
    for (Arm const& arm : actor_.arms) {
        Pattern const* pattern = arm.pattern;
        if (pattern->kind == PatternKind::binding && as<BindingPattern>(*pattern).inner) {
            pattern = as<BindingPattern>(*pattern).inner;
        }
        bool const other = pattern->kind == PatternKind::case_ && pattern->type != protocol;
        if (other || pattern->kind == PatternKind::either) {
            continue;
        }
        rows.push_back({pattern, arm.guard != nullptr});
        arms.push_back(&arm);
    }
    for (std::size_t at : check_coverage(protocol, rows).unreachable) {
        // A catch-all arm may still receive the messages of the actor's other protocols.
        bool const specific = arms[at]->pattern->kind == PatternKind::case_;
        if (!specific && actor_.protocols.size() > 1) {
            continue;
        }
        Diagnostic problem{Code::S5002, arms[at]->head, "this arm is never reached"};
        problem.severity = diagnostics::Severity::warning;
        environment_.report(problem.note("earlier arms match every message that it could match"));
    }
}

void Handlers::coverage()
{
    bool const unknown = std::any_of(actor_.arms.begin(), actor_.arms.end(), [](Arm const& arm) {
        return has_pattern_error(*arm.pattern);
    });
    if (unknown || actor_.arms.empty()) {
        return;
    }
    for (TypeRef protocol : actor_.protocols) {
        unreachable(protocol);
        if (protocol->variants != environment_.builtins.workflow) {
            missing_cases(*protocol->variants);
        }
    }
}

void Handlers::missing_cases(Variants const& protocol)
{
    std::string missing;
    for (Case const& case_ : protocol.cases) {
        bool const handled =
            environment_.received_inside[&actor_].contains(&case_) ||
            std::any_of(actor_.arms.begin(), actor_.arms.end(), [&](Arm const& arm) {
                return std::find(arm.cases.begin(), arm.cases.end(), &case_) != arm.cases.end();
            });
        // Only a member that has asked for presence receives it.
        bool const is_optional =
            &protocol == environment_.builtins.group_event && case_.name == "Presence";
        if (!handled && !is_optional) {
            missing +=
                fmt::format("{}`{}.{}`", missing.empty() ? "" : ", ", protocol.name, case_.name);
        }
    }
    // No socket produces every kind of event, so its owner may handle only some of them. An owner
    // with a protocol of its own may only write to the socket, and handle none.
    bool const takes_some =
        actor_.protocols.size() > 1 ||
        std::count(missing.begin(), missing.end(), '.') < std::ssize(protocol.cases);
    if (missing.empty() || (takes_some && protocol.builtin && protocol.name == "NetEvent")) {
        return;
    }
    Diagnostic problem{Code::W0006, actor_.span,
                       fmt::format("`{}` does not handle {}", actor_.name, missing)};
    if (environment_.options.strict_receive) {
        problem.severity = diagnostics::Severity::error;
    }
    environment_.report(problem
                            .note("an unhandled message becomes a dead letter, and an `ask` fails "
                                  "with `AskError.Unhandled`")
                            .at(protocol.span, "declared here"));
}

} // namespace janus::semantics
