// Finds code that shares mutable variables with other code, so that the runtime can run both on
// one strand and never in parallel. Not thread-safe for one program.
// - `Actor::shares_variables` marks an actor that uses a module-level variable, directly or
//   through calls. Such actors run on the strand of `main`.
// - `SpawnTask::shares` marks a task that uses such a variable, or a `var`, the state, a view or a
//   function value of its spawner. Such a task runs on the strand of its spawner.
// - `confined` marks a function value that may be stored and that uses any of these. It may only
//   be called where it was created.

#include "semantics/analyse/aliasing/passes.hpp"

#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/environment/zero_values.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

namespace {

// -- Which module-level variables are shared

/// Returns whether a value of this type may refer to variables of the code that created it.
bool may_alias_variables(Program& program, TypeRef type)
{
    auto const rule = [&](ValuePart part) -> PartVerdict {
        TypeKind const kind = part.type->kind;
        if (kind == TypeKind::function || kind == TypeKind::slice || kind == TypeKind::reference ||
            kind == TypeKind::dyn || is_library_type(part.type, {"Iter"}) ||
            may_stand_for(program, part.type, [&](TypeRef argument) {
                return may_alias_variables(program, argument);
            })) {
            return RejectPart{};
        }
        return is_library_type(part.type, {"ActorRef", "GrainRef"}) ? PartVerdict{AcceptPart{}}
                                                                    : InspectPart{};
    };
    return find_rejected_part(program.types, type, rule).has_value();
}

/// Finds out whether the initialiser of a module-level `let` may create views, or closures with
/// captures, or takes them from another variable.
class InitialAliasSearch final : public Visitor {
public:
    explicit InitialAliasSearch(Program& program) : program_(program) {}

    void add(Global const& global)
    {
        if (!global.type || !may_alias_variables(program_, global.type) ||
            !seen_.insert(&global).second) {
            return;
        }
        found = found || global.mutable_ || global.deferred;
        if (Expr* initial = global.initial) {
            visit(initial);
        }
    }

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        found = found || slot->kind == ExprKind::call || slot->kind == ExprKind::call_value ||
                slot->type->kind == TypeKind::slice ||
                (slot->kind == ExprKind::closure && !as<Closure>(*slot).captures.empty());
        if (slot->kind == ExprKind::global) {
            add(*as<GlobalRef>(*slot).global);
        } else if (slot->kind != ExprKind::closure) {
            for_each_child(*slot, *this);
        }
    }

    bool found = false;

private:
    Program& program_;
    std::set<Global const*> seen_;
};

// -- Which code uses them

/// Builds the call graph and finds the users of shared variables. A `Node` of the graph is the
/// address of a function or an actor. The address of a module stands for the impls of `Eq`, `Ord`,
/// `Hash` and `Display` that it sees, a type parameter for those of its arguments, and
/// `Program::of_impls` for all of them.
class SharedVariables final : public Visitor {
public:
    explicit SharedVariables(Program& program) : program_(program) {}

    void run()
    {
        for (Global& global : program_.globals) {
            if (is_shared_variable(program_, global)) {
                globals_.insert(&global);
            }
        }
        build_graph();
        propagate_to_callers();
        set_flags();
    }

    /// Reports each `identify` that is confined, because a WebSocket calls it on any thread.
    void check_identify_functions(Diagnostics& diagnostics) const
    {
        for (Expr const* const value : identify_functions_) {
            if ((value->kind == ExprKind::closure && as<Closure>(*value).confined) ||
                (value->kind == ExprKind::function_reference && as<FunctionRef>(*value).confined)) {
                diagnostics.add(
                    diagnostic(Code::S3002, value->span,
                               "the `identify` of `http.api` shares a variable")
                        .note("each WebSocket keeps the function, and calls it on any thread")
                        .suggest("use only `let` values in it, and keep sessions in a grain"));
            }
        }
    }

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        Accesses const own = effects_of_node(*slot);
        if (own.calls_impls) {
            link(module_ ? Node{module_} : &program_.of_impls);
        }
        if (own.calls_generic_impls) {
            link_generic_operands(*slot);
        }
        if (own.effects.has({EffectKind::runs_defaults})) {
            visit_all_defaults(slot->type);
        }
        switch (slot->kind) {
        case ExprKind::global:
            if (globals_.contains(as<GlobalRef>(*slot).global)) {
                worklist_.push_back(here_);
            }
            break;
        case ExprKind::call:
            link(as<Call>(*slot).function);
            record_call(as<Call>(*slot));
            break;
        case ExprKind::function_reference:
            link(as<FunctionRef>(*slot).function);
            if (!borrowed_.contains(slot) && !stand_ins_.contains(slot)) {
                references_.push_back(&as<FunctionRef>(*slot));
            }
            break;
        case ExprKind::intrinsic:
            if (Actor const* actor = as<IntrinsicCall>(*slot).actor) {
                link(&actor->state);
            }
            break;
        case ExprKind::spawn_task:
            tasks_.push_back(&as<SpawnTask>(*slot));
            break;
        case ExprKind::closure:
            closures_.push_back(&as<Closure>(*slot));
            break;
        default:
            break;
        }
        for_each_child(*slot, *this);
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::let && !as<Let>(*slot).value && as<Let>(*slot).local) {
            visit_zero(as<Let>(*slot).local->type);
        }
        for_each_child(*slot, *this);
    }

    void visit_function(Function& function) override
    {
        if (here_) {
            link(&function);
        }
        Node const outer = std::exchange(here_, &function);
        Visitor::visit_function(function);
        here_ = outer;
    }

private:
    using Node = void const*;

    void build_graph()
    {
        for (Function& function : program_.functions) {
            if (function.kind != FunctionKind::closure) {
                module_ = function.module;
                visit_function(function);
            }
        }
        for (Actor& actor : program_.actors) {
            module_ = actor.module;
            here_ = &actor.state; // The code that spawns the actor computes the initial state.
            for (Field& field : actor.state) {
                if (field.initial) {
                    visit(field.initial);
                } else {
                    visit_zero(field.type);
                }
            }
            here_ = &actor;
            for_each_root(actor, *this);
        }
        here_ = nullptr;
        for (Impl const& impl : program_.impls) {
            for (std::size_t at = 0; impl.trait && at < impl.methods.size(); ++at) {
                if (impl.methods[at] && at < impl.trait->methods.size()) {
                    calls_.emplace_back(impl.methods[at], impl.trait->methods[at]);
                }
                if (impl.methods[at] && is_built_in(*impl.trait)) {
                    calls_.emplace_back(impl.methods[at], &program_.of_impls);
                    calls_.emplace_back(impl.methods[at], impl.methods[at]->module);
                    link_type_arguments(impl, *impl.methods[at]);
                }
            }
        }
        for (Module const* const module : program_.modules) {
            for (Module const* const seen : imports_and_siblings(*module)) {
                calls_.emplace_back(seen, module);
            }
        }
        for (Trait const& trait : program_.traits) {
            for (Function const* const method : trait.methods) {
                if (method->changing_form) {
                    calls_.emplace_back(method, method->changing_form);
                }
            }
        }
    }

    void propagate_to_callers()
    {
        std::sort(calls_.begin(), calls_.end());
        while (!worklist_.empty()) {
            Node const user = worklist_.back();
            worklist_.pop_back();
            if (!users_.insert(user).second) {
                continue;
            }
            auto caller = std::lower_bound(calls_.begin(), calls_.end(), std::pair{user, Node()});
            for (; caller != calls_.end() && caller->first == user; ++caller) {
                worklist_.push_back(caller->second);
            }
        }
    }

    void set_flags()
    {
        for (Actor& actor : program_.actors) {
            actor.shares_variables = users_.contains(&actor);
        }
        std::unordered_set<Expr const*> tasks;
        for (SpawnTask* task : tasks_) {
            tasks.insert(task->closure);
        }
        std::unordered_set<Expr const*> sharing;
        for (Closure* closure : closures_) {
            if (!tasks.contains(closure)) {
                closure->confined =
                    closure->kept && !stand_ins_.contains(closure) && is_shared(*closure);
            } else if (!may_run_anywhere(*closure)) {
                sharing.insert(closure);
            }
        }
        for (SpawnTask* task : tasks_) {
            // The result may also be held by a task that this task has started.
            task->shares = sharing.contains(task->closure) || shares_storage(program_, task->type);
        }
        for (Call* server : servers_) {
            server->in_parallel = may_run_anywhere(*server->arguments[1]);
        }
        for (FunctionRef* reference : references_) {
            reference->confined =
                users_.contains(reference->function) || reference->function->actor;
        }
    }

    /// Records that the code being visited calls `callee`.
    void link(Node callee) { calls_.emplace_back(callee, here_); }

    void link_generic_operands(Expr& node)
    {
        struct OperandTypes final : Visitor {
            using Visitor::visit;
            void visit(Expr*& slot) override { found.push_back(slot->type); }
            std::vector<TypeRef> found;
        } operands;
        for_each_child(node, operands);
        std::vector<TypeRef> open = std::move(operands.found);
        open.push_back(node.type);
        while (!open.empty()) {
            TypeRef const type = open.back();
            open.pop_back();
            link(type->kind == TypeKind::open_error ? Node{&program_.of_impls} : type);
            open.insert(open.end(), type->arguments.begin(), type->arguments.end());
        }
    }

    void link_type_arguments(Impl const& impl, Function const& method)
    {
        for (auto const& [parameter, argument] : program_.type_arguments) {
            if (any_part(argument, [&](TypeRef part) {
                    return part->kind == TypeKind::slice || part->kind == TypeKind::open_error ||
                           may_be_same(part, impl.type);
                })) {
                calls_.emplace_back(&method, parameter);
            }
        }
    }

    void visit_defaults(std::vector<Expr*> values)
    {
        for (Expr*& value : values) {
            if (defaults_.emplace(here_, value).second) {
                visit(value);
            }
        }
    }

    /// Visits the defaults of all fields in the type, which decoding a value may evaluate.
    void visit_all_defaults(TypeRef type)
    {
        any_part(type, [this](TypeRef part) {
            visit_defaults(field_defaults_of(part));
            auto const [first, end] = program_.type_arguments.equal_range(part);
            std::for_each(first, end, [this](auto const& use) { visit_all_defaults(use.second); });
            return false;
        });
    }

    /// Visits the defaults of the fields of `T`, which `var x: T` evaluates.
    void visit_zero(TypeRef type)
    {
        if (type->open && !starts_empty(type)) {
            visit_all_defaults(type);
        } else {
            visit_defaults(defaults_in_zero(type));
        }
    }

    void record_call(Call& call)
    {
        if (call.function->role == LibraryRole::serves_http) {
            servers_.push_back(&call);
        }
        if (call.function->role == LibraryRole::serves_api) {
            identify_functions_.push_back(without_conversions(call.arguments[2]));
        }
        if (call.function->role == LibraryRole::installs_stand_in) {
            // The callers of the foreign function use the variables that its stand-in uses.
            Expr const* const value = without_conversions(call.arguments[1]);
            stand_ins_.insert(value);
            calls_.emplace_back(named_function(*value), named_function(*call.arguments[0]));
        }
        for (std::size_t at = 0; at < call.arguments.size(); ++at) {
            if (is_borrowed(call, at)) {
                borrowed_.insert(call.arguments[at]);
            }
        }
    }

    bool is_shared(Closure const& closure) const
    {
        return users_.contains(closure.function) ||
               std::ranges::any_of(closure.captures,
                                   [this](Local const* local) {
                                       return local->shared_cell ||
                                              shares_storage(program_, local->type);
                                   }) ||
               uses_actor(closure);
    }

    /// Returns whether the function value shares nothing, so that any thread may call it.
    bool may_run_anywhere(Expr const& function) const
    {
        if (function.kind == ExprKind::convert) {
            return may_run_anywhere(*as<Convert>(function).operand);
        }
        if (function.kind == ExprKind::function_reference) {
            return as<FunctionRef>(function).function->kind == FunctionKind::free &&
                   !users_.contains(as<FunctionRef>(function).function);
        }
        if (function.kind == ExprKind::call &&
            as<Call>(function).function->role == LibraryRole::wraps_handler) {
            return std::ranges::all_of(as<Call>(function).arguments, [this](Expr const* argument) {
                return argument->type->kind != TypeKind::function || may_run_anywhere(*argument);
            });
        }
        if (function.kind != ExprKind::closure) {
            return false;
        }
        auto const& closure = as<Closure>(function);
        return !is_shared(closure) && closure.self_capture == SelfCapture::copy &&
               std::ranges::none_of(closure.captures, [this](Local const* local) {
                   return may_alias_variables(program_, local->type);
               });
    }

    Program& program_;
    std::unordered_set<Global const*> globals_;
    std::vector<std::pair<Node, Node>> calls_; // callee, caller
    std::vector<Node> worklist_;               // users whose callers have not been marked yet
    // Nodes that use a shared module-level variable, directly or not.
    std::unordered_set<Node> users_;
    std::vector<Closure*> closures_;
    std::vector<SpawnTask*> tasks_;
    std::vector<Call*> servers_;
    std::vector<Expr const*> identify_functions_; // the arguments of `http.api`
    std::vector<FunctionRef*> references_;        // references to functions that may be stored
    std::unordered_set<Expr const*> borrowed_;
    std::unordered_set<Expr const*> stand_ins_; // They run wherever their function is called.
    // Default values already visited, for each node.
    std::set<std::pair<Node, Expr const*>> defaults_;
    Node here_ = nullptr;
    Module const* module_ = nullptr; // the module of `here_`
};

} // namespace

bool is_shared_variable(Program& program, Global const& global)
{
    InitialAliasSearch search{program};
    search.add(global);
    return global.mutable_ || search.found || (global.type && shares_storage(program, global.type));
}

void find_shared_variables(Program& program, Diagnostics& diagnostics)
{
    SharedVariables pass{program};
    pass.run();
    pass.check_identify_functions(diagnostics);
}

} // namespace janus::semantics
