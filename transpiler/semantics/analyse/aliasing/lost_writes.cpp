// Enforces that a write is never silently lost (decision 103).

#include "semantics/analyse/aliasing/passes.hpp"

#include "semantics/analyse/aliasing/overlap.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- field views
// Follows the views of an actor's `let` fields through variables and calls, so that a write
// through such a view can be rejected. Not thread-safe.

namespace {

/// Maps each variable that may hold a view of a `let` field to that field.
using FieldViews = std::unordered_map<Local const*, Local const*>;

class FieldViewSearch final : public Visitor {
public:
    explicit FieldViewSearch(FieldViews const& known) : known_(known) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        auto const is_view = [](TypeRef part) { return part->kind == TypeKind::slice; };
        // An expression of the type `never` may be or contain a `return`.
        if (found || !slot->type ||
            (slot->type->kind != TypeKind::never && !any_part(slot->type, is_view))) {
            return;
        }
        Expr const* const viewed = viewed_by(*slot);
        Local const* const root = viewed ? changed_local(*viewed) : nullptr;
        if (root && root->kind == LocalKind::state && !root->mutable_) {
            found = root;
        } else if (slot->kind == ExprKind::local && known_.contains(as<LocalRef>(*slot).local)) {
            found = known_.at(as<LocalRef>(*slot).local);
        } else if (slot->kind == ExprKind::call) {
            Function& callee = *as<Call>(*slot).function;
            if (callee.actor && callee.body && entered_.insert(&callee).second) {
                visit(callee.body);
            }
        }
        for_each_child(*slot, *this);
    }

    Local const* found = nullptr;

private:
    FieldViews const& known_;
    std::unordered_set<Function const*> entered_;
};

/// Returns a `let` field of which the value may be or hold a view, or null. The result of a call
/// counts as holding the views that the call was given.
Local const* viewed_field(Expr const& value, FieldViews const& known)
{
    FieldViewSearch search{known};
    auto* root = const_cast<Expr*>(&value);
    search.visit(root);
    return search.found;
}

/// Records the view that a `let`, a `var` or an assignment puts into a variable, if there is one.
void note_field_view(Stmt const& statement, FieldViews& known)
{
    auto const note = [&](Local const* holder, Expr const* value) {
        if (Local const* const field = holder && value ? viewed_field(*value, known) : nullptr) {
            known[holder] = field;
        }
    };
    if (statement.kind == StmtKind::let) {
        note(as<Let>(statement).local, as<Let>(statement).value);
    } else if (statement.kind == StmtKind::assign) {
        note(changed_local(*as<Assign>(statement).target), as<Assign>(statement).value);
    }
}

// -- lost writes
// Reports every write that would go into a copy of the place that the programmer meant. Not
// thread-safe for one program.

/// Returns a place that the argument copies into a trait object, although it is passed and not
/// stored: in a branch of an `if` or `match`, or in an option. Null if there is none.
Expr const* copied_object(Expr const* value, bool is_converted = false)
{
    if (!value) {
        return nullptr;
    }
    switch (value->kind) {
    case ExprKind::convert: {
        auto const& conversion = as<Convert>(*value);
        bool const makes_object = conversion.conversion == Conversion::dynamic;
        return conversion.shares ? nullptr
                                 : copied_object(conversion.operand, is_converted || makes_object);
    }
    case ExprKind::block:
        return copied_object(as<Block>(*value).value, is_converted);
    case ExprKind::if_: {
        Expr const* const found = copied_object(as<If>(*value).then, is_converted);
        return found ? found : copied_object(as<If>(*value).otherwise, is_converted);
    }
    case ExprKind::match:
        for (MatchArm const& arm : as<Match>(*value).arms) {
            if (Expr const* const found = copied_object(arm.body, is_converted)) {
                return found;
            }
        }
        return nullptr;
    default:
        return is_converted && value->type->kind != TypeKind::dyn && path_of(*value) ? value
                                                                                     : nullptr;
    }
}

/// Finds a place that a function returns as a view or a `&dyn`, but of which it can only return a
/// copy: `self.clicks` in `func counter(self) -> &dyn Counter`.
class ReturnedCopy final : public Visitor {
public:
    static Expr const* of(Function& function)
    {
        ReturnedCopy search;
        if (function.body) {
            search.check(function.body);
            search.visit(function.body);
        }
        return search.found_;
    }

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::return_) {
            check(as<Jump>(*slot).value);
        }
        if (slot->kind != ExprKind::closure) {
            for_each_child(*slot, *this);
        }
    }

private:
    /// Sets `found_` if the returned value is a copy of a place other than the function's
    /// variables.
    void check(Expr const* value)
    {
        while (value && (value->kind == ExprKind::block || is_let_else(value))) {
            value = is_let_else(value) ? as<If>(*value).then : as<Block>(*value).value;
        }
        Expr const* const viewed = value ? viewed_by(*value) : nullptr;
        bool const views_copy =
            viewed && viewed->type->kind != TypeKind::slice && !is_changeable(*viewed);
        Expr const* const copied = views_copy ? viewed : copied_object(value);
        std::optional<Path> const path = copied ? path_of(*copied) : std::nullopt;
        if (path && (!path->local || path->local->kind != LocalKind::variable)) {
            found_ = copied;
        }
    }

    Expr const* found_ = nullptr;
};

/// Returns whether the value is a copy of something that is stored elsewhere and keeps its name.
bool is_copy_of_place(Expr const& value)
{
    switch (value.kind) {
    case ExprKind::slice:
        return value.type->kind != TypeKind::slice && is_copy_of_place(*as<Slice>(value).base);
    case ExprKind::convert:
        return is_copy_of_place(*as<Convert>(value).operand);
    case ExprKind::coalesce:
        return is_copy_of_place(*as<Coalesce>(value).operand);
    case ExprKind::propagate:
        return is_copy_of_place(*as<Propagate>(value).operand);
    case ExprKind::call: {
        Function const& callee = *as<Call>(value).function;
        return callee.kind == FunctionKind::builtin &&
               (callee.name.starts_with("get") || is_unwrap(callee)) && callee.owner &&
               is_copy_of_place(*as<Call>(value).arguments[0]);
    }
    default:
        return path_of(value).has_value();
    }
}

constexpr std::string_view help_for_parameter =
    "declare the parameter as `&mut` to change the caller's value, or put it into a `var`";
constexpr std::string_view help_for_binding =
    "change the original through its own name, or put the value into a `var`";

std::string_view help_for_copy(Local const& copy)
{
    if (copy.kind == LocalKind::parameter) {
        return help_for_parameter;
    }
    return copy.copied_from.empty() ? help_for_binding : help_for_copied_part;
}

/// Reports each write that would reach only a copy of the intended value.
class LostWriteFinder final : public Visitor {
public:
    LostWriteFinder(Diagnostics& diagnostics, Actor const* actor)
        : diagnostics_(diagnostics), actor_(actor)
    {}

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::local && as<LocalRef>(*slot).local != assigned_) {
            std::uint32_t& last = last_reads_[as<LocalRef>(*slot).local];
            last = is_deferred_ ? UINT32_MAX : std::max(last, slot->span.begin + 1);
        }
        if (slot->kind == ExprKind::call_value) {
            check_call(*slot);
        }
        if (slot->kind == ExprKind::convert && as<Convert>(*slot).shares && !lent_.contains(slot)) {
            report(slot->span,
                   "a stored `&dyn` is a copy, so changing it would not change this value",
                   "remove `&mut`", nullptr);
        }
        Local const* const outer = assigned_;
        if (slot->kind == ExprKind::call) {
            auto const& call = as<Call>(*slot);
            check_call(call);
            check_copied_objects(call);
            // The length does not show a write to an element.
            if (call.function->kind == FunctionKind::builtin && call.function->name == "len" &&
                call.arguments[0]->kind == ExprKind::local &&
                !copies_.contains(as<LocalRef>(*call.arguments[0]).local)) {
                return;
            }
            for (Expr const* argument : changed_arguments(call)) {
                assigned_ = changed_local(*argument);
            }
            // A call whose result is used counts as a read, because the result may reveal the
            // write.
            if (call.type->kind != TypeKind::void_) {
                assigned_ = outer;
            }
        }
        for_each_child(*slot, *this);
        assigned_ = outer;
    }

    void visit(Stmt*& slot) override
    {
        Local const* const outer_assigned = assigned_;
        std::optional<std::uint32_t> const outer_loop = outer_loop_;
        if (slot->kind == StmtKind::assign) {
            auto const& assignment = as<Assign>(*slot);
            if (std::optional<Path> const path = path_of(*assignment.target)) {
                bool const is_through_view = path->has(PathStep::Kind::view);
                if (path->steps.empty()) {
                    copies_.erase(path->local);
                }
                Span const target = assignment.target->span;
                if (is_through_view) {
                    check_writes(accesses_during(assignment), target, /*is_through_view=*/true);
                } else {
                    check_writes(Accesses{{{*path, Access::Kind::write}}}, target,
                                 /*is_through_view=*/false);
                }
            }
            assigned_ = changed_local(*assignment.target);
        } else if (slot->kind == StmtKind::let && as<Let>(*slot).local) {
            auto const& [local, value] = std::pair{as<Let>(*slot).local, as<Let>(*slot).value};
            origins_.emplace(local, Origin::let);
            if (value && !local->name.empty() && !local->reference && !local->shared_cell &&
                !local->has_alias && is_copy_of_place(*value)) {
                copies_.insert(local);
            }
        } else if (slot->kind == StmtKind::let && as<Let>(*slot).pattern) {
            Origin const outer = std::exchange(origin_, Origin::let);
            for_each_child(*as<Let>(*slot).pattern, *this);
            origin_ = outer;
        } else if (slot->kind == StmtKind::for_) {
            Origin const outer = std::exchange(origin_, Origin::loop);
            for_each_child(*as<For>(*slot).pattern, *this);
            origin_ = outer;
        }
        if (!outer_loop_ && (slot->kind == StmtKind::for_ || slot->kind == StmtKind::while_)) {
            outer_loop_ = slot->span.begin;
        }
        bool const outer_deferred =
            std::exchange(is_deferred_, is_deferred_ || slot->kind == StmtKind::defer);
        for_each_child(*slot, *this);
        if (actor_) {
            note_field_view(*slot, field_views_);
        }
        is_deferred_ = outer_deferred;
        assigned_ = outer_assigned;
        outer_loop_ = outer_loop;
    }

    void visit_function(Function& function) override
    {
        for (Local const* parameter : function.parameters) {
            origins_.emplace(parameter, function.kind == FunctionKind::closure
                                            ? Origin::closure_parameter
                                            : Origin::parameter);
        }
        Visitor::visit_function(function);
    }

    void bind(Local& local) override { origins_.emplace(&local, origin_); }

    /// Reports the writes into a named copy that nothing reads afterwards. It is only a warning if
    /// a `let` or `var` made the copy, because the program then asked for one.
    void report_unread()
    {
        for (auto const& [local, span, noticed_from] : own_writes_) {
            if (last_reads_[local] > noticed_from) {
                continue;
            }
            std::string message = fmt::format(
                "this changes only the copy `{}`, which is not read afterwards", local->name);
            if (origins_[local] != Origin::let) {
                report(span, std::move(message), help_for_copy(*local), local);
            } else if (copies_.erase(local) != 0) {
                diagnostics_.add(
                    Diagnostic{Code::W0026, span, std::move(message)}
                        .at(local->span, fmt::format("`{}` is copied here", local->name))
                        .suggest("write it back, or refer to the original with `&mut`, or "
                                 "with a slice such as `let part: []T = list[a..<b]`"));
            }
        }
    }

private:
    /// How a local that is not a `var` got its value.
    enum class Origin { let, parameter, closure_parameter, loop, pattern };
    struct OwnWrite {
        Local const* local;
        Span span;
        std::uint32_t noticed_from; // A read at this offset or later may see the write.
    };

    void check_call(Expr const& call)
    {
        std::vector<Expr*> const changed = changed_arguments(call);
        for (Expr const* argument : arguments_of(call)) {
            if (call.kind != ExprKind::call ||
                as<Call>(call).function->kind != FunctionKind::builtin) {
                lent_.insert(argument);
            }
            if (std::ranges::count(changed, argument) != 0) {
                std::optional<Path> const path = path_of(*argument);
                if (!path) {
                    report(call.span, "this would change a copy that is dropped",
                           "put the value into a `var` first", nullptr);
                } else {
                    check_writes({{{*path, Access::Kind::write}}}, argument->span,
                                 /*is_through_view=*/false);
                }
            } else if (argument->type->kind == TypeKind::slice ||
                       argument->type->kind == TypeKind::dyn) {
                Accesses const accesses = accesses_through(call, *argument);
                check_writes(accesses, argument->span, /*is_through_view=*/true);
                if (argument->kind == ExprKind::call && call.type->kind == TypeKind::void_ &&
                    std::ranges::count(accesses.places, Access::Kind::write, &Access::kind) != 0) {
                    check_returned_copy(as<Call>(*argument));
                }
            }
        }
    }

    void check_returned_copy(Call const& getter)
    {
        if (Local const* const field = viewed_field(getter, field_views_)) {
            return report_member(getter.span, *field);
        }
        if (Expr const* const copied = ReturnedCopy::of(*getter.function)) {
            diagnostics_.add(diagnostic(Code::S0004, getter.span,
                                        "this would change the copy that `{}` returns",
                                        getter.function->name)
                                 .at(copied->span, "copied here")
                                 .suggest("change the original through its own name"));
        }
    }

    void check_copied_objects(Call const& call)
    {
        Function const& callee = *call.function;
        for (std::size_t at = 0; at < call.arguments.size() && at < callee.parameters.size();
             ++at) {
            if (Expr const* const copied = copied_object(call.arguments[at]);
                copied && writes_through(callee, at)) {
                report(copied->span,
                       fmt::format("`{}` would change a copy of this value", callee.name),
                       "pass the variable itself to a parameter of the type `&dyn`", nullptr);
            }
        }
    }

    void check_writes(Accesses const& accesses, Span span, bool is_through_view)
    {
        for (auto const& [path, kind] : accesses.places) {
            if (kind == Access::Kind::write && path.has(PathStep::Kind::view) &&
                field_views_.contains(path.local)) {
                return report_member(span, *field_views_.at(path.local));
            }
            // What a view or a `&dyn` in a grain's `let` refers to is lost with the activation too.
            bool const is_grain_field =
                actor_ && actor_->grain && path.local && path.local->kind == LocalKind::state;
            bool const writes_variable = kind == Access::Kind::write &&
                                         (path.local || path.global) &&
                                         (is_grain_field || !path.has(PathStep::Kind::view));
            if (writes_variable && check_write(path, span, is_through_view)) {
                return;
            }
        }
    }

    /// Reports a write into an immutable variable, and returns whether it has done so. A write into
    /// a copy that the code may read afterwards is left to `report_unread`.
    bool check_write(Path const& path, Span span, bool is_through_view)
    {
        if (path.global) {
            if (path.global->mutable_ || path.global->deferred) {
                return false;
            }
            report(span, fmt::format("this would change a copy of `{}`", path.global->name),
                   "declare it with `var`", nullptr);
            return true;
        }
        Local const* const local = path.local;
        if (copies_.contains(local)) {
            own_writes_.push_back({local, span, outer_loop_.value_or(span.begin)});
        }
        if (local->mutable_) {
            return false;
        }
        if (local->name.empty()) {
            report(span, "this would change a copy that is dropped", help_for_binding, nullptr);
            return true;
        }
        if (local->kind > LocalKind::parameter) {
            report_member(span, *local);
            return true;
        }
        auto const known = origins_.find(local);
        Origin const origin = known == origins_.end() ? Origin::pattern : known->second;
        // The elements of a collection may be changed even if the collection is not in a `var`.
        bool const is_element = std::ranges::any_of(path.steps, [](PathStep const& step) {
            return !step.field && step.kind != PathStep::Kind::removable;
        });
        if (origin == Origin::let && is_element) {
            return false;
        }
        bool const has_own_copy =
            origin == Origin::pattern || (origin == Origin::parameter && !local->shared_cell);
        if (has_own_copy && is_element && !(is_through_view && origin == Origin::parameter)) {
            own_writes_.push_back({local, span, outer_loop_.value_or(span.begin)});
            return false;
        }
        if (origin == Origin::let) {
            report(span, fmt::format("this changes `{}`, which is immutable", local->name),
                   "declare it with `var`", local);
        } else {
            report(span, fmt::format("this would change only the copy `{}`", local->name),
                   help_for_copy(*local), local);
        }
        return true;
    }

    /// Reports a write into a `let` or a parameter of an actor.
    void report_member(Span span, Local const& member)
    {
        std::string_view help = "declare it with `var`";
        if (member.kind == LocalKind::actor_parameter) {
            help = "copy the parameter into a `var`";
        } else if (actor_ && actor_->grain) {
            help = "declare it with `var`, or with `@transient var` if it need not be stored";
        }
        report(span, fmt::format("this changes `{}`, which is immutable", member.name), help,
               &member);
    }

    void report(Span span, std::string message, std::string_view help, Local const* local)
    {
        Diagnostic problem{Code::S0004, span, std::move(message)};
        if (local && !local->name.empty()) {
            problem.at(local->span, fmt::format("`{}` declared here", local->name));
        }
        diagnostics_.add(std::move(problem.suggest(std::string(help))));
    }

    Diagnostics& diagnostics_;
    Actor const* actor_; // null outside actors
    FieldViews field_views_;
    Origin origin_ = Origin::pattern;
    std::unordered_map<Local const*, Origin> origins_;
    std::unordered_map<Local const*, std::uint32_t> last_reads_; // offsets in the source
    std::vector<OwnWrite> own_writes_;
    std::unordered_set<Local const*> copies_; // a `let` or `var` that starts as a copy of a place
    bool is_deferred_ = false;                // The code runs at the end of its block.
    std::unordered_set<Expr const*> lent_;    // arguments that may stand for the caller's object
    Local const* assigned_ = nullptr;         // the variable that the current statement changes
    std::optional<std::uint32_t> outer_loop_; // offset of the outermost loop around the code
};

} // namespace

void reject_lost_writes(Owner owner, Diagnostics& diagnostics)
{
    LostWriteFinder finder{diagnostics, enclosing_actor(owner)};
    for_each_root(owner, finder);
    finder.report_unread();
}

} // namespace janus::semantics
