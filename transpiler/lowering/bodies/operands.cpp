//! Lowers the operands of an operation: their order, their places, and the loans that they need.

#include <algorithm>

#include <fmt/format.h>

#include "lowering/bodies/parts.hpp"
#include "ownership/storage.hpp"
#include "semantics/analyse/aliasing/overlap.hpp"
#include "semantics/analyse/effects/passes.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"

namespace janus::lowering {

using namespace semantics;

// -- Order of evaluation

// C++ must never hold a reference that other code can invalidate (decision 102).
// Operands are evaluated from left to right, places are looked up last, and whatever the operation
// itself may change is passed as a copy or as a loan.

namespace {

/// Returns whether the operation gets a copy of this operand anyway.
bool is_passed_by_value(Expr const& operation, Expr const& operand)
{
    if (operation.kind == ExprKind::call_value) {
        Expr const* const callee = as<CallValue>(operation).callee;
        // Only a nested function that calls itself bypasses `janus::Function`.
        return &operand != callee && !named_function(*callee);
    }
    if (operation.kind != ExprKind::call) {
        return false;
    }
    auto const& call = as<Call>(operation);
    Function const& callee = *call.function;
    bool const is_receiver = callee.owner && !callee.is_static && &operand == call.arguments[0];
    return !is_receiver && (callee.suspends || callee.kind == FunctionKind::actor_method);
}

/// Returns whether the operand is a number or the like, which C++ copies. A parameter of a generic
/// type is a reference whatever its type argument is.
bool is_passed_as_scalar(Expr const& operation, Expr const& operand)
{
    if (!is_scalar(operand.type)) {
        return false;
    }
    if (operation.kind != ExprKind::call) {
        return true;
    }
    auto const& call = as<Call>(operation);
    auto const at = static_cast<std::size_t>(std::ranges::find(call.arguments, &operand) -
                                             call.arguments.begin());
    return at >= call.function->parameters.size() ||
           call.function->parameters[at]->type->kind != TypeKind::parameter;
}

/// Returns whether the operand is the `self` of a method that can refer to it throughout. A method
/// expects its `self` to change under other names, so only the storage has to last.
bool is_lasting_receiver(Expr const& operation, Expr const& operand)
{
    if (operation.kind != ExprKind::call) {
        return false;
    }
    auto const& call = as<Call>(operation);
    // A trait object is freed when its handle is replaced.
    return call.function->kind == FunctionKind::method && !call.function->is_static &&
           &operand == call.arguments[0] && is_stored(operand) && !can_move(operand) &&
           operand.type->kind != TypeKind::dyn;
}

} // namespace

cpp::Expr Operands::snapshot(Expr const& value, cpp::Expr text) const
{
    if (value.type->kind != TypeKind::slice) {
        return text;
    }
    return cpp::call(module_.spell(value.type), {cpp::method(std::move(text), "list", {})});
}

/// Returns whether the argument is a view or `&dyn` of a place that another argument may change.
bool Operands::is_viewed_late(Expr const& call, Expr const& argument) const
{
    auto const arguments = semantics::arguments_of(call);
    Expr const* const place =
        arguments.empty() || !viewed_by(argument) ? nullptr : lent_place(call, argument);
    return place && std::ranges::any_of(arguments, [&](Expr* other) {
               return other != &argument && effect_of(*other) == Effect::any &&
                      is_changed_by(accesses_of(*other), *place);
           });
}

Operands::Lowered Operands::lower_operand(Operand const& operand, Effect later,
                                          Expr const* operation)
{
    Expr& expression = *operand.expression;
    if (is_void(expression.type) && !operand.borrows) {
        return {value(expression, use_store), Effect::none}; // a `janus::Unit`
    }
    if (operation && (parts_.loans.needs_loan(*operation, expression) ||
                      is_viewed_late(*operation, expression))) {
        parts_.places.save_indices(expression);
        return {.text = {},
                .effect = Effect::panics,
                .is_place = true,
                .can_move = true,
                .is_lent = true};
    }
    bool const is_place =
        operand.borrows ? path_of(expression).has_value() : operand.place && is_stored(expression);
    // C++ could copy a receiver that is passed by value before the other operands have changed it.
    bool const is_by_value = operand.use.taken && expression.type->kind != TypeKind::dyn;
    if (is_place && is_by_value && parts_.moves.can_take(expression)) {
        return {parts_.moves.moved(expression, parts_.places.place(expression, later)),
                std::min(effect_of(expression), Effect::panics), /*is_place=*/true,
                can_move(expression)};
    }
    if (is_place) {
        return {
            parts_.places.place(expression, later, operand.borrows ? Intent::change : Intent::read),
            std::min(effect_of(expression), Effect::panics), /*is_place=*/true,
            is_by_value || can_move(expression)};
    }
    cpp::Expr text = value(expression, operand.use);
    Effect const effect = is_temporary(text) ? Effect::none : effect_of(expression);
    return {std::move(text), effect};
}

/// Evaluates the operand into a local.
void Operands::keep(Operand const& operand, Lowered& lowered)
{
    TypeRef const type = operand.expression->type;
    // Later operands are already lowered, so the name must not clash with their variables.
    cpp::Expr const held = cpp::name(names_.make_for_outer_scope(hint_for(*operand.expression)));
    // A case that is sent has its own C++ type, and not that of its protocol.
    bool const is_case = operand.expression->kind == ExprKind::construct_case &&
                         lowered.text.kind == cpp::ExprKind::construct;
    std::string const spelled = is_case ? lowered.text.text : module_.spell(type);
    body_.temporaries.insert(held.text);
    add(declaration(spelled, held.text, std::move(lowered.text)));
    lowered = {operand.use.taken && !is_scalar(type) ? cpp::move(held) : held};
}

/// Returns whether the operand is a variable with storage that no other operand changes. Keeping a
/// copy of it would make the next change of the variable take linear time.
bool Operands::is_left_alone(std::vector<Operand> const& wanted, std::size_t at) const
{
    Expr& variable = *wanted[at].expression;
    constexpr std::size_t max_operands = 32; // bounds the time for a long list literal
    if (!root_of(variable) || effect_of(variable) > Effect::reads || variable.copies_objects ||
        wanted.size() > max_operands || can_move(variable) ||
        !ownership::holds_storage(variable.type)) {
        return false;
    }
    return std::ranges::none_of(wanted, [&](Operand const& other) {
        return effect_of(*other.expression) == Effect::any &&
               may_change(*other.expression, variable);
    });
}

/// Evaluates the operands that name one of `locals`, apart from the one at `except`. Returns false,
/// and does nothing, if such an operand can only be evaluated by the operation itself, or if
/// its temporary could keep a resource alive.
bool Operands::finish_reading(std::vector<Operand> const& wanted, std::vector<Lowered>& lowered,
                              std::vector<Local const*> const& locals, std::size_t except)
{
    std::vector<bool> reads;
    for (std::size_t at = 0; at < wanted.size(); ++at) {
        Expr& operand = *wanted[at].expression;
        auto const named = ownership::locals_named_in(operand);
        reads.push_back(at != except && !is_void(operand.type) && !is_temporary(lowered[at].text) &&
                        std::ranges::find_first_of(named, locals) != named.end());
        if (reads.back() && (lowered[at].is_place || operand.kind == ExprKind::closure)) {
            return false;
        }
    }
    // To keep the order of evaluation, earlier operands with an effect are evaluated as well.
    while (!reads.empty() && !reads.back()) {
        reads.pop_back();
    }
    for (std::size_t at = 0; at < reads.size(); ++at) {
        reads[at] = reads[at] ||
                    (at != except && !lowered[at].is_place && lowered[at].effect != Effect::none);
        if (reads[at] && !ownership::may_be_plain(wanted[at].expression->type)) {
            return false;
        }
    }
    for (std::size_t at = 0; at < reads.size(); ++at) {
        if (reads[at]) {
            keep(wanted[at], lowered[at]);
        }
    }
    return true;
}

/// Moves the operands that only other operands still need, as in `xs = f(xs, xs.len)`, and releases
/// the dead copies of what the operation changes.
void Operands::unshare(std::vector<Operand> const& wanted, std::vector<Lowered>& lowered,
                       Expr const* operation)
{
    for (std::size_t at = 0; at < wanted.size(); ++at) {
        Expr const& operand = *wanted[at].expression;
        if (wanted[at].use.taken && !is_temporary(lowered[at].text) &&
            parts_.moves.can_take(operand, ownership::Finality::after_operands) &&
            is_left_alone(wanted, at) && finish_reading(wanted, lowered, {root_of(operand)}, at)) {
            lowered[at].text = parts_.moves.moved(operand, std::move(lowered[at].text));
        }
        // In `(xs ++ [x], xs.len)`, the concatenation can come last if no operand has an effect.
        Binary const* const joined = ownership::as_concatenation(operand);
        if (joined && body_.liveness.finality(operand) == ownership::Finality::after_operands &&
            parts_.moves.is_owned(*joined->left) && ownership::may_be_plain(operand.type) &&
            !operand.copies_objects && !is_temporary(lowered[at].text) &&
            std::ranges::count(lowered, Effect::any, &Lowered::effect) == 0 &&
            finish_reading(wanted, lowered, {root_of(*joined->left)}, at)) {
            cpp::Expr& head = lowered[at].text.parts.end()[-2]; // of `a + b` or `appended(a, b)`
            head = parts_.moves.moved(*joined->left, std::move(head));
        }
    }
    for (ownership::SharedCopy const& copy : body_.liveness.copies_at(operation)) {
        if (body_.liveness.is_dead(copy) && ownership::may_be_plain(copy.value->type) &&
            finish_reading(wanted, lowered, copy.locals, wanted.size())) {
            parts_.moves.release(copy);
        }
    }
}

/// Returns whether an operand that is not a place has to be evaluated before the operation.
bool Operands::must_keep(std::vector<Operand> const& wanted, std::vector<Lowered> const& lowered,
                         std::size_t at, OperandOrder order) const
{
    Expr& expression = *wanted[at].expression;
    Effect const effect = lowered[at].effect;
    bool const has_moving_place = std::ranges::any_of(lowered, &Lowered::can_move);
    // An element of an array cannot move, but its lookup may panic, and so comes last too.
    auto const may_be_missing = [](Lowered const& one) {
        return one.is_place && one.effect == Effect::panics;
    };
    if (effect == Effect::any &&
        (has_moving_place || std::ranges::any_of(lowered, may_be_missing))) {
        return true;
    }
    bool const is_ordered = order == OperandOrder::left_to_right && !has_moving_place;
    for (std::size_t other = 0; other < lowered.size(); ++other) {
        // Even from left to right, C++ holds a reference to an operand that it does not copy.
        if (other > at && order_matters(effect, lowered[other].effect) &&
            (!is_ordered ||
             (!wanted[at].use.taken && may_change(*wanted[other].expression, expression)))) {
            return true;
        }
        // A copy of a collection must be made before one of its elements is looked up for writing.
        Expr const* const changed = wanted[other].expression;
        bool const is_changed =
            lowered[other].can_move && (wanted[other].borrows || lowered[other].is_lent);
        if (!is_changed || is_scalar(expression.type) || is_void(expression.type) ||
            is_temporary(lowered[at].text)) {
            continue;
        }
        Expr const* place = changed;
        while (viewed_by(*place)) {
            place = viewed_by(*place);
        }
        if (disturbance(module_.program, accesses_of(expression), *path_of(*place)).shares) {
            return true;
        }
    }
    return false;
}

/// Returns for each operand whether the operation may change it while reading it by reference.
std::vector<bool> Operands::needed_snapshots(std::vector<Operand> const& wanted,
                                             std::vector<Lowered> const& lowered,
                                             Expr const* operation) const
{
    std::vector<bool> needed(wanted.size(), false);
    for (std::size_t at = 0; operation && at < wanted.size(); ++at) {
        Expr const& operand = *wanted[at].expression;
        if (wanted[at].borrows || lowered[at].is_lent || is_void(operand.type) ||
            is_temporary(lowered[at].text) || is_passed_as_scalar(*operation, operand) ||
            is_passed_by_value(*operation, operand) || is_lasting_receiver(*operation, operand)) {
            continue;
        }
        needed[at] =
            semantics::may_change(module_.program, accesses_during(*operation, &operand), operand);
    }
    return needed;
}

std::vector<cpp::Expr> Operands::operands(std::vector<Operand> const& wanted, OperandOrder order,
                                          Expr const* operation)
{
    std::vector<Lowered> lowered;
    for (std::size_t at = 0; at < wanted.size(); ++at) {
        Effect later = Effect::none;
        if (wanted[at].place || wanted[at].borrows) {
            for (std::size_t next = at + 1; next < wanted.size(); ++next) {
                later = std::max(later, effect_of(*wanted[next].expression));
            }
        }
        Lowered one;
        Stmts before =
            collected_separately([&] { one = lower_operand(wanted[at], later, operation); });
        // An operand that needs statements forces the earlier ones to be evaluated before those.
        for (std::size_t earlier = 0; earlier < at && !before.empty(); ++earlier) {
            if (!lowered[earlier].is_place && lowered[earlier].effect != Effect::none) {
                keep(wanted[earlier], lowered[earlier]);
            }
        }
        for (cpp::Stmt& statement : before) {
            add(std::move(statement));
        }
        if (wanted[at].is_constant ||
            (!one.is_place && one.effect == Effect::reads && is_left_alone(wanted, at))) {
            one.effect = Effect::none;
        }
        lowered.push_back(std::move(one));
    }
    unshare(wanted, lowered, operation);
    std::vector<bool> needs_snapshot = needed_snapshots(wanted, lowered, operation);
    // A snapshot of a place is taken after the other operands, like the lookup of an element.
    bool names_snapshots = operation && waits(*operation);
    for (std::size_t at = 0; at < wanted.size(); ++at) {
        names_snapshots =
            names_snapshots || lowered[at].is_lent || (wanted[at].borrows && lowered[at].can_move);
        lowered[at].can_move = lowered[at].can_move || (lowered[at].is_place && needs_snapshot[at]);
    }
    for (std::size_t at = 0; at < wanted.size(); ++at) {
        if (!lowered[at].is_place && must_keep(wanted, lowered, at, order)) {
            keep(wanted[at], lowered[at]);
            needs_snapshot[at] = false;
        }
    }
    for (std::size_t at = 0; at < wanted.size(); ++at) {
        if (needs_snapshot[at] && names_snapshots) {
            keep(wanted[at], lowered[at]);
        } else if (needs_snapshot[at]) {
            lowered[at].text = cpp::call(module_.spell(wanted[at].expression->type),
                                         {std::move(lowered[at].text)});
        }
    }
    std::vector<cpp::Expr> texts;
    for (std::size_t at = 0; at < wanted.size(); ++at) {
        texts.push_back(lowered[at].is_lent ? parts_.loans.lend(*operation, *wanted[at].expression)
                                            : std::move(lowered[at].text));
    }
    return texts;
}

// -- Places

// The indices of a place such as `graph.edges[i]` are evaluated in source order. The C++ expression
// that looks up the storage comes after everything else that must run first.

cpp::Expr Places::place(Expr& expression, Effect later, Intent intent)
{
    if (auto const known = body_.evaluated.find(&expression); known != body_.evaluated.end()) {
        return known->second;
    }
    switch (expression.kind) {
    case ExprKind::field: {
        auto& made = as<FieldAccess>(expression);
        return field_of(made, place(*made.base, later, intent));
    }
    case ExprKind::tuple_element: {
        auto& made = as<TupleElement>(expression);
        return cpp::call(fmt::format("std::get<{}>", made.index),
                         {place(*made.base, later, intent)});
    }
    case ExprKind::index:
        return place_of_element(as<Index>(expression), later, intent);
    case ExprKind::call:
        // The access is checked even after a test against `null`, because an argument may have
        // reset the option.
        if (auto const& made = as<Call>(expression); is_unwrap(*made.function) && path_of(made)) {
            return cpp::method(place(*made.arguments[0], later, intent), "content", {});
        }
        return value(expression, use_read);
    default:
        return value(expression, use_read);
    }
}

cpp::Expr Places::field_of(FieldAccess const& access, cpp::Expr whole)
{
    if (access.case_) {
        std::string const type = case_type(module_, access.base->type, *access.case_);
        whole = cpp::call(fmt::format("janus::borrowed_payload<{}>", type), {std::move(whole)});
    }
    cpp::Expr held = cpp::field(std::move(whole), module_.field(*access.field));
    return access.field->boxed ? cpp::prefix("*", std::move(held)) : held;
}

cpp::Expr Places::place_of_element(Index& made, Effect later, Intent intent)
{
    bool const is_slice_element = made.base->type->kind == TypeKind::slice;
    Effect const effect =
        body_.evaluated.contains(made.index) ? Effect::none : effect_of(*made.index);
    cpp::Expr base;
    if (!body_.hoisted.contains(&made)) {
        base = place(*made.base, std::max(later, effect), is_slice_element ? Intent::read : intent);
    }
    // A slice that a call returns must be made once, and before its index.
    if (is_slice_element && !path_of(*made.base) && effect_of(*made.base) == Effect::any) {
        base = cpp::name(temporary("part", made.base->type, std::move(base)));
    }
    cpp::Expr at = value(*made.index, use_pass);
    if ((effect == Effect::any || order_matters(effect, later)) && !is_temporary(at)) {
        at = cpp::name(temporary("at", made.index->type, std::move(at)));
    }
    bool const reads = intent == Intent::read;
    if (body_.hoisted.contains(&made)) {
        return parts_.tight_loops.hoisted_element(made, reads ? "at" : "own", std::move(at));
    }
    if (is_slice_element && !reads) {
        return cpp::method(std::move(base), "change", {std::move(at)});
    }
    return parts_.values.element(made, std::move(base), std::move(at),
                                 reads && !parts_.values.is_constant(*made.base));
}

cpp::Expr Places::slice(Expr& expression)
{
    auto& made = as<Slice>(expression);
    // A view of a stored list or array can write to it, so the base is borrowed.
    bool const views = expression.type->kind == TypeKind::slice &&
                       made.base->type->kind != TypeKind::slice && path_of(*made.base);
    std::vector<Operand> wanted{{made.base, use_read, /*place=*/true, /*borrows=*/views}};
    if (made.low) {
        wanted.push_back({made.low, use_pass});
    }
    if (made.high) {
        wanted.push_back({made.high, made.exclusive ? use_pass : use_read});
    }
    auto parts = operands(wanted);
    std::vector<cpp::Expr> bounds;
    bounds.push_back(made.low ? parts[1] : cpp::number(0));
    if (made.high) {
        cpp::Expr end = parts.back();
        if (!made.exclusive) {
            end = cpp::call("janus::add", {end, cpp::number(1)});
        }
        bounds.push_back(std::move(end));
    }
    if (made.base->type == made.type && ownership::can_share_parts(made.type)) {
        bounds.insert(bounds.begin(), parts[0]);
        return cpp::call(optimisation("sublist", made.type), std::move(bounds));
    }
    if (expression.type->kind != TypeKind::slice) {
        return cpp::method(parts[0], "slice", std::move(bounds));
    }
    // A view needs an explicit end. The base then appears twice, and so must be a place or a name.
    if (!made.high) {
        cpp::Expr const whole = parts[0];
        bool const named = views || whole.kind == cpp::ExprKind::name;
        parts[0] = named ? whole : cpp::name(temporary("whole", made.base->type, whole));
        bounds.push_back(cpp::method(parts[0], "len", {}));
    }
    bounds.insert(bounds.begin(),
                  made.base->is_viewed_as_copy ? cpp::method(parts[0], "copy", {}) : parts[0]);
    return cpp::call("janus::view", std::move(bounds));
}

void Places::save_indices(Expr& place)
{
    auto const save = [&](Expr* index) {
        if (!index || (effect_of(*index) == Effect::none && is_scalar(index->type))) {
            return;
        }
        body_.evaluated.erase(index); // The expression around it may be lowered a second time.
        cpp::Expr at = value(*index, use_pass);
        body_.evaluated[index] = cpp::name(temporary("at", index->type, std::move(at)));
    };
    Expr const* const whole = viewed_by(place) ? viewed_by(place) : whole_of(place);
    if (whole && whole->type->kind == TypeKind::slice && !path_of(*whole) && !viewed_by(*whole)) {
        save(const_cast<Expr*>(whole));
    } else if (whole) {
        save_indices(const_cast<Expr&>(*whole));
    }
    if (place.kind == ExprKind::index) {
        save(as<Index>(place).index);
    } else if (place.kind == ExprKind::slice) {
        save(as<Slice>(place).low);
        save(as<Slice>(place).high);
    }
}

cpp::Expr Places::route(Expr& place)
{
    switch (place.kind) {
    case ExprKind::field: {
        auto const& made = as<FieldAccess>(place);
        std::string owner = module_.spell(made.base->type);
        if (made.case_) {
            owner += "::" + case_name(*made.case_, *made.base->type->variants);
        }
        std::string const member = fmt::format("{}::{}", owner, module_.field(*made.field));
        cpp::Expr field = cpp::method(route(*made.base), made.case_ ? "payload" : "field",
                                      {cpp::prefix("&", cpp::name(member))});
        return made.field->boxed ? cpp::method(std::move(field), "content", {}) : field;
    }
    case ExprKind::tuple_element: {
        auto const& made = as<TupleElement>(place);
        return cpp::method(route(*made.base), fmt::format("template get<{}>", made.index), {});
    }
    case ExprKind::index: {
        auto const& made = as<Index>(place);
        cpp::Expr whole = made.base->type->kind == TypeKind::slice
                              ? cpp::call("janus::place_of", {value(*made.base)})
                              : route(*made.base);
        return cpp::method(std::move(whole), made.hides_key ? "at_secret" : "at",
                           {value(*made.index, use_pass)});
    }
    case ExprKind::call:
        return cpp::method(route(*as<Call>(place).arguments[0]), "content", {});
    default: {
        Local const* const local =
            place.kind == ExprKind::local ? as<LocalRef>(place).local : nullptr;
        if (local && local->stands_for && (local->is_disturbed || !local->reference)) {
            return route(*local->stands_for);
        }
        return cpp::call("janus::place_of", {value(place)});
    }
    }
}

// -- Loans

// A loan begins after all operands have been evaluated, and ends right after the call.

bool Loans::needs_loan(Expr const& call, Expr const& argument) const
{
    Expr const* const place =
        semantics::arguments_of(call).empty() ? nullptr : lent_place(call, argument);
    if (!place) {
        return false;
    }
    // A copy of the object is enough as long as nothing changes the object.
    if (place != &argument && argument.type->kind == TypeKind::dyn) {
        return argument.type->trait->changes_objects ||
               semantics::may_change(module_.program, accesses_during(call), *place);
    }
    if (place != &argument && (place->type->kind == TypeKind::array || can_move(*place))) {
        return true;
    }
    return lending_of(module_.program, call, argument) != Lending::direct;
}

/// Declares the loan and returns its name.
std::string Loans::open_loan(std::string type, std::string_view hint, std::vector<cpp::Expr> parts)
{
    std::string const name = names_.make_for_outer_scope(hint);
    add(declaration(type, name, cpp::construct(type, std::move(parts))));
    open_loans_.push_back(name);
    return name;
}

cpp::Expr Loans::lend(Expr const& call, Expr& argument)
{
    auto const content_of = [](std::string loan) { return cpp::prefix("*", cpp::name(loan)); };
    Expr& lent = const_cast<Expr&>(*lent_place(call, argument));
    Lending const lending = lending_of(module_.program, call, argument);
    cpp::Expr target =
        lending == Lending::direct
            ? parts_.places.place(lent)
            : content_of(open_loan(lending == Lending::pinned ? "janus::Loan" : "janus::CopiedLoan",
                                   "loan", {parts_.places.route(lent)}));
    if (&lent == &argument) {
        return target;
    }
    if (argument.type->kind == TypeKind::dyn) {
        std::vector parts{std::move(target)};
        if (has_waiting_methods(argument.type)) {
            parts.push_back(cpp::name("true"));
        }
        return content_of(open_loan(fmt::format("janus::LentObject<{}, {}>",
                                                parts_.operators.trait_of(argument.type),
                                                module_.spell(lent.type)),
                                    "object", std::move(parts)));
    }
    // The argument is a slice of the place, which is made as usual once the place is lent.
    Expr const* replaced = &lent;
    if (lent.type->kind == TypeKind::array) {
        target = content_of(open_loan("janus::Borrowed", "elements", {std::move(target)}));
        for (replaced = &argument; viewed_by(*replaced) != &lent;) {
            replaced = viewed_by(*replaced);
        }
    }
    body_.evaluated[replaced] = std::move(target);
    cpp::Expr slice = value(argument);
    body_.evaluated.erase(replaced);
    return slice;
}

cpp::Expr Loans::end_loans(Expr const& call, cpp::Expr called)
{
    std::vector<std::string> const loans = std::exchange(open_loans_, {});
    if (loans.empty()) {
        return called;
    }
    // A call that waits has been made already, and `called` names its result.
    if (called.kind != cpp::ExprKind::name && is_void(call.type)) {
        add(cpp::expression(std::exchange(called, cpp::name(""))));
    } else if (called.kind != cpp::ExprKind::name) {
        std::string const result = names_.make("result");
        body_.temporaries.insert(result);
        add(cpp::declare("[[maybe_unused]] " + module_.spell(call.type), result,
                         std::exchange(called, cpp::name(result))));
    }
    for (auto loan = loans.rbegin(); loan != loans.rend(); ++loan) {
        add(cpp::expression(cpp::method(cpp::name(*loan), "end", {})));
    }
    return called;
}

} // namespace janus::lowering
