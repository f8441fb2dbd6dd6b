// Checks the code of an exposed grain that the runtime runs on behalf of callers who may have no
// permission, or as often as it likes: `on_authorize`, the arms of views, and `on_activate`.

#include "semantics/analyse/grains/passes.hpp"

#include "semantics/analyse/aliasing/passes.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

// -- Searching one node for what such code may not do

/// Something that code does, as a phrase that follows its subject.
struct Violation {
    Span span;
    std::string action;
    std::string help;
};

/// Returns the name of a state field or module-level variable that `code` writes.
std::optional<std::string_view> written_variable(Actor const& grain, Accesses const& code)
{
    for (Access const& access : code.places) {
        if (access.kind != Access::Kind::write) {
            continue;
        }
        if (access.path.global) {
            return access.path.global->name;
        }
        bool const is_through_slice = !access.path.local && !access.path.global;
        for (Local const* const field : grain.state_locals) {
            if (access.path.local == field || (is_through_slice && field->has_alias)) {
                return field->name;
            }
        }
    }
    return std::nullopt;
}

/// Finds a write by the node itself, or by an assignment directly in it.
std::optional<Violation> find_write(Actor const& grain, Expr const& node)
{
    auto const write = [](Span span, std::string_view name) {
        return Violation{span, fmt::format("changes `{}`", name), "make the change in a call"};
    };
    if (node.kind != ExprKind::block) {
        auto const name = written_variable(grain, accesses_during(node));
        return name ? std::optional(write(node.span, *name)) : std::nullopt;
    }
    for (Stmt const* const statement : as<Block>(node).statements) {
        if (statement->kind != StmtKind::assign) {
            continue;
        }
        Accesses const accesses = accesses_during(as<Assign>(*statement));
        if (auto const name = written_variable(grain, accesses)) {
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

bool reads_viewers(Expr const& node)
{
    return node.kind == ExprKind::call &&
           as<Call>(node).function->cpp_name == "janus::grain_viewers";
}

std::optional<Violation> find_effect(ReachedNode reached)
{
    using enum EffectKind;
    struct Rule {
        EffectSet effects;
        char const* action;
    };
    static constexpr Rule actions[] = {
        {{changes_grain, saves, erases}, "changes what the grain stores"},
        {{sends}, "sends a message or another reply"},
        {{starts_actor}, "starts an actor"},
        {{starts_task}, "starts a task"},
        {{uses_self, watches}, "uses the running actor"},
        {{random}, "draws a random number"},
        {{io, creates_reply}, "uses something outside the grain"},
        {{unknown}, "calls code that the compiler cannot see"},
    };
    for (auto const& [effects, action] : actions) {
        if (reached.effects.has(effects) && !reads_settings(*reached.node) &&
            !reads_viewers(*reached.node)) {
            return Violation{reached.node->span, action,
                             "do that in a call, and keep its result in a field"};
        }
    }
    return std::nullopt;
}

/// The search follows only the functions that it sees being created, so it knows nothing about a
/// function that other code has put into a variable. A function or an iterator that a call has made
/// for a `let` may have variables of its own, which a use would change.
std::optional<Violation> find_stored_code(Actor const& grain, Expr const& node)
{
    auto const is_plain = [](Expr const* initial) { return initial && named_function(*initial); };
    std::string_view name;
    if (node.kind == ExprKind::global) {
        Global const& global = *as<GlobalRef>(node).global;
        if (global.mutable_ || !is_plain(global.initial)) {
            name = global.name;
        }
    } else if (node.kind == ExprKind::local) {
        Local const* const local = as<LocalRef>(node).local;
        Field const* const field = grain.field_of(local);
        if (field && (local->mutable_ || !is_plain(field->initial))) {
            name = local->name;
        }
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

/// Returns the local to which the arm binds a `Reply`, or else its implicit `reply`, or null. An
/// exposed case has only one.
Local const* reply_of(Arm const& arm)
{
    for (Local const* const local : locals_bound_by(*arm.pattern)) {
        if (is_library_type(local->type, {"Reply"})) {
            return local;
        }
    }
    return arm.acknowledgement;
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

/// Only the strand of the variable's users may run such code, and a front end is not on it.
std::optional<Violation> find_shared_variable(ReachedNode reached)
{
    if (reached.node->kind != ExprKind::global) {
        return std::nullopt;
    }
    Global const& global = *as<GlobalRef>(*reached.node).global;
    bool const is_plain_function = global.initial && named_function(*global.initial);
    if (!global.mutable_ && !any_part(reached.node->type, [&](TypeRef part) {
            return is_iterator(part) || part->kind == TypeKind::slice ||
                   part->kind == TypeKind::reference || part->kind == TypeKind::dyn ||
                   (part->kind == TypeKind::function && !is_plain_function);
        })) {
        return std::nullopt;
    }
    return Violation{reached.node->span,
                     fmt::format("uses the module-level variable `{}`", global.name),
                     "use a constant, a setting or a field, or let `identify` put the fact into "
                     "the caller's `roles`"};
}

/// The effect `io` does not tell reading from writing, so this lists the functions that only read.
bool reads_environment(Expr const& node)
{
    static constexpr std::string_view names[] = {"args", "env", "here", "nodes", "is_running"};
    Function const* const callee = node.kind == ExprKind::call ? as<Call>(node).function : nullptr;
    return callee && callee->kind == FunctionKind::builtin &&
           std::ranges::count(names, callee->name.substr(callee->name.rfind('.') + 1)) != 0;
}

/// Finds an effect that is visible outside the grain, except for a line in the log.
std::optional<Violation> find_outside_effect(ReachedNode reached)
{
    using enum EffectKind;
    Expr const& node = *reached.node;
    if (reached.effects.is_within(
            {clock, random, output, panics, names_grain, dispatches, runs_defaults})) {
        return reached.effects.has({output}) && !as_intrinsic(node, Intrinsic::log)
                   ? std::optional(Violation{node.span, "prints or updates a metric", {}})
                   : std::nullopt;
    }
    return reads_environment(node) ? std::nullopt : find_effect(reached);
}

bool touches_field(Accesses const& code, Local const* field, bool only_writes)
{
    return std::ranges::any_of(code.places, [&](Access const& access) {
        bool const is_through_slice = !access.path.local && !access.path.global;
        return (!only_writes || access.kind == Access::Kind::write) &&
               (access.path.local == field || (is_through_slice && field->has_alias));
    });
}

// -- What runs before `on_authorize`

/// Finds out what a grain must run before `on_authorize` can decide. A denied caller causes all of
/// that, so the runtime runs the hook first wherever this class finds no reason against it.
class ActivationNeeds {
public:
    ActivationNeeds(Program const& program, Actor const& grain)
        : search_{program, Reach::possible_calls, &grain}, grain_(grain)
    {
        for (Hook const& hook : grain.hooks) {
            if (hook.body && hook.kind == ast::HookKind::on_authorize) {
                decision_.push_back(hook.body);
            } else if (hook.body && runs_at_activation(hook)) {
                activation_.push_back(hook.body);
            }
        }
    }

    /// Returns why only an active grain can run the hook. The action is a whole clause.
    [[nodiscard]] std::optional<Violation> find_need() const
    {
        std::optional<Violation> found;
        find_reached(search_, decision_, [&](ReachedNode reached) {
            return (found = find_shared_variable(reached)).has_value();
        });
        if (found) {
            found->action = "`on_authorize` " + found->action;
            return found;
        }
        found = find_in_initial_values([](ReachedNode reached) {
            using enum EffectKind;
            bool const needs_actor = reached.effects.may_have(
                {sends, starts_actor, starts_task, creates_reply, uses_self, changes_grain});
            return needs_actor ? find_effect(reached) : find_shared_variable(reached);
        });
        return found ? found : find_write_before_decision();
    }

    /// Returns an effect of constructing or loading the state, which precedes the hook in any case.
    [[nodiscard]] std::optional<Violation> find_effect_of_loading() const
    {
        std::optional<Violation> found = find_in_initial_values(find_outside_effect);
        for (Migration const& step : grain_.migrations) {
            if (!found && find_reached(search_, {step.body}, [&](ReachedNode reached) {
                    found = find_outside_effect(reached);
                    found = found ? found : find_shared_variable(reached);
                    return found.has_value();
                })) {
                return Violation{found->span,
                                 fmt::format("the schema migration from revision {} {}", step.from,
                                             found->action),
                                 "set a field here, and act on that field in `on_activate`"};
            }
        }
        return found;
    }

private:
    template <class Test> std::optional<Violation> find_in_initial_values(Test const& test) const
    {
        for (Field const& field : grain_.state) {
            std::optional<Violation> found;
            if (find_in_initial_value(search_, field, [&](ReachedNode reached) {
                    return (found = test(reached)).has_value();
                })) {
                return Violation{
                    found->span,
                    fmt::format("the initial value of `{}` {}", field.name, found->action),
                    "make the field an option, and set it in `on_activate`"};
            }
        }
        return std::nullopt;
    }

    /// Returns the fields that the hook may read.
    [[nodiscard]] std::set<Local const*> deciding_fields() const
    {
        Accesses code;
        std::set<Local const*> read;
        for (Expr* const body : decision_) {
            code.add(accesses_of(*body));
        }
        find_reached(search_, decision_, [&](ReachedNode reached) {
            if (reached.node->kind == ExprKind::local) {
                read.insert(as<LocalRef>(*reached.node).local);
            }
            return false;
        });
        std::set<Local const*> fields;
        for (Local const* const field : grain_.state_locals) {
            if (read.contains(field) || touches_field(code, field, /*only_writes=*/false)) {
                fields.insert(field);
            }
        }
        return fields;
    }

    [[nodiscard]] std::optional<Violation> find_write_before_decision() const
    {
        std::set<Local const*> const fields = deciding_fields();
        std::optional<Violation> found;
        auto const check = [&](Span span, Accesses const& code, bool erases) {
            for (Local const* const field : grain_.state_locals) {
                if (!found && fields.contains(field) &&
                    ((erases && field->mutable_) ||
                     touches_field(code, field, /*only_writes=*/true))) {
                    found = Violation{
                        span,
                        fmt::format("the activation changes `{}`, which `on_authorize` reads",
                                    field->name),
                        "let the hook read the key, or a field that only calls change"};
                }
            }
        };
        std::vector<Expr*> const code = code_of_activation();
        find_reached(search_, code, [&](ReachedNode reached) {
            Expr const& node = *reached.node;
            if (node.kind != ExprKind::block) {
                check(node.span, accesses_during(node), reached.effects.has({EffectKind::erases}));
                return found.has_value();
            }
            for (Stmt const* const statement : as<Block>(node).statements) {
                if (statement->kind == StmtKind::assign) {
                    check(statement->span, accesses_during(as<Assign>(*statement)),
                          /*erases=*/false);
                }
            }
            return found.has_value();
        });
        // This finds the writes that no single node makes, such as those of a loop.
        for (Expr* const body : code) {
            check(body->span, accesses_of(*body), /*erases=*/false);
        }
        return found;
    }

    /// Returns the hooks of an activation, their tasks, and the arms of the messages that all these
    /// send to the grain itself. A message from another actor is not part of the activation.
    [[nodiscard]] std::vector<Expr*> code_of_activation() const
    {
        std::vector<Expr*> code = activation_;
        for (std::size_t searched = 0; searched != code.size();) {
            searched = code.size();
            std::vector<Expr*> more;
            std::set<Expr const*> receivers;
            find_reached(search_, code, [&](ReachedNode reached) {
                add_later_code(reached, receivers, more);
                return false;
            });
            for (Expr* const body : more) {
                if (body && std::ranges::count(code, body) == 0) {
                    code.push_back(body);
                }
            }
        }
        return code;
    }

    /// `receivers` collects the references to this grain whose use is known. The search reaches
    /// them after the call that uses them.
    void add_later_code(ReachedNode reached, std::set<Expr const*>& receivers,
                        std::vector<Expr*>& code) const
    {
        Expr const& node = *reached.node;
        if (node.kind == ExprKind::spawn_task) {
            if (Function const* const task = named_function(*as<SpawnTask>(node).closure)) {
                code.push_back(task->body);
            }
        } else if (is_own_reference(node) && !receivers.contains(&node)) {
            add_arms(nullptr, code);
        } else if (node.kind == ExprKind::intrinsic &&
                   reached.effects.has({EffectKind::sends, EffectKind::changes_grain})) {
            auto const& arguments = as<IntrinsicCall>(node).arguments;
            auto const receiver = std::ranges::find_if(
                arguments, [this](Expr const* one) { return one && is_own_reference(*one); });
            if (receiver == arguments.end()) {
                return;
            }
            receivers.insert(*receiver);
            if (reached.effects.has({EffectKind::sends})) {
                Expr const* const message = receiver + 1 != arguments.end() ? receiver[1] : nullptr;
                bool const is_known = message && message->kind == ExprKind::construct_case;
                add_arms(is_known ? as<ConstructCase>(*message).case_ : nullptr, code);
            }
        }
    }

    [[nodiscard]] bool is_own_reference(Expr const& node) const
    {
        if (node.kind != ExprKind::intrinsic) {
            return false;
        }
        auto const& call = as<IntrinsicCall>(node);
        return call.intrinsic == Intrinsic::self_ref ||
               (call.intrinsic == Intrinsic::grain_reference && call.actor == &grain_);
    }

    /// A null `message` stands for any message.
    void add_arms(Case const* message, std::vector<Expr*>& code) const
    {
        std::vector<Arm const*> const reached =
            message ? arms_reached_by(grain_, *message) : std::vector<Arm const*>();
        for (Arm const& arm : grain_.arms) {
            if (!message || std::ranges::count(reached, &arm) != 0) {
                code.insert(code.end(), {arm.guard, arm.body});
            }
        }
        code.push_back(grain_.message_body);
    }

    CodeSearch const search_;
    Actor const& grain_;
    std::vector<Expr*> decision_;
    std::vector<Expr*> activation_;
};

// -- The diagnostics

/// Reports the violations in one exposed grain.
class ReadOnlyChecker {
public:
    ReadOnlyChecker(Program const& program, Actor const& grain, Diagnostics& diagnostics)
        : program_(program), grain_(grain), diagnostics_(diagnostics)
    {}

    void check()
    {
        for (Hook const& hook : grain_.hooks) {
            if (hook.kind == ast::HookKind::on_authorize) {
                check_authorization(hook);
            }
        }
        check_activation();
        check_durability();
        for (ExposedCase const& one : grain_.exposed) {
            if (one.is_view) {
                check_view(one);
            } else if (one.is_input) {
                check_input(one);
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
        if (lets_others_run(*reached.node)) {
            return std::nullopt; // S0012 reports a wait.
        }
        auto found = find_effect(reached);
        found = found ? found : find_write(grain_, *reached.node);
        return found ? found : find_stored_code(grain_, *reached.node);
    }

    void check_authorization(Hook const& hook)
    {
        if (auto const found =
                search({hook.body}, [this](ReachedNode reached) { return find_change(reached); })) {
            diagnostics_.add(
                diagnostic(Code::S8003, found->span, "`on_authorize` {}", found->action)
                    .note("the hook also runs for callers without permission, and before every "
                          "update of a live view")
                    .suggest(found->help));
        }
    }

    void check_activation()
    {
        ActivationNeeds const needs(program_, grain_);
        std::optional<Violation> const need = needs.find_need();
        if (auto const found = need ? need : needs.find_effect_of_loading()) {
            diagnostics_.add(
                Diagnostic{Code::S8004, found->span, found->action}
                    .note(need ? fmt::format("`{}` must therefore be active before it can deny a "
                                             "request, so a caller without permission runs its "
                                             "hooks, and creates a grain for any key",
                                             grain_.name)
                               : "this code runs before `on_authorize`, so a caller without "
                                 "permission can repeat its effect at will")
                    .suggest(found->help));
        }
    }

    // The author of a transient field has said that it may be lost at any time.
    void check_durability()
    {
        auto const call = std::ranges::find_if(grain_.exposed,
                                               [](ExposedCase const& one) { return !one.is_view; });
        auto const field = std::ranges::find_if(grain_.state, [](Field const& one) {
            return one.mutable_ && !one.transient && one.tag != MemoryTag::session_replicated;
        });
        if (grain_.options.persist == Persist::turn || call == grain_.exposed.end() ||
            field == grain_.state.end()) {
            return;
        }
        diagnostics_.add(
            diagnostic(Code::S8005, call->span,
                       "a panic in the {} `{}` would discard what other callers have changed",
                       call->is_input ? "input" : "call", call->message->name)
                .at(field->span, fmt::format("`{}` is not stored after every turn", field->name))
                .note("a caller who finds arguments that cause a panic, such as an overflow, can "
                      "crash the grain at will")
                .suggest("remove `@persist`, make the field `Session.Replicated`, or mark it "
                         "`@transient` if it may be lost"));
    }

    void check_input(ExposedCase const& input)
    {
        if (Arm const* const atomic = atomic_arm_of(grain_, *input.message)) {
            diagnostics_.add(diagnostic(Code::S8001, input.span,
                                        "the input `{}` cannot begin a transaction",
                                        input.message->name)
                                 .at(*atomic->atomic, "its arm is `@atomic`")
                                 .suggest("list it under `calls`, because inputs may be dropped"));
        }
    }

    void check_view(ExposedCase const& view)
    {
        std::string_view const name = view.message->name;
        std::vector<Arm const*> const arms = arms_reached_by(grain_, *view.message);
        if (arms.empty()) {
            diagnostics_.add(
                diagnostic(Code::S8003, view.span, "the live view `{}` has no arm", name)
                    .suggest(fmt::format("add {} to the `receive`", example_arm(*view.message))));
        }
        for (Arm const* const arm : arms) {
            if (!checked_.insert(arm).second) {
                continue;
            }
            if (auto const found = find_in_view(*arm, *view.message)) {
                diagnostics_.add(
                    diagnostic(Code::S8003, found->span, "the live view `{}` {}", name,
                               found->action)
                        .at(view.span, "exposed as a live view here")
                        .note("the arm of a live view runs again whenever the grain changes, and "
                              "must only reply")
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
            has_outcome = has_outcome || is_send_through(node, reply) || lets_others_run(node) ||
                          reached.effects.has({EffectKind::panics});
            if (is_send_through(node, reply)) {
                return std::optional<Violation>();
            }
            auto problem = find_change(reached);
            if (problem && reached.effects.has({EffectKind::sends})) {
                problem->help =
                    fmt::format("keep what the live view needs in this grain, and reply in "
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
    Diagnostics& diagnostics_;
    std::set<Arm const*> checked_;
};

// -- Calls that only read

bool is_query(Expr const& node)
{
    if (node.kind == ExprKind::call && !as<Call>(node).function->module) {
        std::string_view const name = as<Call>(node).function->cpp_name;
        return name == "janus::grain_keys<>" || name == "janus::grain_key_tuples<>";
    }
    return as_intrinsic(node, Intrinsic::query) || as_intrinsic(node, Intrinsic::count);
}

/// Returns whether the arm can do nothing but reply, so that running it twice does no harm.
bool only_replies(Program const& program, Actor const& grain, Arm const& arm)
{
    using enum EffectKind;
    std::vector<Expr*> code{arm.guard, arm.body, grain.after_timeout};
    std::erase(code, nullptr);
    Accesses all;
    for (Expr* const part : code) {
        all.add(accesses_of(*part));
    }
    auto const outlasts_arm = [](Access const& access) {
        Local const* const local = access.path.local;
        return access.kind == Access::Kind::write &&
               (!local || local->kind == LocalKind::state || local->self || local->reference);
    };
    auto const has_effect = [&](ReachedNode reached) {
        Expr const& node = *reached.node;
        bool const is_harmless = reached.effects.is_within({clock, panics, names_grain, reads_table,
                                                            dispatches, runs_defaults}) ||
                                 is_send_through(node, reply_of(arm)) || is_query(node) ||
                                 reads_settings(node) || reads_viewers(node);
        return !is_harmless || find_stored_code(grain, node);
    };
    return !arm.atomic &&
           std::ranges::none_of(with_indirect_calls(program, all).places, outlasts_arm) &&
           !find_reached({program, Reach::possible_calls, &grain}, code, has_effect);
}

} // namespace

void find_reading_calls(Program& program)
{
    for (Actor& grain : program.actors) {
        for (ExposedCase& one : grain.exposed) {
            std::vector<Arm const*> const arms = arms_reached_by(grain, *one.message);
            // The runtime handles the messages of a workflow's own protocol.
            one.only_reads = !one.is_view && !one.is_input && !arms.empty() &&
                             !(grain.workflow && one.protocol == grain.workflow->protocol) &&
                             std::ranges::all_of(arms, [&](Arm const* arm) {
                                 return only_replies(program, grain, *arm);
                             });
        }
    }
}

void check_read_only_code(Program& program, Diagnostics& diagnostics)
{
    for (Actor const& grain : program.actors) {
        if (!grain.exposed.empty()) {
            ReadOnlyChecker{program, grain, diagnostics}.check();
        }
    }
}

} // namespace janus::semantics
