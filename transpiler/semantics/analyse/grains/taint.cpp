#include "semantics/analyse/grains/taint.hpp"

#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/program/value_parts.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace janus::semantics::taint {

namespace {

bool add_origin(std::optional<Origin>& known, std::optional<Origin> const& other)
{
    if (known || !other) {
        return false;
    }
    known = other;
    return true;
}

template <class T> bool add_missing(std::vector<T>& known, std::vector<T> const& others)
{
    std::size_t const before = known.size();
    for (T const& one : others) {
        if (std::ranges::count(known, one) == 0) {
            known.push_back(one);
        }
    }
    return known.size() != before;
}

/// Returns whether the result is a test or a count.
bool only_measures(Function const& function)
{
    return function.result->kind == TypeKind::boolean || reads_only_length(function) ||
           function.name == "count";
}

/// Returns whether the result is a digest, or a key that the program cannot read.
bool is_one_way(Function const& function)
{
    constexpr std::string_view names[] = {"janus::crypto_hmac_sha256", "janus::crypto_sha256",
                                          "janus::jwt_key", "janus::jwt_secret"};
    return std::ranges::count(names, function.cpp_name) != 0;
}

/// Returns whether the result comes from outside, like a response or a row. A function with a
/// generic result, such as `step.run`, returns what the program has given to it.
bool reads_outside(Function const& function)
{
    return function.declared_effects.has({EffectKind::io}) &&
           (!function.result->open || function.role == LibraryRole::converts_sql_rows);
}

bool only_selects_entry(Function const& function, std::size_t parameter)
{
    return parameter == 1 && function.parameters[1]->name == "key" &&
           (function.name == "get" || function.name == "get_or" || function.name == "remove");
}

} // namespace

bool Value::add(Value const& other)
{
    bool has_grown = add_origin(secret, other.secret);
    has_grown |= add_origin(in_error, other.in_error);
    has_grown |= add_origin(marked, other.marked);
    has_grown |= add_missing(targets, other.targets);
    has_grown |= add_missing(callables, other.callables);
    return has_grown;
}

TypeFacts::Facts const& TypeFacts::of(TypeRef type)
{
    auto const [entry, is_new] = known_.try_emplace(type);
    Facts& facts = entry->second;
    if (!is_new) {
        return facts;
    }
    find_rejected_part(types_, type, [&facts](ValuePart part) -> PartVerdict {
        if (part.field && part.field->is_secret && !facts.marked) {
            facts.marked = Origin{part.field->name, part.field->span};
        }
        TypeKind const kind = part.type->kind;
        facts.has_result |= kind == TypeKind::result || is_library_type(part.type, {"Task"});
        facts.hides_parts |= kind == TypeKind::parameter || kind == TypeKind::dyn ||
                             kind == TypeKind::open_error || kind == TypeKind::function;
        if (is_library_type(part.type, {"ActorRef", "GrainRef", "Reply"})) {
            return AcceptPart{};
        }
        return InspectPart{};
    });
    return facts;
}

Value TypeFacts::narrowed(Value value, TypeRef type)
{
    if (!type) {
        return value;
    }
    if (type->kind == TypeKind::void_ || type->kind == TypeKind::never) {
        return {};
    }
    Facts const& facts = of(type);
    if (facts.marked || !facts.hides_parts) {
        value.marked = facts.marked;
    }
    if (!facts.has_result && !facts.hides_parts) {
        value.in_error.reset();
    }
    return value;
}

std::vector<Cell*> FlowState::mailboxes_for(TypeRef message)
{
    if (message->kind != TypeKind::one_of) {
        return {message->variants ? &shared(message->variants)
                : message->open   ? &generic_messages
                                  : &shared(message)};
    }
    std::vector<Cell*> cells;
    for (TypeRef const protocol : message->arguments) {
        cells.push_back(mailboxes_for(protocol).front());
    }
    return cells;
}

Case const* FlowState::workflow_case(std::string_view name) const
{
    auto const protocol = std::ranges::find_if(program.variants, [](Variants const& one) {
        return !one.module && one.name == "Workflow";
    });
    assert(protocol != program.variants.end());
    return &*std::ranges::find(protocol->cases, name, &Case::name);
}

Activation& FlowState::activation(Function const& function, Expr const* site,
                                  std::span<Value const> arguments)
{
    std::vector<bool> secrets;
    for (Value const& one : arguments) {
        secrets.push_back(one.any_secret().has_value());
        secrets.push_back(one.marked.has_value());
    }
    auto const [entry, is_new] = calls_.try_emplace({&function, site, std::move(secrets)});
    if (is_new) {
        entry->second.function = &function;
        entry->second.actor = function.actor;
        enqueue(entry->second);
    }
    return entry->second;
}

void FlowState::add(Cell& cell, Value const& value)
{
    if (cell.value.add(value)) {
        std::ranges::for_each(cell.readers, [this](Activation* reader) { enqueue(*reader); });
    }
}

void FlowState::deliver(Value const& reference, Value const& value, Span span)
{
    for (Cell* const target : reference.targets) {
        add(*target, value);
        if (target->exposed && value.any_secret()) {
            leaks.try_emplace({span.file, span.begin},
                              Leak{span, target->exposed, *value.any_secret()});
        }
    }
}

void FlowState::enqueue(Activation& activation)
{
    if (!std::exchange(activation.is_queued, true)) {
        queue.push_back(&activation);
    }
}

Shown shown_in_result(Function const& function, std::size_t parameter)
{
    if (function.kind == FunctionKind::extern_) {
        return function.result->kind == TypeKind::boolean ? Shown::nothing : Shown::all;
    }
    if (only_measures(function) || is_one_way(function) || reads_outside(function) ||
        only_selects_entry(function, parameter)) {
        return Shown::nothing;
    }
    return function.role == LibraryRole::encodes_json ? Shown::all : Shown::text;
}

} // namespace janus::semantics::taint
