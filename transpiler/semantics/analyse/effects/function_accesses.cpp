#include "semantics/analyse/effects/function_accesses.hpp"

#include "semantics/analyse/aliasing/view_flow.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/captures.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/effects/reached_code.hpp"
#include "semantics/analyse/effects/unseen_code.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

#include <algorithm>
#include <deque>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace janus::semantics {

namespace {

/// Finds which functions each function depends on, and the variables that get aliases.
class DependencyFinder final : public Visitor {
public:
    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        Function const* const named =
            slot->kind == ExprKind::call ? as<Call>(*slot).function : named_function(*slot);
        if (named && current_) {
            dependents[named].push_back(current_);
        }
        if (slot->kind == ExprKind::closure || slot->kind == ExprKind::function_reference) {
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
            views.push_back({let->local->type, let->value, true});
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
        if (!method.owner || method.owner->kind != TypeKind::parameter) {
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
        bool const makes_value =
            slot->kind == ExprKind::closure || slot->kind == ExprKind::function_reference;
        if (makes_value && !only_for_library_.contains(slot)) {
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
        has_waiting = has_waiting || function.suspends;
        for (Access const& access : own.places) {
            if (Local* const local = access.path.local;
                local && !local->self && function.suspends) {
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
    struct Marker final : Visitor {
        using Visitor::visit;
        void visit(Expr*& slot) override
        {
            Accesses const own = effects_of_node(*slot);
            slot->runs_impure_impl =
                own.calls_impls && (!are_all_pure || may_run_unseen_code(*checked, own));
            for_each_child(*slot, *this);
        }
        Program const* checked = nullptr;
        bool are_all_pure = false;
    } marker;
    marker.checked = &program;
    marker.are_all_pure = impls.effects.is_within({EffectKind::panics, EffectKind::dispatches}) &&
                          std::ranges::none_of(impls.places, is_variable) &&
                          (program.is_whole || !impls.calls_values);
    for_each_root(program, marker);
}

} // namespace janus::semantics
