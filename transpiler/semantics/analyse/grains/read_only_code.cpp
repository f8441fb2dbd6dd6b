#include "semantics/analyse/grains/read_only_code.hpp"

#include "semantics/analyse/aliasing/sent_values.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/reached_code.hpp"
#include "semantics/analyse/effects/waits.hpp"
#include "semantics/program/containment.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace janus::semantics {

namespace {

using diagnostics::Code;
using diagnostics::Diagnostic;

/// Something that code does, as a phrase that follows its subject.
struct Violation {
    Span span;
    std::string action;
    std::string help;
};

/// Returns the name of a state field or module-level variable that `code` writes.
std::optional<std::string_view> written_variable(Actor const& grain, Accesses const& code,
                                                 bool only_stored)
{
    for (Access const& access : code.places) {
        if (access.kind != Access::Kind::write) {
            continue;
        }
        if (access.path.global && !only_stored) {
            return access.path.global->name;
        }
        bool const is_through_slice = !access.path.local && !access.path.global;
        for (std::size_t at = 0; at < grain.state_locals.size(); ++at) {
            Local const* const field = grain.state_locals[at];
            if ((access.path.local == field || (is_through_slice && field->has_alias)) &&
                !(only_stored && grain.state[at].transient)) {
                return field->name;
            }
        }
    }
    return std::nullopt;
}

/// Finds a write by the node itself, or by an assignment directly in it.
std::optional<Violation> find_write(Actor const& grain, Expr const& node, bool only_stored)
{
    auto const write = [](Span span, std::string_view name) {
        return Violation{span, fmt::format("changes `{}`", name), "make the change in a call"};
    };
    if (node.kind != ExprKind::block) {
        auto const name = written_variable(grain, accesses_during(node), only_stored);
        return name ? std::optional(write(node.span, *name)) : std::nullopt;
    }
    for (Stmt const* const statement : as<Block>(node).statements) {
        if (statement->kind != StmtKind::assign) {
            continue;
        }
        Accesses const accesses = accesses_during(as<Assign>(*statement));
        if (auto const name = written_variable(grain, accesses, only_stored)) {
            return write(statement->span, *name);
        }
    }
    return std::nullopt;
}

bool reads_settings(Expr const& node)
{
    Function const* const callee = node.kind == ExprKind::call ? as<Call>(node).function : nullptr;
    return callee && callee->owner && callee->owner->structure &&
           callee->owner->structure->current == callee;
}

std::optional<Violation> find_effect(ReachedNode reached)
{
    using enum EffectKind;
    struct Rule {
        EffectSet effects;
        char const* action;
        char const* help;
    };
    static constexpr char const* in_call = "do that in a call, and keep its result in a field";
    static constexpr Rule rules[] = {
        {{changes_grain, saves, erases}, "changes what the grain stores", in_call},
        {{sends}, "sends a message or another reply", in_call},
        {{starts_actor}, "starts an actor", in_call},
        {{starts_task}, "starts a task", in_call},
        {{uses_self, watches}, "uses the running actor", in_call},
        {{random}, "draws a random number", in_call},
        {{io, creates_reply}, "uses something outside the grain", in_call},
        {{unknown}, "calls code that the compiler cannot see", in_call},
    };
    for (Rule const& rule : rules) {
        if (reached.effects.has(rule.effects) && !reads_settings(*reached.node)) {
            return Violation{reached.node->span, rule.action, rule.help};
        }
    }
    return std::nullopt;
}

/// The search follows only the functions that it sees being created, so it cannot vouch for a
/// function that other code has put into a variable.
std::optional<Violation> find_stored_code(Expr const& node)
{
    std::string_view name;
    if (node.kind == ExprKind::global && as<GlobalRef>(node).global->mutable_) {
        name = as<GlobalRef>(node).global->name;
    } else if (node.kind == ExprKind::local && as<LocalRef>(node).local->kind == LocalKind::state &&
               as<LocalRef>(node).local->mutable_) {
        name = as<LocalRef>(node).local->name;
    }
    if (name.empty() || !any_part(node.type, [](TypeRef part) {
            return part->kind == TypeKind::function || part->kind == TypeKind::dyn ||
                   is_iterator(part);
        })) {
        return std::nullopt;
    }
    return Violation{node.span, fmt::format("uses `{}`, which may hold any function", name),
                     "call a named function instead"};
}

/// A view is computed again only when its grain changes, so it must depend on nothing else.
std::optional<Violation> find_outside_input(ReachedNode reached)
{
    Expr const& node = *reached.node;
    if (reached.effects.has({EffectKind::clock})) {
        return Violation{node.span, "reads the clock",
                         "reply with a stored `Timestamp`, and let the client compare it"};
    }
    if (node.kind == ExprKind::global && as<GlobalRef>(node).global->mutable_) {
        return Violation{
            node.span,
            fmt::format("reads the module-level variable `{}`", as<GlobalRef>(node).global->name),
            "keep the value in a field of the grain"};
    }
    return std::nullopt;
}

/// Returns the local to which the arm binds a `Reply`, or null. An exposed case has only one.
Local const* reply_of(Arm const& arm)
{
    for (Local const* const local : locals_bound_by(*arm.pattern)) {
        if (is_library_type(local->type, {"Reply"})) {
            return local;
        }
    }
    return nullptr;
}

bool is_send_through(Expr const& node, Local const* reply)
{
    if (node.kind != ExprKind::call ||
        !is_runtime_method(*as<Call>(node).function, "Reply", "send")) {
        return false;
    }
    Expr const& receiver = *as<Call>(node).arguments[0];
    return receiver.kind == ExprKind::local && as<LocalRef>(receiver).local == reply;
}

bool runs_at_activation(Hook const& hook)
{
    return hook.kind == ast::HookKind::on_activate || hook.kind == ast::HookKind::on_start;
}

bool touches_field(Accesses const& code, Local const* field, bool only_writes)
{
    return std::ranges::any_of(code.places, [&](Access const& access) {
        bool const is_through_slice = !access.path.local && !access.path.global;
        return (!only_writes || access.kind == Access::Kind::write) &&
               (access.path.local == field || (is_through_slice && field->has_alias));
    });
}

/// Indirect calls count only with `whole`, which a check after an edit does not have.
bool hook_needs_activation(Actor const& grain, Program const* whole)
{
    Accesses activation;
    Accesses decision;
    for (Hook const& hook : grain.hooks) {
        if (hook.body && (runs_at_activation(hook) || hook.kind == ast::HookKind::on_authorize)) {
            Accesses code = accesses_of(*hook.body);
            (runs_at_activation(hook) ? activation : decision)
                .add(whole ? with_indirect_calls(*whole, std::move(code)) : code);
        }
    }
    // A message to itself or a task may write any field.
    bool const writes_later =
        whole && activation.effects.has({EffectKind::sends, EffectKind::starts_task});
    return std::ranges::any_of(grain.state_locals, [&](Local const* field) {
        return ((writes_later && field->mutable_) || touches_field(activation, field, true)) &&
               touches_field(decision, field, false);
    });
}

class ReadOnlyChecker {
public:
    ReadOnlyChecker(Program const& program, Actor const& grain,
                    diagnostics::Diagnostics& diagnostics)
        : program_(program), grain_(grain), diagnostics_(diagnostics)
    {}

    void check()
    {
        for (Hook const& hook : grain_.hooks) {
            if (hook.kind == ast::HookKind::on_authorize) {
                check_authorization(hook);
            } else if (runs_at_activation(hook) && hook_needs_activation(grain_, nullptr)) {
                check_activation(hook);
            }
        }
        for (ExposedCase const& one : grain_.exposed) {
            if (one.is_view) {
                check_view(one);
            }
        }
    }

private:
    template <class Test>
    std::optional<Violation> search(std::vector<Expr*> const& code, Test const& test) const
    {
        std::optional<Violation> found;
        find_reached({.program = program_,
                      .reach = Reach::possible_calls,
                      .actor = &grain_,
                      .includes_unseen_code = false},
                     code,
                     [&](ReachedNode reached) { return (found = test(reached)).has_value(); });
        return found;
    }

    std::optional<Violation> find_change(ReachedNode reached) const
    {
        if (waits(*reached.node)) {
            return std::nullopt; // S0012 reports a wait.
        }
        auto found = find_effect(reached);
        found = found ? found : find_write(grain_, *reached.node, false);
        return found ? found : find_stored_code(*reached.node);
    }

    void check_authorization(Hook const& hook)
    {
        if (auto const found =
                search({hook.body}, [this](ReachedNode reached) { return find_change(reached); })) {
            diagnostics_.add(
                Diagnostic{Code::S8003, found->span,
                           fmt::format("`on_authorize` {}", found->action)}
                    .note("the hook also runs for callers without permission, and before every "
                          "update of a view")
                    .suggest(found->help));
        }
    }

    void check_activation(Hook const& hook)
    {
        auto const found = search({hook.body}, [this](ReachedNode reached) {
            return reached.effects.has({EffectKind::changes_grain})
                       ? find_effect(reached)
                       : find_write(grain_, *reached.node, true);
        });
        if (found && grain_.options.persist != Persist::never) {
            diagnostics_.add(
                Diagnostic{Code::W0090, found->span,
                           fmt::format("`{}` of an exposed grain {}", ast::to_string(hook.kind),
                                       found->action)}
                    .note("`on_authorize` reads a field that this hook writes, so this hook runs "
                          "first, and any caller can fill the store by inventing keys")
                    .suggest("give that field an initial value, or set it in a call"));
        }
    }

    void check_view(ExposedCase const& view)
    {
        std::string_view const name = view.message->name;
        std::vector<Arm const*> const arms = arms_reached_by(grain_, *view.message);
        if (arms.empty()) {
            diagnostics_.add(
                Diagnostic{Code::S8003, view.span, fmt::format("the view `{}` has no arm", name)}
                    .suggest(fmt::format("add {} to the `receive`", example_arm(*view.message))));
        }
        for (Arm const* const arm : arms) {
            if (!checked_.insert(arm).second) {
                continue;
            }
            if (auto const found = find_in_view(*arm, *view.message)) {
                diagnostics_.add(
                    Diagnostic{Code::S8003, found->span,
                               fmt::format("the view `{}` {}", name, found->action)}
                        .at(view.span, "exposed as a view here")
                        .note("the arm of a view runs again whenever the grain changes, and must "
                              "only reply")
                        .suggest(found->help));
            }
        }
    }

    static std::string example_arm(Case const& message)
    {
        std::string fields;
        for (Field const& field : message.fields) {
            bool const is_reply = &field - message.fields.data() == message.reply_field;
            fields += fields.empty() ? "" : ", ";
            fields += !message.tuple ? field.name : is_reply ? "reply" : "_";
        }
        std::string_view const reply =
            message.tuple ? "reply"
                          : message.fields[static_cast<std::size_t>(message.reply_field)].name;
        return message.tuple
                   ? fmt::format("`| {}({}) => reply.send(…)`", message.name, fields)
                   : fmt::format("`| {} {{ {} }} => {}.send(…)`", message.name, fields, reply);
    }

    std::optional<Violation> find_in_view(Arm const& arm, Case const& message) const
    {
        Local const* const reply = reply_of(arm);
        bool has_outcome = false; // the arm may reply, panic or wait
        auto found = search({arm.guard, arm.body}, [&](ReachedNode reached) {
            Expr const& node = *reached.node;
            has_outcome = has_outcome || is_send_through(node, reply) || waits(node) ||
                          reached.effects.has({EffectKind::panics});
            if (is_send_through(node, reply)) {
                return std::optional<Violation>();
            }
            auto problem = find_change(reached);
            if (problem && reached.effects.has({EffectKind::sends})) {
                problem->help = fmt::format("keep what the view needs in this grain, and reply in "
                                            "the arm itself: {}",
                                            example_arm(message));
            }
            return problem ? problem : find_outside_input(reached);
        });
        if (!found && !has_outcome) {
            return Violation{arm.head, "reaches this arm, which does not reply",
                             fmt::format("write {}", example_arm(message))};
        }
        return found;
    }

    Program const& program_;
    Actor const& grain_;
    diagnostics::Diagnostics& diagnostics_;
    std::set<Arm const*> checked_;
};

} // namespace

bool authorizes_after_activation(Program const& program, Actor const& grain)
{
    using enum EffectKind;
    // Otherwise any thread may construct the object and run the hook, for any caller.
    auto const needs_own_actor = [&](Field const& field) {
        return find_in_initial_value(
                   {program, Reach::possible_calls, &grain}, field,
                   [](ReachedNode reached) {
                       return reached.effects.may_have(
                           {sends, starts_actor, starts_task, creates_reply, uses_self});
                   })
            .has_value();
    };
    return grain.shares_variables || std::ranges::any_of(grain.state, needs_own_actor) ||
           hook_needs_activation(grain, &program);
}

void check_read_only_code(Program& program, diagnostics::Diagnostics& diagnostics)
{
    for (Actor const& grain : program.actors) {
        if (!grain.exposed.empty()) {
            ReadOnlyChecker{program, grain, diagnostics}.check();
        }
    }
}

} // namespace janus::semantics
