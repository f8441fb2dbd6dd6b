#include "semantics/workflow/saved_operands.hpp"

#include "semantics/analyse/effects/accesses.hpp"
#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/analyse/logged_secrets.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/posts.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/walk.hpp"
#include "semantics/workflow/aliases.hpp"
#include "semantics/workflow/plain_code.hpp"

namespace janus::semantics::workflow {

/// Returns whether the expression names code, a constant of the module, or a resource of the grain.
static bool is_always_available(Expr const& value)
{
    switch (value.kind) {
    case ExprKind::closure:
    case ExprKind::function_reference:
        return true;
    case ExprKind::global:
        return !as<GlobalRef>(value).global->mutable_;
    case ExprKind::local: {
        Local const& local = *as<LocalRef>(value).local;
        return local.kind == LocalKind::state && !local.mutable_ && why_not_storable(local.type);
    }
    default:
        return false;
    }
}

SavedOperands::SavedOperands(Flow& flow, Expr& operation) : flow_(flow)
{
    add_operands(operation);
}

SavedOperands::SavedOperands(Flow& flow, Assign& assignment) : flow_(flow)
{
    add_place(assignment.target);
    values_.push_back(&assignment.value);
}

void SavedOperands::add_operands(Expr& operation)
{
    std::vector<Expr*> const changed = changed_arguments(operation);
    for (Expr** const operand : operands_in_order(operation)) {
        if (std::ranges::count(changed, *operand) != 0 || (*operand)->is_matched_in_place ||
            viewed_by(**operand)) {
            add_place(*operand);
        } else {
            add_value(*operand);
        }
    }
}

/// Neither a request with its `Reply` nor an `ActorRef` can be stored, but their parts can.
void SavedOperands::add_value(Expr*& slot)
{
    bool const is_assembled_later =
        slot->kind == ExprKind::construct_case || makes_reference(*slot) ||
        (slot->kind == ExprKind::intrinsic && is_durable_call(as<IntrinsicCall>(*slot))) ||
        (slot->kind == ExprKind::convert &&
         (as<Convert>(*slot).conversion == Conversion::plain_function ||
          as<Convert>(*slot).conversion == Conversion::one_of));
    if (is_assembled_later) {
        add_operands(*slot);
    } else {
        values_.push_back(&slot);
    }
}

void SavedOperands::add_place(Expr*& slot)
{
    if (slot->kind == ExprKind::local || slot->kind == ExprKind::global) {
        return;
    }
    if (!around(*slot)) {
        return values_.push_back(&slot);
    }
    std::vector<Expr**> const operands = operands_of(*slot);
    add_place(*operands.front());
    values_.insert(values_.end(), operands.begin() + 1, operands.end());
}

std::size_t SavedOperands::count_until_last(std::function<bool(Expr*)> const& test) const
{
    std::size_t count = values_.size();
    while (count != 0 && !test(*values_[count - 1])) {
        --count;
    }
    return count;
}

void SavedOperands::split_steps(std::function<bool(Expr*)> const& has_step,
                                std::function<Expr*(Expr*)> const& split, bool is_retried)
{
    std::size_t const count = count_until_last(has_step);
    for (std::size_t at = 0; at < count; ++at) {
        *values_[at] = split(*values_[at]);
        if (at + 1 < count || is_retried) {
            save(at);
        }
    }
}

void SavedOperands::save_side_effects()
{
    // Effects outside the store may be repeated, as they are whenever a segment runs again.
    auto const acts = [](ReachedNode reached) {
        return reached.effects.has({EffectKind::sends, EffectKind::changes_grain,
                                    EffectKind::starts_actor, EffectKind::starts_task});
    };
    CodeSearch const search{flow_.nodes.environment.program, Reach::possible_calls, nullptr, false};
    std::size_t const count = count_until_last([&](Expr* value) {
        return !is_always_available(*value) &&
               (leaves(*value) || writes_anything(accesses_of(*value)) ||
                find_reached(search, {value}, acts));
    });
    for (std::size_t at = 0; at < count; ++at) {
        save(at);
    }
}

void SavedOperands::save(std::size_t position)
{
    Nodes& nodes = flow_.nodes;
    Expr*& value = *values_[position];
    std::vector<Expr*> later;
    for (Expr** const slot : std::span(values_).subspan(position + 1)) {
        later.push_back(*slot);
    }
    if (is_always_available(*value) || is_invariant(flow_, *value, &later)) {
        return;
    }
    if (!has_value(value->type)) {
        append_plain(flow_, nodes.statement(value));
        value = is_never(value->type) ? nodes.call("unreachable") : nodes.unit();
        return;
    }
    Local* const saved = nodes.constant("", value->type, value->span);
    saved->is_secret = find_node(value, reveals_secret) != nullptr;
    append_plain(flow_, nodes.let(saved, value));
    flow_.declare(saved);
    value = nodes.read(saved, value->span);
}

} // namespace janus::semantics::workflow
