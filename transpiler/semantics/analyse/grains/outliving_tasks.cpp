// Keeps the stored and session fields of a grain from the tasks that may outlive their handler, so
// that these fields change only in a turn. Not thread-safe for one program.

#include "semantics/analyse/grains/passes.hpp"

#include "semantics/analyse/aliasing/passes.hpp"
#include "semantics/analyse/aliasing/views.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/text/schema.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- awaited tasks
// Proves that the code which starts a task also awaits it. Pure; any thread.

namespace {

/// Returns the operand of an `await`, or null for any other node.
Expr const* operand_of_await(Expr const& node)
{
    IntrinsicCall const* const call = as_intrinsic(node, Intrinsic::await_task);
    return call ? call->arguments[0] : nullptr;
}

/// Walks code in the order of evaluation, up to a certain `await` of a task or a possible exit.
class CertainAwaitSearch final : public Visitor {
public:
    explicit CertainAwaitSearch(Local const& task) : task_(task) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        bool const is_certain = next_ != Certain::none;
        if (next_ == Certain::first) {
            next_ = Certain::none; // The later siblings are branches.
        }
        if (slot->kind == ExprKind::closure) {
            return;
        }
        Certain const outer =
            std::exchange(next_, is_certain ? certain_children(*slot) : Certain::none);
        for_each_child(*slot, *this);
        next_ = outer;
        Expr const* const awaited = operand_of_await(*slot);
        is_found |= is_certain && !may_have_left_ && awaited && awaited->kind == ExprKind::local &&
                    as<LocalRef>(*awaited).local == &task_;
        may_have_left_ |= may_leave(*slot);
    }
    void visit(Stmt*& slot) override
    {
        Certain const outer = next_;
        if (slot->kind == StmtKind::for_ || slot->kind == StmtKind::while_) {
            own_loops_.insert(slot);
            next_ = outer == Certain::all && slot->kind == StmtKind::for_ ? Certain::first
                                                                          : Certain::none;
        } else if (slot->kind == StmtKind::defer) {
            next_ = Certain::none;
        }
        for_each_child(*slot, *this);
        next_ = outer;
    }

    bool is_found = false;

private:
    /// Describes which of the remaining children of a node are evaluated on every path.
    enum class Certain : std::uint8_t { none, first, all };

    static Certain certain_children(Expr const& node)
    {
        using enum ExprKind;
        constexpr ExprKind branching[]{if_, match, catch_, coalesce, option_chain, and_, or_};
        if (node.kind == ExprKind::select || node.kind == nursery || node.kind == repeat) {
            return Certain::none;
        }
        if (node.kind == intrinsic) {
            Intrinsic const which = as<IntrinsicCall>(node).intrinsic;
            return which == Intrinsic::log       ? Certain::none
                   : which == Intrinsic::assert_ ? Certain::first
                                                 : Certain::all;
        }
        return std::ranges::count(branching, node.kind) != 0 ? Certain::first : Certain::all;
    }

    bool may_leave(Expr const& node) const
    {
        switch (node.kind) {
        case ExprKind::break_:
        case ExprKind::continue_:
            return !own_loops_.contains(as<Jump>(node).loop);
        case ExprKind::nursery:
            return as<NurseryBlock>(node).propagates_as != nullptr;
        default:
            return node.kind == ExprKind::return_ || node.kind == ExprKind::propagate;
        }
    }

    Local const& task_;
    std::set<Stmt const*> own_loops_;
    Certain next_ = Certain::all;
    bool may_have_left_ = false;
};

/// Returns the tasks that this node awaits on every path, unless it is cancelled or throws. They
/// are the operand of an `await`, or the values of `let`s directly in a block.
std::vector<Expr const*> tasks_awaited_by(Expr& node)
{
    if (Expr const* const operand = operand_of_await(node)) {
        return {operand};
    }
    if (node.kind != ExprKind::block) {
        return {};
    }
    std::vector<Expr const*> tasks;
    auto& block = as<Block>(node);
    for (std::size_t at = 0; at < block.statements.size(); ++at) {
        Stmt const& statement = *block.statements[at];
        Let const* const let = statement.kind == StmtKind::let ? &as<Let>(statement) : nullptr;
        if (!let || !let->local || let->local->mutable_ || !let->value ||
            let->value->kind != ExprKind::spawn_task) {
            continue;
        }
        CertainAwaitSearch search(*let->local);
        for (Stmt*& later : block.statements.subspan(at + 1)) {
            search.visit(later);
        }
        if (block.value) {
            search.visit(block.value);
        }
        if (search.is_found) {
            tasks.push_back(let->value);
        }
    }
    return tasks;
}

// -- outliving tasks
// Only a grain's own code can name its fields. A task thus reaches one either by naming it,
// perhaps in a function of the grain, or through a value that refers to it: a function, a view or
// a `&dyn`. Such a value is harmless if it provably ends with the code that makes it, or if no
// outliving task of the grain can get hold of any such value. An importer repeats the check with
// its own impls and function values in view.

/// Lists nodes once each, including those inside closures.
class ListedNodes final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (seen_.insert(slot).second) {
            all.push_back(slot);
            for_each_child(*slot, *this);
        }
    }
    void add(Expr const* code)
    {
        if (auto* root = const_cast<Expr*>(code)) {
            visit(root);
        }
    }
    bool contains(Expr const* node) const { return seen_.contains(node); }

    std::vector<Expr*> all;

private:
    std::set<Expr const*> seen_;
};

std::vector<Expr*> bodies_of_grain(Actor& grain)
{
    struct Roots final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override { found.push_back(slot); }
        std::vector<Expr*> found;
    } roots;
    for_each_root(grain, roots);
    for (Function* const function : grain.functions) {
        roots.visit_function(*function);
    }
    return std::move(roots.found);
}

/// Returns the function that the node starts in the background, or null if there is none.
Expr const* background_code_of(Expr const& node)
{
    LibraryRole const role =
        node.kind == ExprKind::call ? as<Call>(node).function->role : LibraryRole::none;
    if (role == LibraryRole::calls_in_background || role == LibraryRole::runs_on_node) {
        return without_conversions(as<Call>(node).arguments[1]);
    }
    return node.kind == ExprKind::spawn_task ? as<SpawnTask>(node).closure : nullptr;
}

bool may_refer_to_field(TypeRef type)
{
    if (!type || is_library_type(type, {"ActorRef", "GrainRef"})) {
        return false; // A reference holds none of the messages that it accepts.
    }
    return any_part(type, [](TypeRef part) {
        return part->kind == TypeKind::function || part->kind == TypeKind::dyn ||
               part->kind == TypeKind::slice || part->kind == TypeKind::parameter ||
               is_library_type(part, {"Iter", "HttpResponse"});
    });
}

/// Any `Error` may hold a value of such an error type, without showing that in its own type.
bool is_error_that_may_refer(Variants const& type)
{
    return type.kind == VariantsKind::error && std::ranges::any_of(type.cases, [](Case const& one) {
               return std::ranges::any_of(
                   one.fields, [](Field const& field) { return may_refer_to_field(field.type); });
           });
}

/// Foreign code may call any function that it has ever been given.
bool calls_foreign_code(Expr const& node)
{
    Function const* const named = called_or_named_function(node);
    return named && is_native(*named) && named->declared_effects.has({EffectKind::unknown});
}

/// Returns whether the node may yield a value that other code has stored or sent.
bool is_shared_source(Expr const& node)
{
    if (node.kind == ExprKind::local) {
        LocalKind const kind = as<LocalRef>(node).local->kind;
        return kind == LocalKind::state || kind == LocalKind::actor_parameter;
    }
    return node.kind == ExprKind::global || node.kind == ExprKind::intrinsic;
}

/// A nursery that is only passed down as an argument ends within the turn, or within another task.
bool may_keep_nursery(Expr const* node)
{
    auto const is_nursery = [](TypeRef part) { return is_library_type(part, {"Nursery"}); };
    bool const is_plain_variable = node->kind == ExprKind::local && !is_shared_source(*node) &&
                                   is_nursery(node->type) && !as<LocalRef>(*node).local->mutable_;
    return !is_plain_variable && !is_function_literal(*node) && any_part(node->type, is_nursery);
}

/// The variables of a workflow are members of the field `frame` once it has been translated.
enum class GuardedState : std::uint8_t { fields, workflow_variables };

/// Follows the code that such tasks may run, and reports its uses of the guarded fields.
class OutlivingTaskCheck {
public:
    OutlivingTaskCheck(Program& program, Actor& grain, GuardedState guarded,
                       Diagnostics& diagnostics)
        : program_(program), grain_(grain), guarded_(guarded), diagnostics_(diagnostics),
          bodies_(bodies_of_grain(grain))
    {}

    void run()
    {
        std::ranges::for_each(bodies_, [this](Expr* body) { collect_referrers(body); });
        follow_loans();
        std::erase_if(referrers_, [this](Referrer const& one) {
            ViewFlow const flow = trace_view(program_, *one.body, *one.value);
            return !flow.escapes_at && !flow.returned_at;
        });
        if (!has_task_with_use_ && referrers_.empty()) {
            return;
        }
        std::vector<Expr const*> receivers;
        for (Expr const* const task : find_outliving_tasks()) {
            Expr const& code = *background_code_of(*task);
            if (LocalRef const* const use = find_use(code)) {
                report(*task, *use, nullptr);
            } else if (!referrers_.empty() && may_get_referrer(code)) {
                receivers.push_back(task);
            }
        }
        // Each escaping value is reported with the task at which it escapes, or else with the first
        // task that may get hold of it.
        for (std::size_t at = 0; !receivers.empty() && at < referrers_.size(); ++at) {
            Referrer const& one = referrers_[at];
            auto const known = std::ranges::find(
                receivers, trace_view(program_, *one.body, *one.value).escapes_at.value_or(Span()),
                &Expr::span);
            report(known != receivers.end() ? **known : *receivers.front(), *one.use, one.value);
        }
    }

private:
    /// A function, a view or a `&dyn` that refers to a field.
    struct Referrer {
        Expr* body;
        Expr const* value;
        LocalRef const* use;
    };

    /// A function that borrows a field, or a part of one, in a parameter.
    struct Loan {
        Expr* body;
        Local const* parameter;
        LocalRef const* use;
    };

    /// Returns the stored or session field that the node names, or null.
    Field const* guarded_field(Expr const& node) const
    {
        Field const* const field =
            node.kind == ExprKind::local ? grain_.field_of(as<LocalRef>(node).local) : nullptr;
        if (!field || is_table(field->type)) { // `check_tables` keeps tables from all tasks.
            return nullptr;
        }
        bool const is_stored =
            field->mutable_ && !field->transient && grain_.options.persist != Persist::never;
        bool const is_guarded = guarded_ == GuardedState::fields
                                    ? is_stored || is_session_field(*field)
                                    : field->name == "frame";
        return is_guarded ? field : nullptr;
    }

    /// Returns a use of a guarded field in the code, or in a function of the grain that it names.
    LocalRef const* find_use(Expr const& code) const
    {
        ListedNodes nodes;
        nodes.add(&code);
        for (std::size_t at = 0; at < nodes.all.size(); ++at) {
            Expr const& node = *nodes.all[at];
            if (guarded_field(node)) {
                return &as<LocalRef>(node);
            }
            Function const* const named = called_or_named_function(node);
            if (named && (named->actor || named->kind == FunctionKind::closure)) {
                nodes.add(named->body);
            }
            if (node.kind == ExprKind::local) {
                nodes.add(as<LocalRef>(node).local->stands_for);
            }
        }
        return nullptr;
    }

    /// Adds the values in the body that refer to a guarded field to `referrers_`, and the calls
    /// that borrow such a field to `loans_`. Sets `has_task_with_use_` if a task names such a
    /// field.
    void collect_referrers(Expr* body)
    {
        ListedNodes nodes;
        nodes.add(body);
        std::set<Expr const*> consumed; // functions that no other code can get hold of
        for (Expr const* const node : nodes.all) {
            if (Expr const* const code = background_code_of(*node)) {
                consumed.insert(code);
                has_task_with_use_ = has_task_with_use_ || find_use(*code);
            } else if (node->kind == ExprKind::call) {
                auto const& call = as<Call>(*node);
                for (std::size_t at = 0; at < call.arguments.size(); ++at) {
                    if (is_borrowed(call, at) ||
                        call.function->declared_effects.has({EffectKind::watches})) {
                        consumed.insert(without_conversions(call.arguments[at]));
                    }
                }
            }
            auto const arguments = arguments_of(*node);
            for (std::size_t at = 0; !background_code_of(*node) && at < arguments.size(); ++at) {
                Expr const& root = changed_root(*arguments[at]);
                if (LocalRef const* const use =
                        root.kind == ExprKind::local ? find_use(root) : nullptr) {
                    note_loan(*node, at, *use);
                }
            }
            // S3011 already makes a view of a list end with the code that makes it.
            Expr const* const viewed = viewed_by(*node);
            bool const is_view = viewed && !(node->type->kind == TypeKind::slice &&
                                             viewed->type->kind == TypeKind::structure);
            if (is_view || (is_function_literal(*node) && !consumed.contains(node))) {
                if (LocalRef const* const use = find_use(is_view ? changed_root(*viewed) : *node)) {
                    referrers_.push_back({body, node, use});
                }
            }
        }
    }

    std::vector<Function const*> possible_callees(Expr const& call)
    {
        if (call.kind == ExprKind::call) {
            return bodies_behind(program_, *as<Call>(call).function);
        }
        Expr const& value = *as<CallValue>(call).callee;
        if (Function const* const named = named_function(value)) {
            return bodies_behind(program_, *named);
        }
        ListedNodes values;
        add_possible_callees(value, values);
        std::vector<Function const*> callees;
        for (Expr const* const node : values.all) {
            if (is_function_literal(*node)) {
                std::ranges::copy(bodies_behind(program_, *named_function(*node)),
                                  std::back_inserter(callees));
            }
        }
        return callees;
    }

    void note_loan(Expr const& call, std::size_t at, LocalRef const& use)
    {
        for (Function const* const callee : possible_callees(call)) {
            if (!callee->body || at >= callee->parameters.size()) {
                continue;
            }
            Local const* const parameter = callee->parameters[at];
            bool const is_lent = parameter->reference ||
                                 (parameter->self && callee->mutates_self) ||
                                 parameter->type->kind == TypeKind::slice;
            if (is_lent && std::ranges::count(loans_, parameter, &Loan::parameter) == 0) {
                loans_.push_back({callee->body, parameter, &use});
            }
        }
    }

    /// A task cannot capture a borrowed value (S6001, S3011), except as a `&dyn`.
    void follow_loans()
    {
        for (std::size_t next = 0; next < loans_.size(); ++next) {
            Loan const loan = loans_[next];
            auto const is_lent = [&](Expr const& value) {
                std::optional<Path> const path = path_of(changed_root(value));
                return path && path->local == loan.parameter;
            };
            ListedNodes nodes;
            nodes.add(loan.body);
            for (Expr const* const node : nodes.all) {
                if (viewed_by(*node) && node->type->kind == TypeKind::dyn && is_lent(*node)) {
                    referrers_.push_back({loan.body, node, loan.use});
                }
                auto const arguments = arguments_of(*node);
                for (std::size_t at = 0; at < arguments.size(); ++at) {
                    if (is_lent(*arguments[at])) {
                        note_loan(*node, at, *loan.use);
                    }
                }
            }
        }
    }

    /// Adds the nodes of all code that the roots may run.
    void reach(std::vector<Expr*> const& roots, ListedNodes& nodes)
    {
        std::ranges::for_each(roots, [&](Expr const* root) { nodes.add(root); });
        std::vector<Expr*> searched = roots;
        for (std::size_t at = 0; at < nodes.all.size();) {
            for (; at < nodes.all.size(); ++at) {
                Expr const& node = *nodes.all[at];
                if (node.kind == ExprKind::call_value) {
                    add_possible_callees(*as<CallValue>(node).callee, nodes);
                }
                for (Expr const* const argument : arguments_of(node)) {
                    if (node.kind == ExprKind::call && is_native(*as<Call>(node).function)) {
                        add_possible_callees(*without_conversions(argument), nodes);
                    }
                }
                if (Function const* const named = called_or_named_function(node)) {
                    for (Function const* const function : bodies_behind(program_, *named)) {
                        nodes.add(function->body);
                        searched.push_back(function->body);
                    }
                }
            }
            // This adds the code that no node names, such as a `to_string` or a field's default.
            find_reached({program_, Reach::possible_calls, &grain_, /*includes_unseen_code=*/false},
                         searched, [&](ReachedNode reached) {
                             nodes.add(reached.node);
                             return false;
                         });
        }
    }

    /// Leaves out the bodies of tasks, and the functions that only another actor can call.
    std::vector<Expr*> list_function_values() const
    {
        ListedNodes own;
        std::ranges::for_each(bodies_, [&](Expr const* body) { own.add(body); });
        ListedNodes whole;
        for_each_root(program_, whole);
        std::set<Expr const*> task_bodies;
        std::vector<Expr*> values;
        for (Expr* const node : whole.all) {
            task_bodies.insert(background_code_of(*node));
            if (!is_function_literal(*node) || task_bodies.contains(node)) {
                continue;
            }
            bool const needs_actor = node->kind == ExprKind::closure
                                         ? uses_actor(as<Closure>(*node))
                                         : as<FunctionRef>(*node).function->actor != nullptr;
            if (!needs_actor || own.contains(node)) {
                values.push_back(node);
            }
        }
        return values;
    }

    /// Adds all function values of the same type to `nodes`, because an unknown function may have
    /// come in a message.
    void add_possible_callees(Expr const& value, ListedNodes& nodes)
    {
        if (value.type->kind != TypeKind::function || named_function(value)) {
            return;
        }
        if (!function_values_) {
            function_values_ = list_function_values();
        }
        for (Expr const* const other : *function_values_) {
            if (std::ranges::equal(other->type->arguments, value.type->arguments, may_be_same)) {
                nodes.add(other);
            }
        }
    }

    std::vector<Expr const*> find_outliving_tasks()
    {
        ListedNodes nodes;
        reach(bodies_, nodes);
        // The grain continues after such code has been cut short, perhaps before an `await`.
        std::vector<Expr*> interruptible_roots;
        for (Arm const& arm : grain_.arms) {
            if (!arm.resumes.empty()) {
                interruptible_roots.push_back(arm.body);
            }
        }
        std::set<Local const*> nurseries;
        std::set<Expr const*> awaited;
        for (Expr* const node : nodes.all) {
            std::ranges::copy(tasks_awaited_by(*node), std::inserter(awaited, awaited.end()));
            if (node->kind == ExprKind::nursery) {
                nurseries.insert(as<NurseryBlock>(*node).nursery);
                interruptible_roots.push_back(as<NurseryBlock>(*node).body);
            }
        }
        ListedNodes interruptible;
        reach(interruptible_roots, interruptible);
        bool const keeps_nursery = std::ranges::any_of(nodes.all, may_keep_nursery);
        auto const ends_with_turn = [&](SpawnTask const& task) {
            bool const is_in_own_nursery = task.nursery && task.nursery->kind == ExprKind::local &&
                                           nurseries.contains(as<LocalRef>(*task.nursery).local);
            return is_in_own_nursery || (task.nursery && !keeps_nursery) ||
                   (awaited.contains(&task) && !interruptible.contains(&task));
        };
        std::vector<Expr const*> tasks;
        std::ranges::copy_if(nodes.all, std::back_inserter(tasks), [&](Expr const* node) {
            return node->kind == ExprKind::spawn_task ? !ends_with_turn(as<SpawnTask>(*node))
                                                      : background_code_of(*node) != nullptr;
        });
        return tasks;
    }

    bool may_get_referrer(Expr const& code)
    {
        if (!is_function_literal(code) ||
            std::ranges::any_of(program_.variants, is_error_that_may_refer) ||
            (code.kind == ExprKind::closure &&
             std::ranges::any_of(as<Closure>(code).captures, may_refer_to_field, &Local::type))) {
            return true;
        }
        ListedNodes nodes;
        reach({const_cast<Expr*>(&code)}, nodes);
        return std::ranges::any_of(nodes.all, [](Expr const* node) {
            return calls_foreign_code(*node) ||
                   (is_shared_source(*node) && may_refer_to_field(node->type));
        });
    }

    std::string_view name_in_source(LocalRef const& use) const
    {
        if (guarded_ == GuardedState::workflow_variables) {
            ListedNodes nodes;
            std::ranges::for_each(bodies_, [&](Expr const* body) { nodes.add(body); });
            for (Expr const* const node : nodes.all) {
                if (node->kind == ExprKind::field && as<FieldAccess>(*node).base == &use) {
                    return as<FieldAccess>(*node).field->name;
                }
            }
        }
        return use.local->name;
    }

    void report(Expr const& task, LocalRef const& use, Expr const* through)
    {
        Span const place = through ? through->span : task.span;
        if (std::ranges::count(reported_, place) != 0) {
            return;
        }
        reported_.push_back(place);
        bool const is_task = task.kind == ExprKind::spawn_task;
        std::string_view const what = is_task ? "task" : "callback";
        std::string_view const name = name_in_source(use);
        std::string const field = fmt::format(
            "the {} {} `{}`", is_session_field(*guarded_field(use)) ? "session" : "stored",
            guarded_ == GuardedState::fields ? "field" : "variable", name);
        Diagnostic problem{
            Code::S3004, place,
            through ? fmt::format(
                          "this value refers to {}, and may reach a {} that outlives its handler",
                          field, what)
                    : fmt::format("this {} uses {}, but may outlive its handler", what, field)};
        if (!place.contains(use.span)) {
            problem.at(use.span, fmt::format("`{}` is used here", name));
        }
        if (through) {
            problem.at(task.span, fmt::format("this {} may get hold of the value", what));
        }
        if (is_task) {
            problem.note(
                "only a task in a `nursery`, or one that is surely awaited, belongs to the turn");
        }
        diagnostics_.add(std::move(problem).suggest(fmt::format(
            "give the {} a copy, as in `let copy = {}`, and have it send its result to the "
            "grain: `self.send(.Done {{ … }})`",
            what, name)));
    }

    Program& program_;
    Actor& grain_;
    GuardedState const guarded_;
    Diagnostics& diagnostics_;
    std::vector<Expr*> const bodies_;
    std::vector<Referrer> referrers_;
    std::vector<Loan> loans_;
    bool has_task_with_use_ = false;
    std::optional<std::vector<Expr*>> function_values_; // of the whole program
    std::vector<Span> reported_; // the waiting variant of a function repeats its tasks
};

} // namespace

void check_outliving_tasks(Program& program, Diagnostics& diagnostics)
{
    for (Actor& actor : program.actors) {
        if (actor.grain) {
            OutlivingTaskCheck(program, actor, GuardedState::fields, diagnostics).run();
        }
    }
}

void check_tasks_of_workflows(Program& program, Diagnostics& diagnostics)
{
    for (Actor& actor : program.actors) {
        if (actor.grain && actor.workflow) {
            OutlivingTaskCheck(program, actor, GuardedState::workflow_variables, diagnostics).run();
        }
    }
}

} // namespace janus::semantics
