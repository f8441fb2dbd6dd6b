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

#include "semantics/analyse/effects/passes.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"

namespace janus::semantics {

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
                if (local->reference && !is_table(local->type) &&
                    (made.closure->kept || local->stands_for) && reported.insert(local).second) {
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

} // namespace janus::semantics
