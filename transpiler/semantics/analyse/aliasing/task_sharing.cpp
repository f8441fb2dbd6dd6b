// Checks the variables and values that tasks and actors share with each other.
//
// A task and its spawner that share a `var` never run in parallel, but the order of their changes
// is unspecified. Not thread-safe for one program.

#include "semantics/analyse/aliasing/passes.hpp"

#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

/// Returns the first use of a captured local in a closure, or else the whole closure.
Span first_mention(Closure const& closure, Local const* local)
{
    Span first;
    for_each_expression(*closure.function->body, [&](Expr const& node) {
        if (first.empty() && node.kind == ExprKind::local && as<LocalRef>(node).local == local) {
            first = node.span;
        }
    });
    return first.empty() ? closure.span : first;
}

/// Collects the module-level variables that code changes, directly or through calls.
class GlobalWrites final : public Visitor {
public:
    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::call) {
            auto const& call = as<Call>(*slot);
            if (call.function->mutates_self && !call.arguments.empty()) {
                changes(*call.arguments[0], slot->span);
            }
            if (call.function->body && seen_.insert(call.function).second) {
                visit(call.function->body);
            }
        }
        for_each_child(*slot, *this);
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::assign) {
            changes(*as<Assign>(*slot).target, slot->span);
        }
        for_each_child(*slot, *this);
    }

    std::map<Global const*, Span> found;

private:
    void changes(Expr const& place, Span span)
    {
        Expr const& root = changed_root(place);
        if (root.kind == ExprKind::global) {
            found.emplace(as<GlobalRef>(root).global, span);
        }
    }

    std::set<Function const*> seen_;
};

/// Checks what each message carries and what each task captures.
class SharingCheck : public Visitor {
public:
    SharingCheck(Program& program, Diagnostics& diagnostics)
        : program_(program), diagnostics_(diagnostics)
    {}

    std::vector<Expr*> tasks;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::spawn_task) {
            Expr* const task = tasks.emplace_back(as<SpawnTask>(*slot).closure);
            if (task->kind == ExprKind::closure) {
                check_task(as<Closure>(*task));
            }
        } else if (slot->kind == ExprKind::intrinsic) {
            check_message(as<IntrinsicCall>(*slot));
        } else if (slot->kind == ExprKind::call) {
            auto& call = as<Call>(*slot);
            refuse_part_of_option(call);
            check_function_for_node(call);
            if (is_runtime_method(*call.function, "Reply", "send")) {
                SentFunctions{*this}.visit(call.arguments[1]);
            }
        }
        for_each_child(*slot, *this);
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::let) {
            auto const& let = as<Let>(*slot);
            if (let.local && let.value && let.value->kind == ExprKind::closure) {
                closures_[let.local] = &as<Closure>(*let.value);
            }
        }
        for_each_child(*slot, *this);
    }
    using Visitor::visit;

private:
    /// Reports a call that borrows both an option and its content, because the callee could set the
    /// option to null and so destroy the content.
    void refuse_part_of_option(Call const& call)
    {
        auto const is_borrowed = [&call](std::size_t at) {
            return borrows(*call.function, at) || (at == 0 && call.function->mutates_self);
        };
        for (std::size_t part = 0; part < call.arguments.size(); ++part) {
            if (!is_borrowed(part) || !is_inside_option(*call.arguments[part])) {
                continue;
            }
            Local const* const local = changed_local(*call.arguments[part]);
            for (std::size_t whole = 0; whole < call.arguments.size(); ++whole) {
                if (local && is_borrowed(whole) && local == changed_local(*call.arguments[whole]) &&
                    !is_inside_option(*call.arguments[whole])) {
                    diagnostics_.add(
                        diagnostic(Code::P0014, call.arguments[part]->span,
                                   "this reference becomes invalid if `{}` sets `{}` to null",
                                   call.function->name, local->name)
                            .at(call.arguments[whole]->span, "the whole option is borrowed here"));
                }
            }
        }
    }

    /// Checks a function that `sim.on` or `stand_in` may run on another node. Its captures are
    /// copied as they are, so they must not refer to anything on the caller's node.
    void check_function_for_node(Call& call)
    {
        bool const is_stand_in = call.function->role == LibraryRole::installs_stand_in;
        if (call.function->role != LibraryRole::runs_on_node && !is_stand_in) {
            return;
        }
        Expr const* const action = without_conversions(call.arguments[1]);
        if (action->kind == ExprKind::closure) {
            refuse_shared(as<Closure>(*action), action->span);
            refuse_local_references(as<Closure>(*action));
        } else if (action->kind != ExprKind::function_reference ||
                   (is_stand_in && as<FunctionRef>(*action).function->actor)) {
            diagnostics_.add(
                diagnostic(Code::S3002, action->span,
                           "`{}` cannot tell what this function value refers to",
                           is_stand_in ? "stand_in" : "sim.on")
                    .suggest("write the closure in the call, or pass the name of a function"));
        }
    }

    void refuse_local_references(Closure const& closure)
    {
        auto const rule = [](ValuePart part) -> PartVerdict {
            bool const is_local = part.type->kind == TypeKind::function ||
                                  part.type->kind == TypeKind::dyn || is_handle(part.type);
            return is_local ? PartVerdict{RejectPart{}} : InspectPart{};
        };
        for (Local const* local : closure.captures) {
            if (find_rejected_part(program_.types, local->type, rule)) {
                diagnostics_.add(
                    diagnostic(Code::S3002, closure.span,
                               "this function runs on another node, where `{}` is not valid",
                               local->name)
                        .note("references to actors, functions and handles belong to one node")
                        .suggest("name the grain inside the function, or return an actor from the "
                                 "function and send it the reference in a message")
                        .at(local->span, fmt::format("`{}` declared here", local->name)));
            }
        }
    }

    /// Checks the closures in a message, because their captures travel to another thread with them.
    void check_message(IntrinsicCall& call)
    {
        switch (call.intrinsic) {
        case Intrinsic::send:
        case Intrinsic::try_send:
        case Intrinsic::send_after:
        case Intrinsic::ask:
        case Intrinsic::spawn_actor:
            for (Expr*& argument : call.arguments) {
                if (argument) {
                    SentFunctions{*this}.visit(argument);
                }
            }
            return;
        default:
            return;
        }
    }

    /// Checks the closures that are part of a value.
    class SentFunctions final : public Visitor {
    public:
        explicit SentFunctions(SharingCheck& check) : check_(check) {}

        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            if (slot->kind == ExprKind::closure) {
                return check_.refuse_shared(as<Closure>(*slot), slot->span);
            }
            if (slot->kind == ExprKind::local) {
                auto const known = check_.closures_.find(as<LocalRef>(*slot).local);
                if (known != check_.closures_.end()) {
                    check_.refuse_shared(*known->second, slot->span);
                }
            }
            if (slot->kind != ExprKind::call && slot->kind != ExprKind::call_value) {
                for_each_child(*slot, *this);
            }
        }

    private:
        SharingCheck& check_;
    };

    void refuse_shared(Closure const& closure, Span span)
    {
        if (uses_actor(closure)) {
            diagnostics_.add(
                diagnostic(Code::S3002, span, "this function uses the state of its actor")
                    .note("an actor does not share its variables with other actors")
                    .suggest("copy the state into a `let`, and use the copy in the function"));
        }
        for (Local const* local : closure.captures) {
            if (!local->shared_cell && shares_storage(program_, local->type)) {
                diagnostics_.add(
                    diagnostic(Code::S3002, span, "this function uses `{}`, which is not sendable",
                               local->name)
                        .note("a slice, an iterator, a `&dyn` or a C++ object would be shared with "
                              "the sender")
                        .suggest("capture a list or a plain value instead")
                        .at(local->span, fmt::format("`{}` declared here", local->name)));
            }
            if (!local->shared_cell || local->name.empty()) {
                continue;
            }
            diagnostics_.add(diagnostic(Code::S3002, span,
                                        "this function would share `var` `{}` with another actor",
                                        local->name)
                                 .note("an actor does not share its variables with other actors")
                                 .suggest("capture a copy: declare it with `let` instead of `var`")
                                 .at(local->span, fmt::format("`{}` declared here", local->name)));
        }
    }

    /// Reports a task that waits for a captured `Reply`, because a reply wakes only its creator.
    void refuse_captured_replies(Closure const& task)
    {
        for_each_expression(*task.function->body, [&](Expr const& node) {
            bool const waits = node.kind == ExprKind::call &&
                               is_runtime_method(*as<Call>(node).function, "Reply", "wait");
            Local const* const reply =
                waits ? changed_local(*as<Call>(node).arguments[0]) : nullptr;
            if (reply && std::ranges::count(task.captures, reply) != 0) {
                diagnostics_.add(
                    diagnostic(Code::S3002, node.span,
                               "only the task that created a `Reply` can wait for it")
                        .at(reply->span, "created here, outside the task")
                        .suggest(
                            "create the `Reply` in the task, or wait for it outside the task"));
            }
        });
    }

    void check_task(Closure const& closure)
    {
        refuse_captured_replies(closure);
        for (Local const* local : closure.captures) {
            if (!local->shared_cell || local->name.empty() || !warned_.insert(local).second) {
                continue;
            }
            diagnostics_.add(diagnostic(Code::W0009, first_mention(closure, local),
                                        "`var` `{}` is shared with a task", local->name)
                                 .at(local->span, fmt::format("`{}` declared here", local->name))
                                 .suggest("send the values through a channel, or return them "
                                          "from the task and `await` it"));
        }
    }

    Program& program_;
    Diagnostics& diagnostics_;
    std::set<Local const*> warned_;
    std::map<Local const*, Closure const*> closures_; // the closure that each `let` holds
};

} // namespace

bool shares_storage(Program& program, TypeRef type)
{
    // A `&dyn` adds the types of its impls to the search, and a type parameter its arguments.
    std::vector<TypeRef> open{type};
    std::set<TypeRef> seen;
    auto const rule = [&](ValuePart part) -> PartVerdict {
        TypeRef const held = part.type;
        if (is_single_threaded(held) ||
            (held->kind == TypeKind::dyn && held->trait->changes_objects)) {
            return RejectPart{};
        }
        if (held->kind == TypeKind::function || is_library_type(held, {"ActorRef", "GrainRef"}) ||
            !seen.insert(held).second) {
            return AcceptPart{};
        }
        auto const [first, end] = program.type_arguments.equal_range(held);
        std::for_each(first, end, [&](auto const& use) { open.push_back(use.second); });
        if (held->kind != TypeKind::dyn) {
            return InspectPart{};
        }
        for (Impl const& impl : program.impls) {
            if (impl.trait == held->trait && impl.type) {
                open.push_back(impl.type);
            }
        }
        return AcceptPart{};
    };
    for (std::size_t at = 0; at < open.size(); ++at) {
        if (find_rejected_part(program.types, open[at], rule)) {
            return true;
        }
    }
    return false;
}

bool uses_actor(Closure const& closure)
{
    bool found = false;
    for_each_expression(*closure.function->body, [&](Expr const& node) {
        if (node.kind == ExprKind::local) {
            LocalKind const kind = as<LocalRef>(node).local->kind;
            found = found || kind == LocalKind::state || kind == LocalKind::actor_parameter;
        } else if (node.kind == ExprKind::call) {
            found = found || as<Call>(node).function->kind == FunctionKind::actor_method;
        }
    });
    return found;
}

std::vector<Expr*> warn_of_shared_variables(Program& program, Owner owner, Diagnostics& diagnostics)
{
    SharingCheck check{program, diagnostics};
    for_each_root(owner, check);
    return std::move(check.tasks);
}

void warn_of_shared_globals(Program& program, std::vector<Expr*> const& tasks,
                            Diagnostics& diagnostics)
{
    if (std::ranges::none_of(program.globals,
                             [](Global const& one) { return one.mutable_ || one.deferred; })) {
        return;
    }
    GlobalWrites writes;
    for (Actor& actor : program.actors) {
        for_each_root(actor, writes);
    }
    for (Expr* task : tasks) {
        writes.visit(task);
    }
    for (auto const& [global, place] : writes.found) {
        diagnostics.add(
            diagnostic(
                Code::W0009, place,
                "`var` `{}` is global, so the actors and tasks that use it cannot run in parallel",
                global->name)
                .at(global->span, fmt::format("`{}` declared here", global->name))
                .suggest("keep the value in an actor, and `ask` that actor for it"));
    }
}

} // namespace janus::semantics
