#include "ownership/consumption.hpp"

#include <algorithm>

#include "ownership/storage.hpp"
#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"
#include "semantics/program/walk.hpp"

namespace janus::ownership {

using namespace semantics;

// -- Shared copies

std::optional<Path> copied_place(Expr const& value)
{
    if (std::optional<Path> path = path_of(value)) {
        return path;
    }
    if (value.kind == ExprKind::coalesce) {
        return copied_place(*as<Coalesce>(value).operand);
    }
    if (value.kind == ExprKind::propagate) {
        return copied_place(*as<Propagate>(value).operand);
    }
    if (Call const* const call = library_method(value, {"unwrap", "unwrap_or", "expect"})) {
        return copied_place(*call->arguments[0]);
    }
    Call const* const lookup =
        library_method(value, {"get", "get_or", "get_or_insert", "first", "last", "front", "back"});
    std::optional<Path> path = lookup ? path_of(*lookup->arguments[0]) : std::nullopt;
    if (path) {
        path->steps.push_back({PathStep::Kind::shared, value.type});
    }
    return path;
}

namespace {

/// Returns whether `part` is `whole` or lies inside it. All elements count as the same.
bool is_within(Path const& part, Path const& whole)
{
    return part.local == whole.local && part.global == whole.global &&
           part.steps.size() >= whole.steps.size() &&
           std::equal(whole.steps.begin(), whole.steps.end(), part.steps.begin(),
                      [](PathStep const& a, PathStep const& b) {
                          return a.field == b.field && a.position == b.position;
                      });
}

/// Finds the copies that still share their storage with a value when that value is changed.
class SharedCopyFinder final : public Visitor {
public:
    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        std::size_t const outer = in_scope_.size();
        if (slot->kind == ExprKind::if_ && as<If>(*slot).pattern) {
            auto& choice = as<If>(*slot);
            visit(choice.condition);
            visit_arm(*choice.condition, *choice.pattern, choice.then);
            if (choice.otherwise) {
                visit(choice.otherwise);
            }
            end_match(*choice.condition);
        } else if (slot->kind == ExprKind::match) {
            auto& match = as<Match>(*slot);
            visit(match.value);
            for (MatchArm& arm : match.arms) {
                visit_arm(*match.value, *arm.pattern, arm.body);
            }
            end_match(*match.value);
        } else if (slot->kind != ExprKind::closure) {
            for_each_child(*slot, *this);
        }
        if (slot->kind == ExprKind::option_chain) {
            end_match(*as<OptionChain>(*slot).operand);
        }
        in_scope_.resize(outer);
        for (Expr const* changed : changed_arguments(*slot)) {
            bool const is_library =
                slot->kind == ExprKind::call && is_native(*as<Call>(*slot).function);
            change(slot, *changed, !is_library || library_method(*slot, {"update"}));
        }
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::while_ && as<While>(*slot).pattern) {
            auto& loop = as<While>(*slot);
            return visit_arm(*loop.condition, *loop.pattern, loop.body);
        }
        if (slot->kind != StmtKind::defer) {
            for_each_child(*slot, *this);
        }
        if (slot->kind == StmtKind::assign) {
            visit_assignment(as<Assign>(*slot));
        } else if (slot->kind == StmtKind::let && as<Let>(*slot).value) {
            auto& let = as<Let>(*slot);
            if (let.pattern) {
                declare(*let.value, bindings_of(*let.pattern));
            } else if (let.local) {
                declare(*let.value, {let.local});
            }
        }
    }

    SharedCopies found;

private:
    void visit_assignment(Assign& assignment)
    {
        Expr const* changed = assignment.target;
        // A plain assignment replaces its target, so it changes in place only the innermost
        // collection around the target.
        if (!assignment.compound && !extended_operand(*assignment.value)) {
            while (changed && changed->kind != ExprKind::index) {
                changed = whole_of(*changed);
            }
            changed = changed ? whole_of(*changed) : nullptr;
        }
        if (changed && (holds_storage(changed->type) || changed->kind == ExprKind::index)) {
            change(&assignment, *changed, /*reaches_parts=*/false);
        }
    }

    void visit_arm(Expr const& value, Pattern& pattern, Expr*& body)
    {
        std::size_t const outer = in_scope_.size();
        if (pattern.kind != PatternKind::none) {
            declare(value, bindings_of(pattern));
        }
        visit(body);
        in_scope_.resize(outer);
    }

    static std::optional<Path> source_of(Expr const& value)
    {
        return is_scalar(value.type) || !holds_storage(value.type) ? std::nullopt
                                                                   : copied_place(value);
    }

    void declare(Expr const& value, std::vector<Local const*> locals)
    {
        auto const may_differ = [](Local const* local) {
            return local->assigned || local->reference;
        };
        if (auto source = source_of(value); source && std::ranges::none_of(locals, may_differ)) {
            std::erase_if(locals, [](Local const* local) { return is_scalar(local->type); });
            in_scope_.push_back({&value, std::move(locals), std::move(*source)});
        }
    }

    void end_match(Expr const& value)
    {
        if (auto source = source_of(value)) {
            matched_.push_back({&value, {}, std::move(*source)});
        }
    }

    /// Records the copies that share storage with `place`, which the `Call` or `Assign` `node`
    /// changes. `reaches_parts` says that the change may also modify collections inside the place.
    void change(void const* node, Expr const& place, bool reaches_parts)
    {
        std::optional<Path> const path = path_of(place);
        auto const shares = [&](SharedCopy const& copy) {
            return path && (is_within(*path, copy.source) ||
                            (reaches_parts && is_within(copy.source, *path) &&
                             holds_collection(copy.value->type)));
        };
        for (SharedCopy const& copy : in_scope_) {
            if (shares(copy)) {
                found.at_change[node].push_back(copy);
            }
        }
        for (SharedCopy const& copy : matched_) {
            if (shares(copy)) {
                found.outlived.insert(copy.value);
            }
        }
    }

    std::vector<SharedCopy> in_scope_;
    std::vector<SharedCopy> matched_;
};

} // namespace

SharedCopies find_shared_copies(Expr& body)
{
    SharedCopyFinder finder;
    Expr* root = &body;
    finder.visit(root);
    return std::move(finder.found);
}

// -- Consumed values

/// Walks one body, and records its changes in place and the transfers of values between variables.
class Consumption::Reader final : public Visitor {
public:
    Reader(Consumption& results, std::vector<Transfer>& transfers)
        : found_(results), listed_(transfers)
    {}

    using Visitor::visit;

    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::closure) {
            if (Expr* const body = as<Closure>(*slot).function->body) {
                found_.read(*body);
            }
            return;
        }
        if (Expr const* const head = extended_operand(*slot)) {
            transfer(head, {});
        } else if (slot->kind == ExprKind::if_) {
            match(as<If>(*slot).condition, as<If>(*slot).pattern);
        } else if (slot->kind == ExprKind::match) {
            for (MatchArm const& arm : as<Match>(*slot).arms) {
                match(as<Match>(*slot).value, arm.pattern);
            }
        } else if (!arguments_of(*slot).empty()) {
            visit_call(*slot);
        }
        for_each_child(*slot, *this);
    }

    void visit(Stmt*& slot) override
    {
        if (slot->kind == StmtKind::let) {
            auto const& let = as<Let>(*slot);
            match(let.value, let.pattern);
            if (let.local && !let.local->reference) {
                transfer(let.value, {nullptr, let.local});
            }
        } else if (slot->kind == StmtKind::while_) {
            match(as<While>(*slot).condition, as<While>(*slot).pattern);
        } else if (slot->kind == StmtKind::assign) {
            auto const& assignment = as<Assign>(*slot);
            std::optional<Path> const path = path_of(*assignment.target);
            // Writing an element, or `+=` on a collection or a string, changes the variable in
            // place.
            if (path && (path->has(PathStep::Kind::shared) ||
                         (assignment.compound && holds_storage(assignment.target->type)))) {
                found_.consumed_.insert(path->local);
            } else if (path && path->local && path->steps.empty()) {
                transfer(assignment.value, {nullptr, path->local});
            }
        }
        for_each_child(*slot, *this);
    }

private:
    void visit_call(Expr const& call)
    {
        for (Expr const* changed : changed_arguments(call)) {
            if (holds_storage(changed->type)) {
                found_.consumed_.insert(changed_local(*changed));
            }
        }
        auto const arguments = arguments_of(call);
        if (library_method(call, {"fold"})) {
            return transfer(arguments[1], {});
        }
        Function const* const callee = call.kind == ExprKind::call
                                           ? as<Call>(call).function
                                           : named_function(*as<CallValue>(call).callee);
        for (std::size_t at = 0; at < arguments.size(); ++at) {
            if (!callee && arguments[at]->type == call.type) {
                transfer(arguments[at], {});
            } else if (callee && at < callee->parameters.size() &&
                       found_.register_candidate(*callee, *callee->parameters[at])) {
                transfer(arguments[at], {nullptr, callee->parameters[at]});
            }
        }
    }

    void match(Expr const* value, Pattern* pattern)
    {
        if (pattern) {
            for (Local const* local : movable_bindings(*pattern)) {
                transfer(value, {nullptr, local, pattern});
            }
        }
    }

    /// Records a transfer to `target` for each place from which the value may come.
    void transfer(Expr const* value, Transfer target)
    {
        if (!value || !holds_storage(value->type)) {
            return;
        }
        for (Expr const* origin : origins_of(*value)) {
            transfer(origin, target);
        }
        std::optional<Path> const path =
            origins_of(*value).empty() ? copied_place(*value) : std::nullopt;
        if (!path) {
            return;
        }
        listed_.push_back({value, target.into, target.pattern});
        if (path->local && path->is_fixed()) {
            if (target.into) {
                found_.passed_to_.emplace(path->local, target.into);
            } else {
                found_.consumed_.insert(path->local);
            }
        }
    }

    /// Returns the expressions whose values become the value of this one, or parts of it.
    static std::vector<Expr const*> origins_of(Expr const& value)
    {
        std::vector<Expr const*> origins;
        switch (value.kind) {
        case ExprKind::if_:
            return {as<If>(value).then, as<If>(value).otherwise};
        case ExprKind::match:
            std::ranges::transform(as<Match>(value).arms, std::back_inserter(origins),
                                   &MatchArm::body);
            return origins;
        case ExprKind::block:
            return {as<Block>(value).value};
        case ExprKind::convert:
            return {as<Convert>(value).operand};
        case ExprKind::propagate:
            return {as<Propagate>(value).operand};
        case ExprKind::coalesce:
            return {as<Coalesce>(value).operand, as<Coalesce>(value).otherwise};
        case ExprKind::tuple:
            return {as<Many>(value).elements.begin(), as<Many>(value).elements.end()};
        default:
            if (Call const* const call = library_method(value, {"unwrap", "unwrap_or"})) {
                origins.push_back(call->arguments[0]);
            }
            return origins;
        }
    }

    Consumption& found_;
    std::vector<Transfer>& listed_;
};

std::vector<Transfer> const& Consumption::read(Expr& body)
{
    auto const [entry, is_new] = transfers_.try_emplace(&body);
    std::vector<Transfer>& transfers = entry->second; // Reading a closure invalidates `entry`.
    if (is_new) {
        Reader reader(*this, transfers);
        Expr* root = &body;
        reader.visit(root);
    }
    return transfers;
}

bool Consumption::is_consumed(Local const& local)
{
    std::vector<Local const*> pending{&local};
    std::unordered_set<Local const*> reached{&local};
    while (!pending.empty()) {
        Local const* const next = pending.back();
        pending.pop_back();
        // State and shared variables are never moved.
        if (next->kind > LocalKind::parameter || next->shared_cell || next->reference ||
            only_read_.contains(next)) {
            continue;
        }
        if (auto const body = body_of_.find(next); body != body_of_.end()) {
            read(*body->second);
        }
        if (consumed_.contains(next)) {
            consumed_.insert(&local);
            return true;
        }
        for (auto [at, end] = passed_to_.equal_range(next); at != end; ++at) {
            if (reached.insert(at->second).second) {
                pending.push_back(at->second);
            }
        }
    }
    only_read_.merge(reached);
    return false;
}

bool Consumption::register_candidate(Function const& function, Local const& parameter)
{
    if (!function.body || !function.result || is_trait_method(function) || parameter.reference ||
        parameter.has_alias || parameter.shared_cell || !holds_storage(parameter.type) ||
        !may_be_plain(parameter.type)) {
        return false;
    }
    // Copying all fields of a struct pays off only if the function builds the next such struct.
    Struct const* const record = parameter.type->structure;
    if (record && !record->builtin && !may_contain(function.result, parameter.type)) {
        return false;
    }
    // A method sees the changes that are made to its receiver under other names while it runs.
    Accesses const& summary = function.accesses;
    if (parameter.self &&
        (function.mutates_self || parameter.assigned || writes_anything(summary) ||
         summary.calls_values || summary.effects.has({EffectKind::unknown}) ||
         summary.resets_actor || (function.suspends && !function.only_yields) ||
         (summary.calls_impls && writes_anything(program_.of_impls)))) {
        return false;
    }
    body_of_.emplace(&parameter, function.body);
    return true;
}

bool Consumption::takes_by_value(Function const& function, Local const& parameter)
{
    return register_candidate(function, parameter) && is_consumed(parameter);
}

} // namespace janus::ownership
