// Finds the references and borrowed names that other code may invalidate while they are in use.

#include "semantics/analyse/aliasing/passes.hpp"

#include "semantics/analyse/aliasing/overlap.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics {

// -- exclusivity
// Checks the references that stay in use while other code runs, and reports the overlapping
// accesses that cannot be given their obvious meaning (decision 102). Not thread-safe for one
// program.

namespace {

class ExclusivityCheck final : public Visitor {
public:
    ExclusivityCheck(Program const& program, Diagnostics& diagnostics)
        : program_(program), diagnostics_(diagnostics)
    {}

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        check_arguments(*slot);
        if (slot->kind == ExprKind::block) {
            for (std::size_t at = 0; at < as<Block>(*slot).statements.size(); ++at) {
                check_scope(as<Block>(*slot), at);
            }
        }
        for_each_child(*slot, *this);
    }

private:
    void check_arguments(Expr const& call)
    {
        for (Expr const* argument : arguments_of(call)) {
            if (Expr const* const place = lent_place(call, *argument)) {
                check_loan(call, *argument, *path_of(*place));
            }
        }
    }

    void check_loan(Expr const& call, Expr const& argument, Path const& path)
    {
        Accesses const others = accesses_during(call, &argument);
        Function const* const callee =
            call.kind == ExprKind::call ? as<Call>(call).function : nullptr;
        if (callee && callee->kind == FunctionKind::builtin) {
            if (takes_callbacks(*callee) && visibly_accesses(others, path, Access::Kind::write)) {
                diagnostics_.add(
                    diagnostic(Code::S3010, call.span,
                               "`{}` is changing `{}`, and so does the function it calls",
                               callee->name, path.variable_name())
                        .suggest("make one change after the other"));
            }
            return;
        }
        if (!visibly_accesses(others, path, Access::Kind::look) &&
            !visibly_accesses(others, path, Access::Kind::copy)) {
            return;
        }
        // The call also reads the place under another name. Such a read misses the writes through
        // the argument if the callee works on a copy, or on storage that the variable has moved
        // away from.
        Lending const lending = lending_of(program_, call, argument);
        bool const is_apart = lending == Lending::copied
                                  ? visible_disturbance(others, path) || viewed_by(argument)
                                  : visible_disturbance(others, path).moves;
        if (lending != Lending::direct && is_apart &&
            visibly_accesses(accesses_through(call, argument), path, Access::Kind::write)) {
            diagnostics_.add(
                diagnostic(Code::W0020, argument.span,
                           "the call reads `{}` while this part of it is borrowed",
                           path.variable_name())
                    .note("such a read may not see what the call has written to this part")
                    .suggest("pass the position or key, and let the function use the variable"));
        }
    }

    /// Checks a `let` that refers to a place against the accesses in the rest of its block.
    void check_scope(Block& block, std::size_t statement)
    {
        if (block.statements[statement]->kind != StmtKind::let) {
            return;
        }
        auto const& let = as<Let>(*block.statements[statement]);
        if (!let.local || !let.value || !let.local->reference) {
            return;
        }
        std::optional<Path> const path = path_of(*let.value);
        if (!path || path->is_fixed()) {
            return;
        }
        Accesses rest = block.value ? accesses_of(*block.value) : Accesses{};
        for (Stmt* later : block.statements.subspan(statement + 1)) {
            rest.add(accesses_of(*later));
        }
        let.local->is_disturbed = bool(disturbance(program_, rest, *path));
    }

    Program const& program_;
    Diagnostics& diagnostics_;
};

/// The library calls `eq`, `compare` and `hash` in the middle of changing a collection.
void check_built_in_impl(Program const& program, Function const& method, Diagnostics& diagnostics)
{
    Accesses accesses = accesses_beyond_parameters(method);
    if (accesses.calls_values) {
        accesses.add(program.of_function_values);
    }
    for (auto const& [path, kind] : accesses.places) {
        if (kind != Access::Kind::write || !may_contain(path.type, method.owner) ||
            path.type->kind == TypeKind::parameter) {
            continue;
        }
        return diagnostics.add(
            diagnostic(Code::S3012, method.span,
                       "`{}` may change `{}`, which holds values of the type `{}`", method.name,
                       path.variable_name(), to_string(method.owner))
                .note("a collection calls this method while it is searched or rearranged"));
    }
}

} // namespace

void check_exclusivity(Program const& program, Owner owner, Diagnostics& diagnostics)
{
    ExclusivityCheck check{program, diagnostics};
    for_each_root(owner, check);
    Function const* const function = owner_as<Function>(owner);
    if (function && function->implements && is_built_in(*function->implements) && function->body &&
        function->name != "to_string") {
        check_built_in_impl(program, *function, diagnostics);
    }
}

// -- replaced subjects
// Finds names from a `&mut` pattern that are used after the matched value has been replaced.

namespace {

/// Returns whether two places, or two indexes, are certainly the same.
bool is_same_place(Expr const& a, Expr const& b)
{
    if (a.kind != b.kind ||
        (whole_of(a) && !(whole_of(b) && is_same_place(*whole_of(a), *whole_of(b))))) {
        return false;
    }
    switch (a.kind) {
    case ExprKind::local:
        return as<LocalRef>(a).local == as<LocalRef>(b).local;
    case ExprKind::global:
        return as<GlobalRef>(a).global == as<GlobalRef>(b).global;
    case ExprKind::integer:
        return as<Integer>(a).low == as<Integer>(b).low &&
               as<Integer>(a).high == as<Integer>(b).high;
    case ExprKind::string:
        return as<Text>(a).value == as<Text>(b).value;
    case ExprKind::field:
        return as<FieldAccess>(a).field == as<FieldAccess>(b).field;
    case ExprKind::tuple_element:
        return as<TupleElement>(a).index == as<TupleElement>(b).index;
    case ExprKind::index:
        return is_same_place(*as<Index>(a).index, *as<Index>(b).index);
    default:
        return whole_of(a) != nullptr;
    }
}

/// Returns whether `place` is in a payload, an option's content or an element inside `whole`.
bool is_lost_with(Expr const& place, Expr const& whole)
{
    bool can_vanish = false;
    for (Expr const* part = &place; Expr const* const outer = whole_of(*part); part = outer) {
        can_vanish = can_vanish || part->kind == ExprKind::call ||
                     (part->kind == ExprKind::field && as<FieldAccess>(*part).case_) ||
                     (part->kind == ExprKind::index && outer->type->kind != TypeKind::array);
        if (is_same_place(*outer, whole)) {
            return can_vanish;
        }
    }
    return false;
}

/// Reports a name that a pattern has borrowed, if it is used after its subject has been replaced.
class ReplacedSubjects final : public Visitor {
public:
    explicit ReplacedSubjects(Diagnostics& diagnostics) : diagnostics_(diagnostics) {}

    using Visitor::visit;
    void visit(Expr*& slot) override
    {
        if (slot->is_borrowed_name) {
            check_use(*slot);
        }
        if (slot->is_matched_in_place) { // The new names refer to the new value.
            has_subject_ = true;
            std::erase_if(replaced_, [&](Expr const* target) {
                return is_same_place(variable_of(*target), variable_of(*slot));
            });
        }
        if (slot->kind == ExprKind::if_) {
            visit(as<If>(*slot).condition);
            visit_alternatives({as<If>(*slot).then, as<If>(*slot).otherwise});
        } else if (slot->kind == ExprKind::match) {
            visit(as<Match>(*slot).value);
            std::vector<Expr*> parts;
            for (MatchArm const& arm : as<Match>(*slot).arms) {
                parts.insert(parts.end(), {arm.guard, arm.body});
            }
            visit_alternatives(parts);
        } else if (slot->kind == ExprKind::closure || slot->kind == ExprKind::select ||
                   slot->type->kind == TypeKind::never) {
            visit_isolated(*slot);
        } else {
            for_each_child(*slot, *this);
        }
    }
    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::defer) {
            return visit_isolated(*slot);
        }
        if (slot->kind == StmtKind::for_ && as<For>(*slot).iterable->is_matched_in_place) {
            replaced_.clear(); // The head of a loop over an array does not name the array.
        }
        for_each_child(*slot, *this);
        if (has_subject_ && slot->kind == StmtKind::assign && !as<Assign>(*slot).compound) {
            replaced_.push_back(as<Assign>(*slot).target);
        }
    }

private:
    /// Visits code whose assignments do not count for the code after it.
    template <class Node> void visit_isolated(Node& code)
    {
        std::vector<Expr const*> const before = replaced_;
        for_each_child(code, *this);
        replaced_ = before;
    }

    void visit_alternatives(std::vector<Expr*> branches)
    {
        std::vector<Expr const*> const before = replaced_;
        std::vector<Expr const*> after = before;
        for (Expr*& branch : branches) {
            if (branch) {
                visit(branch);
            }
            for (Expr const* const target : std::exchange(replaced_, before)) {
                if (std::ranges::count(after, target) == 0) {
                    after.push_back(target);
                }
            }
        }
        replaced_ = std::move(after);
    }

    void check_use(Expr const& name)
    {
        auto const found = std::ranges::find_if(
            replaced_, [&](Expr const* target) { return is_lost_with(name, *target); });
        if (found != replaced_.end()) {
            diagnostics_.add(
                diagnostic(Code::S6001, name.span,
                           "this name refers to a part of a value that has been replaced")
                    .at((*found)->span, "replaced here")
                    .suggest("copy the part with `let` before the assignment, or assign last"));
            replaced_.erase(found);
        }
    }

    Diagnostics& diagnostics_;
    bool has_subject_ = false;          // some earlier code matches a place
    std::vector<Expr const*> replaced_; // the targets of assignments that may have run
};

} // namespace

void reject_replaced_subjects(Owner owner, Diagnostics& diagnostics)
{
    ReplacedSubjects search{diagnostics};
    for_each_root(owner, search);
}

} // namespace janus::semantics
