// Collects the accesses of expressions and statements, and summarises them for each function.

#include "semantics/analyse/effects/accesses.hpp"

#include "semantics/analyse/aliasing/views.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/environment/zero_values.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"

#include <utility>

namespace janus::semantics {

// -- expressions and statements

namespace {

using PathSteps = std::span<PathStep const>;

bool is_printing(Expr const& node)
{
    if (node.kind != ExprKind::intrinsic) {
        return node.kind == ExprKind::interpolation;
    }
    Intrinsic const which = as<IntrinsicCall>(node).intrinsic;
    return (which >= Intrinsic::print && which <= Intrinsic::log) || which == Intrinsic::to_text;
}

/// Returns the function that a call runs, if it is known and written in Janus.
Function const* known_callee(Expr const& call)
{
    Function const* const callee = call.kind == ExprKind::call
                                       ? as<Call>(call).function
                                       : named_function(*as<CallValue>(call).callee);
    return callee && is_native(*callee) ? nullptr : callee;
}

/// Records accesses, also under the other names that the same storage is known by.
class AccessRecorder {
public:
    void add(Path const& path, Access::Kind kind)
    {
        found.places.insert({path, kind});
        if (std::optional<Path> rest = path.after_view()) {
            found.places.insert({std::move(*rest), kind});
        }
        if (path.local && path.local->view_of && path.has(PathStep::Kind::view)) {
            add_through(*path.local->view_of, path.steps, kind);
        }
    }

    /// Adds an access to the part of an argument's value that `steps` lead to. If the steps enter a
    /// view that the argument itself makes, they continue from the viewed place. If they enter a
    /// view that is not a place, the path has no variable and stands for any value of its type.
    void add_through(Expr const& argument, PathSteps steps, Access::Kind kind)
    {
        bool const enters_view = !steps.empty() && steps.front().kind == PathStep::Kind::view;
        Expr const* const viewed = enters_view ? viewed_by(argument) : nullptr;
        if (viewed &&
            (viewed->type->kind == TypeKind::slice || viewed->type->kind == TypeKind::dyn)) {
            return add_through(*viewed, steps, kind);
        }
        std::optional<Path> path = path_of(viewed ? *viewed : argument);
        if (!path && enters_view && !viewed) {
            path = Path{nullptr, nullptr, argument.type, {}};
        }
        if (!path) {
            return;
        }
        if (viewed && argument.type->kind == TypeKind::slice) {
            bool const is_array = viewed->type->kind == TypeKind::array;
            path->steps.push_back(
                {is_array ? PathStep::Kind::fixed : PathStep::Kind::shared, steps.front().type});
        }
        path->steps.insert(path->steps.end(), steps.begin() + (viewed ? 1 : 0), steps.end());
        add(*path, kind);
    }

    void add_assignment(Assign const& assignment)
    {
        Expr const* target = assignment.target;
        // `map[key] = value` may add an entry, which moves the others.
        if (!assignment.compound && target->kind == ExprKind::index &&
            as<Index>(*target).base->type->arguments.size() == 2) {
            target = as<Index>(*target).base;
        }
        add_through(*target, {}, Access::Kind::write);
    }

    void add_operation(Expr const& operation, Expr const* except)
    {
        found.add_flags(effects_of_node(operation));
        if (operation.kind == ExprKind::call || operation.kind == ExprKind::call_value) {
            add_call(operation);
            for (Expr const* argument : arguments_of(operation)) {
                if (argument != except) {
                    add_argument(operation, *argument);
                }
            }
        }
    }

    /// Adds what a call does through one of its arguments.
    void add_argument(Expr const& call, Expr const& argument)
    {
        Function const* const callee = known_callee(call);
        auto const arguments = arguments_of(call);
        auto const at =
            static_cast<std::size_t>(std::ranges::find(arguments, &argument) - arguments.begin());
        if (callee && at < callee->parameters.size()) {
            Local const* const parameter = callee->parameters[at];
            for (auto const& [path, kind] : callee->accesses.places) {
                if (path.local != parameter) {
                    continue;
                }
                std::vector<PathStep> steps = path.steps;
                if (parameter->self && argument.type->kind == TypeKind::dyn) {
                    steps.insert(steps.begin(), {PathStep::Kind::view, path.type});
                }
                add_through(argument, steps, kind);
            }
        } else if (at == 0 && call.kind == ExprKind::call &&
                   as<Call>(call).function->mutates_self &&
                   argument.type->kind == TypeKind::slice) {
            PathStep const element{PathStep::Kind::view, argument.type->arguments[0]};
            add_through(argument, {&element, 1}, Access::Kind::write);
        } else if (call.kind == ExprKind::call_value &&
                   std::ranges::count(as<CallValue>(call).written_through, at) != 0) {
            bool const is_slice = argument.type->kind == TypeKind::slice;
            PathStep const part{PathStep::Kind::view,
                                is_slice ? argument.type->arguments[0] : argument.type};
            add_through(argument, {&part, 1}, Access::Kind::write);
        }
        if (std::ranges::count(changed_arguments(call), &argument) == 0) {
            return;
        }
        // Looking an element up for writing may move it, even if the callee then leaves it alone.
        if (auto const path = path_of(argument);
            path && (!callee || path->has(PathStep::Kind::shared))) {
            add(*path, Access::Kind::write);
        }
    }

    Accesses found;

private:
    /// Adds what a call does apart from the accesses through its arguments.
    void add_call(Expr const& call)
    {
        Function const* const callee = known_callee(call);
        if (!callee && call.kind == ExprKind::call) {
            for (std::size_t at = 0; at < arguments_of(call).size(); ++at) {
                if (takes_callback(*as<Call>(call).function, at)) {
                    add_callback(*arguments_of(call)[at]);
                }
            }
            return;
        }
        if (callee) {
            found.add(accesses_beyond_parameters(*callee));
        }
        // `Program::of_function_values` covers these callbacks too, but diagnostics ignore that
        // guess.
        for (Expr const* argument : arguments_of(call)) {
            if ((!callee || callee->accesses.calls_values) && named_function(*argument)) {
                add_callback(*argument);
            }
        }
    }

    void add_callback(Expr const& function)
    {
        if (Function const* const known = named_function(function)) {
            found.add(accesses_beyond_parameters(*known));
        }
    }
};

/// Walks code, and passes each of its accesses to `recorder`.
class AccessCollector final : public Visitor {
public:
    using Visitor::visit;

    void visit(Expr*& slot) override { read(*slot, operands_); }

    void visit(Stmt*& slot) override
    {
        recorder.found.add_flags(effects_of_node(*slot));
        if (slot->kind == StmtKind::assign) {
            auto& assignment = as<Assign>(*slot);
            read(*assignment.target, Access::Kind::count);
            read(*assignment.value, Access::Kind::copy);
            return recorder.add_assignment(assignment);
        }
        if (slot->kind == StmtKind::let) {
            auto const& let = as<Let>(*slot);
            if (!let.value && let.local) {
                for (Expr* value : defaults_in_zero(let.local->type)) {
                    read(*value, Access::Kind::copy);
                }
            }
        }
        for_each_child(*slot, *this);
    }

    void visit(Pattern*& slot) override
    {
        recorder.found.add_flags(effects_of_node(*slot));
        for_each_child(*slot, *this);
    }
    void bind(Local& local) override { bound.insert(&local); }

    AccessRecorder recorder;
    std::unordered_set<Local const*> bound;

private:
    void read(Expr& value, Access::Kind kind)
    {
        if (std::optional<Path> const path = path_of(value)) {
            visit_indices(value);
            return recorder.add(*path, kind);
        }
        Access::Kind const outer =
            std::exchange(operands_, is_printing(value) ? Access::Kind::look : Access::Kind::copy);
        if (value.kind == ExprKind::closure) {
            visit_closure(as<Closure>(value));
        } else if (value.kind == ExprKind::call) {
            visit_call(as<Call>(value));
        } else {
            for_each_child(value, *this);
        }
        operands_ = outer;
        recorder.add_operation(value, nullptr);
    }

    void visit_indices(Expr const& place)
    {
        Expr const* part = &place;
        for (; Expr const* const whole = whole_of(*part); part = whole) {
            if (part->kind != ExprKind::index) {
                continue;
            }
            read(*as<Index>(*part).index, Access::Kind::copy);
            recorder.add_operation(*part, nullptr);
        }
        if (part->kind != ExprKind::local && part->kind != ExprKind::global) {
            read(const_cast<Expr&>(*part), Access::Kind::copy);
        }
    }

    void visit_call(Call& call)
    {
        Function const& callee = *call.function;
        std::vector<Expr*> const changed = changed_arguments(call);
        for (std::size_t at = 0; at < call.arguments.size(); ++at) {
            Expr& argument = *call.arguments[at];
            bool const is_receiver = at == 0 && callee.owner && !callee.is_static;
            std::optional<Path> path = path_of(argument);
            if (path && std::ranges::count(changed, &argument) != 0) {
                read(argument, Access::Kind::count);
            } else if (path && is_receiver && callee.kind == FunctionKind::builtin &&
                       !takes_callbacks(callee) && !holds_callbacks(call.type) &&
                       !may_contain(call.type, argument.type)) {
                // The result holds copies of elements at most.
                bool const counts = reads_only_length(callee);
                read(argument, counts ? Access::Kind::count : Access::Kind::look);
                if (!counts && !argument.type->arguments.empty()) {
                    path->steps.push_back(
                        {PathStep::Kind::shared, argument.type->arguments.back()});
                    recorder.add(*path, Access::Kind::copy);
                }
            } else {
                read(argument, Access::Kind::copy);
            }
        }
    }

    /// Making a closure may copy the `self` that it uses. Its body runs later, but what it does to
    /// a `&mut` parameter happens before the function that makes it returns.
    void visit_closure(Closure const& closure)
    {
        Accesses const later = accesses_beyond_parameters(*closure.function);
        for (Access const& access : later.places) {
            Local* const local = access.path.local;
            if (local && local->self) {
                recorder.add({local, nullptr, local->type, {}},
                             closure.self_capture == SelfCapture::mutable_reference
                                 ? Access::Kind::count
                                 : Access::Kind::copy);
            } else if (local && local->reference) {
                recorder.add(access.path, access.kind);
            }
        }
    }

    Access::Kind operands_ = Access::Kind::copy; // what the current node does with its operands
};

/// Cuts the path short, so that a recursive function has a small, finite set of accesses. An access
/// to the shorter path covers the original one.
Path shortened(Path path)
{
    constexpr std::size_t max_steps = 4;
    std::size_t length = 0;
    auto const repeats = [&](PathStep const& step) {
        return step.field && std::count(std::as_const(path.steps).data(), &step, step) != 0;
    };
    while (length < std::min(path.steps.size(), max_steps) && !repeats(path.steps[length])) {
        ++length;
    }
    bool const loses_view = path.has(PathStep::Kind::view, length);
    path.steps.resize(length);
    // The path must still show that it leaves the variable's own storage.
    if (loses_view && !path.has(PathStep::Kind::view)) {
        path.steps.push_back({PathStep::Kind::view, path.type_after(length)});
    }
    return path;
}

} // namespace

Accesses accesses_of(Expr& code)
{
    AccessCollector collector;
    Expr* root = &code;
    collector.visit(root);
    return std::move(collector.recorder.found);
}

Accesses accesses_of(Stmt& code)
{
    AccessCollector collector;
    Stmt* root = &code;
    collector.visit(root);
    return std::move(collector.recorder.found);
}

Accesses accesses_during(Expr const& operation, Expr const* except)
{
    AccessRecorder recorder;
    recorder.add_operation(operation, except);
    return std::move(recorder.found);
}

Accesses accesses_through(Expr const& call, Expr const& argument)
{
    AccessRecorder recorder;
    recorder.add_argument(call, argument);
    return std::move(recorder.found);
}

Accesses accesses_during(Assign const& assignment)
{
    AccessRecorder recorder;
    recorder.add_assignment(assignment);
    return std::move(recorder.found);
}

/// Returns the accesses of a function's body that its callers can notice. Those through its
/// parameters have the parameter as their variable.
static Accesses accesses_of_body(Function const& function)
{
    AccessCollector collector;
    Expr* body = function.body;
    collector.visit(body);
    Accesses noticed;
    noticed.add_flags(collector.recorder.found);
    noticed.waits = noticed.waits || (function.suspends && !function.only_reads);
    for (Access const& access : collector.recorder.found.places) {
        Local const* const local = access.path.local;
        bool const is_own_copy = local && !local->reference && !local->self &&
                                 !access.path.has(PathStep::Kind::view) &&
                                 std::ranges::count(function.parameters, local) != 0;
        if (!is_own_copy && !collector.bound.contains(local)) {
            noticed.places.insert({shortened(access.path), access.kind});
        }
    }
    return noticed;
}

Accesses accesses_beyond_parameters(Function const& function)
{
    Accesses beyond = function.accesses;
    beyond.add_flags(effects_of_entering(function));
    std::erase_if(beyond.places, [&](Access const& access) {
        return std::ranges::count(function.parameters, access.path.local) != 0;
    });
    return beyond;
}

Accesses with_indirect_calls(Program const& program, Accesses code)
{
    if (code.calls_impls) {
        code.add(program.of_impls);
    }
    if (may_run_unseen_code(program, code)) {
        code.effects.add({EffectKind::unknown});
    }
    if (code.calls_values || code.effects.may_have({EffectKind::starts_task})) {
        code.add(program.of_function_values);
    }
    return code;
}

bool writes_anything(Accesses const& code)
{
    return std::ranges::count(code.places, Access::Kind::write, &Access::kind) != 0;
}

bool writes_through(Function const& function, std::size_t parameter)
{
    return parameter < function.parameters.size() &&
           std::ranges::any_of(
               function.accesses.places,
               [&](Access const& access) {
                   return access.kind == Access::Kind::write &&
                          access.path.local == function.parameters[parameter];
               });
}

std::vector<Local*> written_locals(Accesses const& accesses)
{
    std::vector<Local*> locals;
    for (auto const& [path, kind] : accesses.places) {
        if (kind == Access::Kind::write && path.local && !path.has(PathStep::Kind::view)) {
            locals.push_back(path.local);
        }
    }
    return locals;
}

// -- functions

namespace {

/// Finds which functions each function depends on, and the variables that get aliases.
class DependencyFinder final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        Function const* const named = called_or_named_function(*slot);
        if (named && current_) {
            dependents[named].push_back(current_);
        }
        if (is_function_literal(*slot)) {
            values.emplace_back(slot->type, named);
        }
        if (slot->kind == ExprKind::call_value) {
            value_calls.push_back(&as<CallValue>(*slot));
        }
        if (Expr const* const viewed = viewed_by(*slot)) {
            views.push_back({slot->type, viewed});
        }
        for_each_child(*slot, *this);
    }
    void visit(Stmt*& slot) override
    {
        auto const* const let = slot->kind == StmtKind::let ? &as<Let>(*slot) : nullptr;
        if (let && let->local && let->value && let->local->reference) {
            views.push_back({let->local->type, let->value, /*is_reference=*/true});
        } else if (let && let->local && !let->local->mutable_ &&
                   let->local->type->kind == TypeKind::slice) {
            let->local->view_of = let->value;
        }
        for_each_child(*slot, *this);
    }
    void visit_function(Function& function) override
    {
        Function* const outer = std::exchange(current_, &function);
        Visitor::visit_function(function);
        current_ = outer;
        if (function.body) {
            functions.push_back(&function);
        }
    }

    struct View {
        TypeRef type;
        Expr const* viewed;
        bool is_reference = false;
    };
    std::vector<View> views;
    std::vector<Function*> functions;
    std::vector<std::pair<TypeRef, Function const*>> values; // with their function types
    std::vector<CallValue*> value_calls;
    std::unordered_map<Function const*, std::vector<Function*>> dependents;

private:
    Function* current_ = nullptr;
};

using Implementations = std::unordered_map<Function const*, std::vector<Function const*>>;

/// Returns what a call of a trait's method may do: whatever any of its implementations does.
Accesses accesses_of_trait_method(Function const& method, std::vector<Function const*> const& all)
{
    Accesses merged = method.accesses;
    for (Function const* own : all) {
        merged.add_flags(own->accesses);
        for (Access access : own->accesses.places) {
            auto const at = static_cast<std::size_t>(
                std::ranges::find(own->parameters, access.path.local) - own->parameters.begin());
            if (at < own->parameters.size() && at < method.parameters.size()) {
                access.path.local = method.parameters[at];
            }
            merged.places.insert(std::move(access));
        }
    }
    return merged;
}

/// Finds the implementations of each trait method, and makes the method depend on them.
Implementations link_trait_methods(Selection const& selection, DependencyFinder& graph)
{
    Program const& program = selection.program;
    std::unordered_multimap<TypeRef, Impl const*> impls; // by the trait's `Self`
    for (Impl const& impl : program.impls) {
        if (impl.trait) {
            impls.emplace(impl.trait->self, &impl);
        }
    }
    Implementations found;
    for (Function* const selected : selection.selected_functions()) {
        Function& method = *selected;
        if (!is_trait_method(method)) {
            continue;
        }
        method.accesses.add(accesses_of_unseen_impl(program, method));
        graph.functions.push_back(&method);
        for (auto [impl, end] = impls.equal_range(method.owner); impl != end; ++impl) {
            for (Function const* own : impl->second->methods) {
                if (!own || own->name != method.name) {
                    continue;
                }
                found[&method].push_back(own);
                graph.dependents[own].push_back(&method);
            }
        }
    }
    return found;
}

/// Updates `CallValue::written_through` from the summaries. Returns whether any call has changed.
bool mark_written_arguments(Program& program, DependencyFinder const& graph)
{
    bool has_changed = false;
    for (CallValue* call : graph.value_calls) {
        std::vector<std::size_t> written;
        for (std::size_t at = 0; at < call->arguments.size(); ++at) {
            TypeKind const kind = call->arguments[at]->type->kind;
            auto const writes = [&](auto const& value) {
                return may_be_same(value.first, call->callee->type) &&
                       writes_through(*value.second, at);
            };
            if ((kind == TypeKind::slice || kind == TypeKind::dyn) &&
                std::ranges::any_of(graph.values, writes)) {
                written.push_back(at);
            }
        }
        if (written.size() != call->written_through.size()) {
            call->written_through = program.arena->list(written);
            has_changed = true;
        }
    }
    return has_changed;
}

void summarise(DependencyFinder& graph, Implementations& implementations)
{
    std::deque<Function*> open(graph.functions.begin(), graph.functions.end());
    std::unordered_set<Function const*> queued(open.begin(), open.end());
    while (!open.empty()) {
        Function* const function = open.front();
        open.pop_front();
        queued.erase(function);
        Accesses now = accesses_of_trait_method(*function, implementations[function]);
        if (function->body) {
            now.add(accesses_of_body(*function));
        }
        if (now == function->accesses) {
            continue;
        }
        function->accesses = std::move(now);
        for (Function* dependent : graph.dependents[function]) {
            if (queued.insert(dependent).second) {
                open.push_back(dependent);
            }
        }
    }
}

/// Returns whether the method changes the storage of its `self`.
bool writes_self(Function const& method)
{
    return std::ranges::any_of(written_locals(method.accesses), &Local::self);
}

/// Marks the locals that are changed through a slice or a trait object.
class WriteMarker final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::call || slot->kind == ExprKind::call_value) {
            mark(accesses_during(*slot));
        }
        for_each_child(*slot, *this);
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::assign) {
            mark(accesses_during(as<Assign>(*slot)));
        }
        for_each_child(*slot, *this);
    }

private:
    static void mark(Accesses const& accesses)
    {
        for (Local* local : written_locals(accesses)) {
            local->assigned = true;
        }
    }
};

/// Collects the accesses of all functions that may be called as values.
class FunctionValueFinder final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::call) {
            auto const& call = as<Call>(*slot);
            for (std::size_t at = 0; at < call.arguments.size(); ++at) {
                if (is_borrowed(call, at)) {
                    only_for_library_.insert(call.arguments[at]);
                }
            }
        }
        if (is_function_literal(*slot) && !only_for_library_.contains(slot)) {
            add(*named_function(*slot), slot->kind == ExprKind::closure &&
                                            as<Closure>(*slot).self_capture != SelfCapture::copy);
        }
        for_each_child(*slot, *this);
    }

    Accesses found;
    /// What the code that created a function value may do while that function waits in a task.
    Accesses of_makers;
    bool has_waiting = false; // Some function value waits.

private:
    void add(Function const& function, bool borrows_self)
    {
        Accesses own = accesses_beyond_parameters(function);
        // A closure has copies of the other variables that it captures.
        std::erase_if(own.places, [&](Access const& access) {
            Local const* const local = access.path.local;
            return local && local->kind <= LocalKind::parameter && !local->shared_cell &&
                   !local->reference && !(local->self && borrows_self);
        });
        found.add(own);
        bool const lets_makers_run = function.suspends && !function.only_reads;
        has_waiting = has_waiting || lets_makers_run;
        for (Access const& access : own.places) {
            if (Local* const local = access.path.local; local && !local->self && lets_makers_run) {
                of_makers.places.insert({{local, nullptr, local->type, {}}, Access::Kind::write});
            }
        }
    }

    std::unordered_set<Expr const*> only_for_library_;
};

/// Adds what the code of an actor may do while one of its handlers, or another actor, waits.
void add_concurrent(Actor& actor, Accesses& concurrent)
{
    class Roots final : public Visitor {
    public:
        using Visitor::visit;
        void visit(Expr*& slot) override { found.add(accesses_of(*slot)); }
        Accesses found;
    } roots;
    for_each_root(actor, roots);
    // Reentrant arms and hooks may run while a handler is suspended.
    for (Access const& access : roots.found.places) {
        if (!access.path.local || access.path.local->kind == LocalKind::state) {
            concurrent.places.insert(access);
        }
    }
    concurrent.resets_actor = concurrent.resets_actor || roots.found.resets_actor;
    // A grain commits before it waits. That gives its collections journals, and may move them.
    for (Local* state : actor.state_locals) {
        if (actor.grain) {
            concurrent.places.insert({{state, nullptr, state->type, {}}, Access::Kind::write});
        }
    }
}

} // namespace

bool changes_object(Program const& program, Function const& method)
{
    auto const writes = [](Function const& function, auto const& is_wanted) {
        return std::ranges::any_of(function.accesses.places, [&](Access const& access) {
            return access.kind == Access::Kind::write && is_wanted(access.path);
        });
    };
    auto const is_view = [](Path const& path) { return !path.local && !path.global; };
    auto const writes_held_view = [&](Function const* own) {
        return writes(*own, is_view) && any_part(own->owner, [](TypeRef part) {
                   return part->kind == TypeKind::slice || part->kind == TypeKind::dyn ||
                          part->kind == TypeKind::parameter;
               });
    };
    return writes(method, [](Path const& path) { return path.local && path.local->self; }) ||
           (writes(method, is_view) &&
            std::ranges::any_of(bodies_behind(program, method), [&](Function const* own) {
                return own != &method && writes_held_view(own);
            }));
}

Accesses writes_of_defaults(Program const& program)
{
    Accesses all;
    for (Expr* const value : field_defaults_of(program)) {
        all.places.merge(accesses_of(*value).places);
    }
    std::erase_if(all.places, [](Access const& access) {
        return access.kind != Access::Kind::write || !access.path.global;
    });
    return all;
}

void find_function_accesses(Selection const& selection)
{
    Program& program = selection.program;
    DependencyFinder graph;
    for_each_root(selection, graph);
    Implementations implementations = link_trait_methods(selection, graph);
    do {
        summarise(graph, implementations);
    } while (mark_written_arguments(program, graph));
    for (Trait& trait : program.traits) {
        trait.changes_objects =
            std::ranges::any_of(dynamic_methods(trait), [&](Function const* method) {
                return changes_object(program, *method);
            });
    }
    // A local has an alias if a `&mut`, a slice or a changing `&dyn` refers into its own storage.
    for (auto const& [type, viewed, is_reference] : graph.views) {
        std::optional<Path> const path = path_of(*viewed);
        bool const can_write =
            is_reference || type->kind != TypeKind::dyn || type->trait->changes_objects;
        if (path && path->local && can_write && !path->has(PathStep::Kind::view) &&
            (is_reference ||
             (viewed->type->kind != TypeKind::slice && viewed->type->kind != TypeKind::dyn))) {
            path->local->has_alias = true;
        }
    }
    for (Function* function : graph.functions) {
        bool const is_impl = function->owner && function->owner->kind != TypeKind::parameter;
        if (is_impl && function->kind == FunctionKind::method && writes_self(*function)) {
            function->mutates_self = true;
        }
    }
    WriteMarker marker;
    for_each_root(selection, marker);
}

void find_indirect_accesses(Program& program)
{
    FunctionValueFinder values;
    for_each_root(program, values);
    program.of_function_values = std::move(values.found);
    program.of_impls = writes_of_defaults(program);
    for (Function const& function : program.functions) {
        if (function.implements && is_built_in(*function.implements)) {
            program.of_impls.add(accesses_beyond_parameters(function));
        }
    }
    if (program.of_impls.calls_values) {
        program.of_impls.add(program.of_function_values);
    }
    program.of_function_values.add(program.of_impls);
    program.during_waits = program.of_foreign_code = program.of_function_values;
    program.during_waits.add(values.of_makers);
    for (Function const& function : program.functions) {
        for (Access const& access : function.accesses.places) {
            if (access.path.global || (!access.path.local && values.has_waiting)) {
                program.during_waits.places.insert(access);
            }
            if (access.path.global && access.kind == Access::Kind::write) {
                program.of_foreign_code.places.insert(access);
            }
        }
    }
    // A task may refer into a local through a slice or a trait object.
    for (Local const& local : program.locals) {
        if (local.has_alias && values.has_waiting) {
            program.during_waits.places.insert(
                {{nullptr, nullptr, local.type, {}}, Access::Kind::write});
        }
    }
    for (Actor& actor : program.actors) {
        add_concurrent(actor, program.during_waits);
    }
}

void mark_impure_impl_calls(Program& program)
{
    Accesses const& impls = program.of_impls;
    auto const is_variable = [](Access const& access) {
        return access.path.global ? access.path.global->mutable_
                                  : access.kind == Access::Kind::write;
    };
    bool const are_all_pure =
        impls.effects.is_within({EffectKind::panics, EffectKind::dispatches}) &&
        std::ranges::none_of(impls.places, is_variable) &&
        (program.is_whole || !impls.calls_values);
    for_each_expression(program, [&](Expr& node) {
        Accesses const own = effects_of_node(node);
        node.runs_impure_impl =
            own.calls_impls && (!are_all_pure || may_run_unseen_code(program, own));
    });
}

} // namespace janus::semantics
