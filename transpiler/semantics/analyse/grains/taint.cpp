#include "semantics/analyse/grains/taint.hpp"

#include "semantics/environment/traits.hpp"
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

/// Recursive calls that permute their arguments could otherwise cause exponentially many.
constexpr std::size_t max_activations_per_call = 64;

void const* declaration_of(SentValue sent)
{
    return sent.field ? static_cast<void const*>(sent.field) : sent.message;
}

/// Returns the one instance of a protocol that has the message, or null if that is not certain.
TypeRef instance_of(SentValue sent)
{
    if (!sent.protocol || sent.protocol->open) {
        return nullptr;
    }
    auto const has_message = [&](TypeRef one) {
        return one->variants && std::ranges::any_of(one->variants->cases, [&](Case const& other) {
                   return &other == sent.message;
               });
    };
    if (sent.protocol->kind != TypeKind::one_of) {
        return has_message(sent.protocol) ? sent.protocol : nullptr;
    }
    auto const protocols = sent.protocol->arguments;
    return std::ranges::count_if(protocols, has_message) == 1
               ? *std::ranges::find_if(protocols, has_message)
               : nullptr;
}

} // namespace

bool is_message(TypeRef type)
{
    return type->kind == TypeKind::one_of ||
           (type->variants && type->variants->kind == VariantsKind::message);
}

Function const* text_method_of(Impl const& impl)
{
    auto const found = std::ranges::find_if(impl.methods, [](Function const* method) {
        return method && method->body && method->name == "to_string";
    });
    return impl.trait && impl.type && is_built_in(*impl.trait) && found != impl.methods.end()
               ? *found
               : nullptr;
}

Value Activation::read(Cell& cell)
{
    if (read_cells.insert(&cell).second) {
        cell.readers.push_back(this);
    }
    return cell.value;
}

TypeRef Activation::resolved(TypeRef type) const
{
    auto const found = type_arguments.find(type->number);
    return type->kind == TypeKind::parameter && found != type_arguments.end() ? found->second
                                                                              : type;
}

bool Value::add(Value const& other)
{
    bool has_grown = add_origin(secret, other.secret);
    has_grown |= add_origin(in_error, other.in_error);
    has_grown |= add_origin(in_part, other.in_part);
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
        facts.has_map_or_message |= is_map(part.type) || is_message(part.type);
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
    if (!facts.has_map_or_message && !facts.hides_parts) {
        value.in_part.reset();
    }
    return value;
}

// The shared cell of the declaration has the values of all instances.
Value FlowState::reference_to(SentValue sent)
{
    void const* const declaration = declaration_of(sent);
    return {.targets = {&shared(declaration), &sent_[{declaration, instance_of(sent)}]}};
}

Value FlowState::read_sent(Activation& reader, SentValue sent)
{
    void const* const declaration = declaration_of(sent);
    TypeRef const instance = instance_of(sent);
    if (!instance) {
        return reader.read(shared(declaration));
    }
    Value value = reader.read(sent_[{declaration, instance}]);
    value.add(reader.read(sent_[{declaration, nullptr}]));
    return value;
}

Value FlowState::read_key(Activation& reader, Actor const& grain)
{
    Value key;
    for (Local const* const part : grain.parameters) {
        key.add(part->is_secret ? Value::of({part->name, part->span}) : reader.read(shared(part)));
    }
    return key;
}

std::vector<Function const*> const& FlowState::text_methods_in(TypeRef type)
{
    auto const [entry, is_new] = text_methods_.try_emplace(type);
    if (!is_new) {
        return entry->second;
    }
    std::vector<TypeRef> parts;
    any_part(type, [&parts](TypeRef part) {
        if (part->kind != TypeKind::parameter) {
            parts.push_back(part);
        }
        return false;
    });
    for (Impl const& impl : program.impls) {
        auto const is_its_type = [&impl](TypeRef part) { return may_be_same(part, impl.type); };
        if (impl.type && std::ranges::any_of(parts, is_its_type) && text_method_of(impl)) {
            entry->second.push_back(text_method_of(impl));
        }
    }
    return entry->second;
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

Case const& FlowState::workflow_case(std::string_view name) const
{
    auto const protocol = std::ranges::find_if(program.variants, [](Variants const& one) {
        return !one.module && one.name == "Workflow";
    });
    assert(protocol != program.variants.end());
    return *std::ranges::find(protocol->cases, name, &Case::name);
}

Activation& FlowState::activation(Function const& function, Expr const* site,
                                  std::vector<ArgumentKind> arguments)
{
    auto& known = calls_[{&function, site}];
    if (known.size() >= max_activations_per_call && !known.contains(arguments)) {
        arguments = {{.has_secret = std::ranges::any_of(arguments, &ArgumentKind::has_secret)}};
    }
    auto const [entry, is_new] = known.try_emplace(std::move(arguments));
    Activation& made = entry->second;
    if (!is_new) {
        return made;
    }
    made.function = &function;
    made.actor = function.actor;
    for (std::size_t at = 0; at < entry->first.size(); ++at) {
        TypeRef const type = entry->first[at].type;
        if (type && may_be_same(function.parameters[at]->type, type)) {
            bind_parameters(function.parameters[at]->type, type, made.type_arguments);
        }
    }
    enqueue(made);
    return made;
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

} // namespace janus::semantics::taint
