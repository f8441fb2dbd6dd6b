// Finds the variables that closures capture, and the closures that would keep themselves alive.

#include "semantics/analyse/effects/passes.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- captures
// Finds the variables that closures capture from the functions around them.
//
// The pass fills in `Closure::captures`, in the order of first use, and `Closure::kept`. A local
// that is captured and also changed after its initialisation is marked to live in a cell, which
// the closure shares with its function. Other locals are copied when the closure is created,
// except for a method's `self`, which a closure may borrow.
//
// The state and the parameters of an actor are not captured, because closures reach them through
// the actor. A nested function may call itself without capturing itself. Whatever a closure
// captures, the closures around it capture too. Not thread-safe for one program.

namespace {

class CaptureFinder : public Visitor {
public:
    CaptureFinder(Program& program, Diagnostics& diagnostics)
        : program_(program), diagnostics_(diagnostics)
    {}

    void visit(Expr*& slot) override
    {
        for (Expr const* argument : changed_arguments(*slot)) {
            change(changed_local(*argument));
        }
        change_through_views(*slot);
        switch (slot->kind) {
        case ExprKind::local:
            use(*as<LocalRef>(*slot).local);
            kept_.insert(as<LocalRef>(*slot).local);
            return;
        case ExprKind::call_value: {
            auto& called = as<CallValue>(*slot);
            if (called.callee->kind != ExprKind::local) {
                break;
            }
            use(*as<LocalRef>(*called.callee).local);
            for (Expr*& argument : called.arguments) {
                visit(argument);
            }
            return;
        }
        case ExprKind::closure:
            visit_closure(as<Closure>(*slot));
            return;
        case ExprKind::call: {
            auto const& call = as<Call>(*slot);
            for (std::size_t at = 0; at < call.arguments.size(); ++at) {
                visit_argument(as<Call>(*slot), at);
            }
            return;
        }
        default:
            break;
        }
        for_each_child(*slot, *this);
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::assign) {
            for (Local* local : written_locals(accesses_during(as<Assign>(*slot)))) {
                change(local);
            }
        }
        if (slot->kind == StmtKind::let) {
            auto const& let = as<Let>(*slot);
            holder_ = let.value && let.value->kind == ExprKind::closure ? let.local : nullptr;
        }
        for_each_child(*slot, *this);
    }

    void bind(Local& local) override
    {
        if (!frames_.empty()) {
            owners_[&local] = frames_.size();
        }
    }
    using Visitor::visit;

    void mark_shared_cells()
    {
        for (Local* local : captured_) {
            local->shared_cell =
                !local->self && !local->reference &&
                (changed_.contains(local) || (local->has_alias && local->mutable_));
        }
    }

    /// A function is kept if a kept closure uses it, or if it is passed to a kept parameter.
    void mark_kept()
    {
        for (bool more = true; more;) {
            more = false;
            for (auto const& [argument, parameter] : passed_) {
                more = (is_kept(parameter) && kept_.insert(argument).second) || more;
            }
            for (auto made = created_.rbegin(); made != created_.rend(); ++made) {
                Closure& closure = *made->closure;
                if (closure.kept || made->borrowed || (made->holder && !is_kept(made->holder))) {
                    continue;
                }
                closure.kept = true;
                more = true;
                kept_.insert(closure.captures.begin(), closure.captures.end());
            }
        }
    }

    /// Lets closures borrow the `self` of their method. A closure that may outlive the call gets a
    /// copy instead, and it is an error to change that copy. A closure that runs in another actor
    /// gets a copy unless the method changes `self`, so that HTTP handlers can run in parallel.
    void borrow_self()
    {
        for (CreatedClosure const& made : created_) {
            auto const& captures = made.closure->captures;
            auto const self =
                std::ranges::find_if(captures, [](Local const* local) { return local->self; });
            if (self == captures.end()) {
                continue;
            }
            if (made.closure->kept && made.changes_self) {
                diagnostics_.add(
                    diagnostic(Code::S6001, made.closure->span, "this closure changes `self`")
                        .note("the closure may outlive the value that the method is called on")
                        .suggest(
                            "change a `var` in the closure, and copy it into `self` afterwards"));
            }
            if (made.closure->kept) {
                made.closure->self_capture = SelfCapture::copy;
            } else if (changed_.contains(*self)) {
                made.closure->self_capture = SelfCapture::mutable_reference;
            } else if (!run_by_other_actors_.contains(made.closure)) {
                made.closure->self_capture = SelfCapture::const_reference;
            }
        }
    }

    /// Reports the closures that capture a `&mut` reference and may outlive it.
    void refuse_kept_references()
    {
        std::unordered_set<Local const*> reported;
        for (CreatedClosure const& made : created_) {
            for (Local const* local : made.closure->captures) {
                if (local->reference && (made.closure->kept || local->stands_for) &&
                    reported.insert(local).second) {
                    diagnostics_.add(
                        diagnostic(Code::S6001, local->span,
                                   "a closure uses `{}`, which is a `&mut` reference", local->name)
                            .note("the closure may outlive the borrowed value")
                            .suggest("copy the value into a `var`, use the `var` in the closure, "
                                     "and write it back"));
                }
            }
        }
    }

    bool is_kept(Local const* local) const { return local->is_kept || kept_.contains(local); }

private:
    /// One closure that the walk is inside of.
    struct Frame {
        std::vector<Local*> captures;
        Local const* itself = nullptr; // the local of a nested function
        bool changes_self = false;
    };
    struct CreatedClosure {
        Closure* closure = nullptr;
        Local const* holder = nullptr; // the local or parameter that holds the closure, if known
        bool borrowed = false;         // passed to a library function that does not keep it
        bool changes_self = false;
    };

    void use(Local& local)
    {
        if (frames_.empty() || local.kind == LocalKind::state ||
            local.kind == LocalKind::actor_parameter) {
            return;
        }
        auto owner = owners_.find(&local); // not found if it is declared outside all closures
        std::size_t depth = owner == owners_.end() ? 0 : owner->second;
        for (std::size_t i = frames_.size(); i > depth; --i) {
            Frame& frame = frames_[i - 1];
            if (frame.itself == &local) {
                return;
            }
            captured_.insert(&local);
            auto& captures = frame.captures;
            if (std::ranges::find(captures, &local) == captures.end()) {
                captures.push_back(&local);
            }
        }
    }

    /// Visits one argument. A function that is passed as an argument is kept if the callee does
    /// more than call it.
    void visit_argument(Call& call, std::size_t at)
    {
        Expr*& argument = call.arguments[at];
        Function const& callee = *call.function;
        // The analysis can follow the argument only into a plain parameter of a body that it knows.
        bool const known = callee.body && at < callee.parameters.size() &&
                           !is_trait_method(callee) && callee.kind != FunctionKind::actor_method &&
                           !(callee.owner && !callee.is_static && at == 0);
        if (argument->kind == ExprKind::closure) {
            borrowed_ = is_borrowed(call, at);
            holder_ = known ? callee.parameters[at] : nullptr;
            if (callee.role == LibraryRole::serves_http || callee.cpp_name == "janus::sim_on") {
                run_by_other_actors_.insert(argument);
            }
        } else if (argument->kind == ExprKind::local && (known || is_borrowed(call, at))) {
            if (known) {
                passed_.emplace_back(as<LocalRef>(*argument).local, callee.parameters[at]);
            }
            return use(*as<LocalRef>(*argument).local);
        }
        visit(argument);
    }

    void visit_closure(Closure& closure)
    {
        Local const* const holder = std::exchange(holder_, nullptr);
        bool const borrowed = std::exchange(borrowed_, false);
        frames_.push_back({{}, holder && holder->function ? holder : nullptr});
        visit_function(*closure.function);
        closure.captures = program_.arena->list(frames_.back().captures);
        created_.push_back({&closure, holder, borrowed, frames_.back().changes_self});
        frames_.pop_back();
    }

    void change(Local* local)
    {
        if (!local) {
            return;
        }
        changed_.insert(local);
        for (Frame& frame : frames_) {
            frame.changes_self = frame.changes_self || local->self;
        }
    }

    void change_through_views(Expr const& call)
    {
        for (Expr const* argument : arguments_of(call)) {
            if (argument->type->kind == TypeKind::slice || argument->type->kind == TypeKind::dyn) {
                for (Local* local : written_locals(accesses_through(call, *argument))) {
                    change(local);
                }
            }
        }
    }

    Program& program_;
    Diagnostics& diagnostics_;
    std::vector<Frame> frames_;
    /// How many closures surround the declaration of each local.
    std::unordered_map<Local const*, std::size_t> owners_;
    std::unordered_set<Local*> captured_;
    std::unordered_set<Local const*> changed_;
    Local const* holder_ = nullptr; // the local that the closure visited next goes into
    bool borrowed_ = false;         // the closure visited next is an argument of the library
    std::vector<CreatedClosure> created_;
    std::unordered_set<Expr const*> run_by_other_actors_;
    std::unordered_set<Local const*> kept_; // locals that are used other than by calling them
    std::vector<std::pair<Local const*, Local const*>> passed_; // an argument and its parameter
};

} // namespace

bool is_borrowed(Call const& call, std::size_t at)
{
    Function const& callee = *call.function;
    if (callee.kind != FunctionKind::builtin || at >= callee.parameters.size() ||
        callee.role == LibraryRole::wraps_handler || callee.role == LibraryRole::serves_api) {
        return false;
    }
    std::string_view const role = callee.parameters[at]->name;
    if (callee.role == LibraryRole::calls_in_background || callee.name == "monitor" ||
        role == "accept" || role == "produce") {
        return false;
    }
    TypeRef const taken = callee.parameters[at]->type;
    TypeRef const given = callee.result;
    bool const is_lazy = given && is_iterator(given);
    return taken && taken->kind == TypeKind::function && !is_lazy;
}

void find_captures(Selection const& selection, Diagnostics& diagnostics)
{
    CaptureFinder finder{selection.program, diagnostics};
    for_each_root(selection, finder);
    finder.mark_shared_cells();
    finder.mark_kept();
    for (Function const* const function : selection.selected_functions()) {
        for (Local* const parameter : function->parameters) {
            bool const takes_functions =
                parameter->type && (parameter->type->kind == TypeKind::function ||
                                    parameter->type->kind == TypeKind::parameter);
            parameter->is_kept = takes_functions && finder.is_kept(parameter);
        }
    }
    finder.borrow_self();
    finder.refuse_kept_references();
}

// -- closure cycles
// Finds closures that are stored in a variable which they capture. The closure and the variable
// would keep each other alive, because both are freed by counting references.

namespace {

bool can_hold_closure(TypeRef type)
{
    return any_part(type, [](TypeRef part) {
        return part->kind == TypeKind::function || part->kind == TypeKind::dyn || is_iterator(part);
    });
}

/// Returns whether the type is a function that neither takes nor returns a closure.
bool is_first_order(TypeRef type)
{
    return type->kind == TypeKind::function &&
           std::ranges::none_of(type->arguments, can_hold_closure);
}

/// Returns whether the call may put a closure from this argument anywhere but in its result and in
/// the arguments that it changes.
bool may_hide_argument(Call const& call, std::size_t at)
{
    Function const& callee = *call.function;
    TypeRef const type = call.arguments[at]->type;
    if (!can_hold_closure(type)) {
        return false;
    }
    if (is_native(callee)) {
        return !callee.declared_effects.is_within({EffectKind::panics}) ||
               (takes_callback(callee, at) && !is_first_order(type));
    }
    return !is_first_order(type) || is_trait_method(callee) || callee.parameters[at]->is_kept;
}

/// Returns whether the node may pass its operands to code or storage that this analysis cannot see.
bool may_hide_operands(Expr const& node)
{
    switch (node.kind) {
    case ExprKind::call:
        for (std::size_t at = 0; at < arguments_of(node).size(); ++at) {
            if (may_hide_argument(as<Call>(node), at)) {
                return true;
            }
        }
        return false;
    case ExprKind::call_value:
        return std::ranges::any_of(arguments_of(node), can_hold_closure, &Expr::type);
    case ExprKind::convert:
        return !can_hold_closure(node.type);
    case ExprKind::intrinsic:
    case ExprKind::spawn_task:
    case ExprKind::select:
    case ExprKind::propagate:
    case ExprKind::return_:
        return true;
    default:
        return false;
    }
}

/// Finds which closures each variable may keep alive, regardless of the order of the statements. A
/// value may hold whatever its operands hold, and a call may store them in what it changes.
class ClosureFlow final : public Visitor {
public:
    /// A variable, a closure, the value of a block, or all storage outside the function.
    using Holder = std::variant<std::monostate, Local const*, Closure const*, Block const*>;
    static constexpr std::monostate outside{};

    explicit ClosureFlow(std::vector<Closure const*> const& closures) : closures_(closures) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        std::set<Holder> outer = std::exchange(operands_, {});
        if (slot->kind == ExprKind::local) {
            operands_.insert(named_variable(*slot));
        } else if (slot->kind == ExprKind::closure) {
            visit_closure(as<Closure>(*slot));
        } else if (slot->kind == ExprKind::block) {
            blocks_.push_back(&as<Block>(*slot));
            for_each_child(*slot, *this);
            store(blocks_.back());
            blocks_.pop_back();
        } else {
            for_each_child(*slot, *this);
            store_arguments(*slot);
        }
        if (is_deferred_ || may_hide_operands(*slot)) {
            store(outside);
        }
        if (slot->kind == ExprKind::return_) {
            returned_.merge(operands_);
        } else if (can_hold_closure(slot->type)) {
            outer.merge(operands_);
        }
        operands_ = std::move(outer);
    }
    void visit(Stmt*& slot) override
    {
        std::set<Holder> outer = std::exchange(operands_, {});
        bool const was_deferred =
            std::exchange(is_deferred_, is_deferred_ || slot->kind == StmtKind::defer);
        for_each_child(*slot, *this);
        is_deferred_ = was_deferred;
        if (slot->kind == StmtKind::assign) {
            store_in(accesses_during(as<Assign>(*slot)));
        } else if (slot->kind == StmtKind::let && as<Let>(*slot).global) {
            store(outside);
        }
        operands_ = std::move(outer);
    }
    void bind(Local& local) override
    {
        store(&local);
        if (!local.reference) {
            blocks_around_[&local] = blocks_;
        }
    }

    /// Returns whether anything may hold the closure after the block of the variable has ended.
    bool outlives(Closure const* closure, Local const* variable)
    {
        std::vector<Block const*> const& blocks = blocks_around_[variable];
        auto const declares = [&](Stmt const* one) {
            return one->kind == StmtKind::let && as<Let>(*one).local == variable;
        };
        if (blocks.empty() || std::ranges::none_of(blocks.back()->statements, declares)) {
            return true;
        }
        std::vector<Holder> lasting{outside, blocks.back()};
        for (auto const& [holder, held] : held_) {
            auto const* const local = std::get_if<Local const*>(&holder);
            if (local && std::ranges::count(blocks_around_[*local], blocks.back()) == 0) {
                lasting.push_back(holder);
            }
        }
        return keeps_alive(std::move(lasting), closure);
    }

    /// Returns whether one of the holders may hold the closure, directly or through other holders.
    bool keeps_alive(std::vector<Holder> open, Closure const* closure)
    {
        std::set<Holder> reached;
        while (!open.empty()) {
            Holder const next = open.back();
            open.pop_back();
            if (reached.insert(next).second) {
                open.insert(open.end(), held_[next].begin(), held_[next].end());
            }
        }
        return reached.contains(closure);
    }

private:
    static Local const* named_variable(Expr const& name)
    {
        std::optional<Path> const path = path_of(name);
        return path ? path->local : nullptr;
    }

    void store(Holder holder) { held_[holder].insert(operands_.begin(), operands_.end()); }

    void store_in(Accesses const& accesses)
    {
        for (auto const& [path, kind] : accesses.places) {
            if (kind == Access::Kind::write && (!path.local || can_hold_closure(path.type))) {
                store(path.local ? Holder{path.local} : Holder{outside});
            }
        }
    }

    void visit_closure(Closure const& closure)
    {
        std::set<Holder> outer = std::exchange(returned_, {});
        visit_function(*closure.function);
        std::set<Holder>& held = held_[&closure];
        held.merge(operands_); // What the closure returns counts as held, so that calls yield it.
        held.merge(std::exchange(returned_, std::move(outer)));
        if (closure.kept) {
            held.insert(closure.captures.begin(), closure.captures.end());
        }
        operands_ = {&closure};
    }

    void store_arguments(Expr const& call)
    {
        for (Expr const* const argument : arguments_of(call)) {
            store_in(accesses_through(call, *argument));
        }
        if (call.kind != ExprKind::call_value || !may_hide_operands(call)) {
            return;
        }
        // Any closure of this type may be the callee, so the arguments go into the parameters of
        // all.
        Expr const& callee = *as<CallValue>(call).callee;
        std::set<Holder> const all = operands_;
        if (callee.kind == ExprKind::local) {
            operands_.erase(named_variable(callee));
        }
        for (Closure const* const closure : closures_) {
            if (closure->type == callee.type) {
                std::ranges::for_each(closure->function->parameters,
                                      [&](Local* one) { store(one); });
            }
        }
        operands_ = all;
    }

    std::vector<Closure const*> const& closures_;
    std::map<Holder, std::set<Holder>> held_;
    std::map<Local const*, std::vector<Block const*>> blocks_around_;
    std::vector<Block const*> blocks_; // around the current node, the innermost last
    bool is_deferred_ = false;         // the current node may run after a variable has been emptied
    std::set<Holder> operands_; // what the operands of the current node hold, as far as visited
    std::set<Holder> returned_; // what the current closure returns with `return`
};

} // namespace

void check_closure_cycles(Owner owner, Diagnostics& diagnostics)
{
    std::vector<Closure const*> closures;
    // The shared variables that could store a closure, each with a closure that captures it.
    std::vector<std::pair<Closure const*, Local*>> captured;
    for_each_expression(owner, [&](Expr const& node) {
        if (node.kind == ExprKind::closure) {
            Closure const* const closure = closures.emplace_back(&as<Closure>(node));
            for (Local* const local : closure->captures) {
                if (closure->kept && local->shared_cell && can_hold_closure(local->type)) {
                    captured.emplace_back(closure, local);
                }
            }
        }
    });
    if (captured.empty()) {
        return;
    }
    ClosureFlow flow{closures};
    for_each_root(owner, flow);
    std::set<Local const*> reported;
    for (auto const& [closure, local] : captured) {
        if (!flow.keeps_alive({local}, closure)) {
            continue;
        }
        local->is_emptied = true;
        if (flow.outlives(closure, local) && reported.insert(local).second) {
            diagnostics.add(
                diagnostic(Code::S6001, closure->span,
                           "this closure uses `{}` and is stored in it, "
                           "so neither would ever be freed",
                           local->name)
                    .at(local->span, fmt::format("`{}` declared here", local->name))
                    .note("the closure may leave the variable's block, or is passed to code that "
                          "may keep it")
                    .suggest("for recursion, declare a `func`; otherwise pass the value as a "
                             "parameter, or use a copy that a `let` has made"));
        }
    }
}

} // namespace janus::semantics
