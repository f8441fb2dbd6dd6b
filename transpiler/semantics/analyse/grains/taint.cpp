// The operations on the abstract values that follow secrets, and the effect of a call on them.

#include "semantics/analyse/grains/taint.hpp"

#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/environment/traits.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"

#include <cassert>
#include <utility>

namespace janus::semantics::taint {

// -- values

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

/// Without a limit, recursive calls that permute their arguments need exponentially many
/// activations.
constexpr std::size_t max_activations_per_call = 64;

SharedKey declaration_of(SentValue sent)
{
    return sent.field ? SharedKey(sent.field) : SharedKey(sent.message);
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
        facts.has_map_or_message |=
            is_map(part.type) || is_table(part.type) || is_message(part.type);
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
    SharedKey const declaration = declaration_of(sent);
    return {.targets = {&shared(declaration), &sent_[{declaration, instance_of(sent)}]}};
}

Value FlowState::read_sent(Activation& reader, SentValue sent)
{
    SharedKey const declaration = declaration_of(sent);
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

// -- calls
// The analysis does not see the code of a native function. Its signature says where an argument can
// go: a generic function of the library gets the values of a type parameter only from its caller.

namespace {

bool is_extern(Function const& function)
{
    return function.kind == FunctionKind::extern_;
}

/// Returns the arguments if the site names the function, and none if it calls a function value.
NodeList<Expr*> direct_arguments(Function const& function, Expr const& site)
{
    bool const is_direct = site.kind == ExprKind::call && as<Call>(site).function == &function;
    return is_direct ? as<Call>(site).arguments : NodeList<Expr*>();
}

/// Returns null for the receiver of a method such as `JwtError.message()`, which is not declared.
TypeRef declared_type(Function const& function, std::size_t parameter)
{
    return parameter < function.parameters.size() ? function.parameters[parameter]->type : nullptr;
}

/// Returns `E` if the type is `T ! E`, and otherwise null.
TypeRef error_in(TypeRef type)
{
    // The `self` of the methods of a result has the type of the prelude's struct.
    bool const is_result =
        type && (type->kind == TypeKind::result || is_library_type(type, {"Result"}));
    return is_result ? type->arguments[1] : nullptr;
}

bool mentions(TypeRef type, TypeRef parameter)
{
    std::vector<TypeRef> found;
    collect_parameters(type, found);
    return std::ranges::count(found, parameter) != 0;
}

/// Returns whether the type is a parameter such as `S: Iterable[T]`, whose parts a function reads.
bool is_iterable(TypeRef type)
{
    return type && type->kind == TypeKind::parameter &&
           std::ranges::any_of(type->bounds, &Type::open);
}

/// Returns whether the result is a test, a count or the position of an element.
bool only_measures(Function const& function)
{
    constexpr std::string_view names[] = {"binary_search", "char_count", "count", "index_of",
                                          "position"};
    return function.result->kind == TypeKind::boolean || reads_only_length(function) ||
           std::ranges::count(names, function.name) != 0;
}

/// Returns whether the parameter only goes into a digest, or a key that the program cannot read.
bool is_one_way(Function const& function, std::size_t parameter)
{
    std::string_view const name = function.cpp_name;
    return name == "janus::crypto_hmac_sha256" || name == "janus::crypto_sha256" ||
           (parameter == 0 && (name == "janus::jwt_key" || name == "janus::jwt_secret"));
}

bool is_key(Function const& function, std::size_t parameter)
{
    return parameter == 1 && function.parameters.size() > 1 &&
           function.parameters[1]->name == "key";
}

bool only_selects_entry(Function const& function, std::size_t parameter)
{
    return is_key(function, parameter) &&
           (function.name == "get" || function.name == "get_or" || function.name == "remove");
}

bool may_show(Function const& function, std::size_t parameter)
{
    if (is_extern(function)) {
        return function.result->kind != TypeKind::boolean;
    }
    // A response or a row comes from outside, but `step.ask` returns what the program has given it.
    TypeRef const type = declared_type(function, parameter);
    bool const builds_response =
        !function.suspends && is_library_type(function.result, {"HttpResponse"});
    bool const reads_outside = function.declared_effects.has({EffectKind::io}) &&
                               !builds_response && !(function.result->open && type && type->open);
    return !only_measures(function) && !is_one_way(function, parameter) && !reads_outside &&
           !only_selects_entry(function, parameter);
}

/// Returns whether the function may hand out the keys of a map in this argument.
bool may_list_keys(Function const& function, TypeRef argument)
{
    if (!argument || !(is_map(argument) || is_table(argument))) {
        return is_iterable(argument);
    }
    TypeRef const key = argument->arguments[0];
    return mentions(function.result, key) ||
           std::ranges::any_of(function.parameters, [key](Local const* one) {
               return one->type->kind == TypeKind::function && mentions(one->type, key);
           });
}

/// Returns what the function can get out of the argument.
Value as_read_by(Function const& function, std::size_t parameter, Value value)
{
    if (is_extern(function) || function.role == LibraryRole::encodes_json) {
        value.add(value.marked ? Value::of(*value.marked) : Value());
        return value.opened();
    }
    if (is_key(function, parameter) &&
        (is_map(function.parameters[0]->type) || is_table(function.owner))) {
        return value.as_part();
    }
    return may_list_keys(function, declared_type(function, parameter)) ? value.opened() : value;
}

/// Returns whether a callback with this result only steers the function, as a test or a sort key.
bool only_steers(Function const& function, TypeRef returned)
{
    return !is_extern(function) &&
           (returned->kind == TypeKind::boolean ||
            (returned->kind == TypeKind::parameter && !is_iterable(returned) &&
             !mentions(function.result, returned) &&
             !mentions(declared_type(function, 0), returned)));
}

/// Returns whether a function can make an error of this type that holds parts of its arguments.
bool may_quote_arguments(TypeRef error)
{
    return error && !error->open &&
           (!error->variants || std::ranges::any_of(error->variants->cases, [](Case const& one) {
               return !one.fields.empty();
           }));
}

} // namespace

Value Calls::call_any(Value const& function, Expr const& site, std::vector<Value>& arguments)
{
    Value result;
    for (Callable const one : function.callables) {
        result.add(call(one, site, arguments));
    }
    return result;
}

Value Calls::call(Callable callee, Expr const& site, std::vector<Value>& arguments)
{
    Function const& function = *callee.function;
    if (function.cpp_name == "janus::http_json" && !arguments.empty()) {
        if (auto const origin = as_read_by(function, 0, arguments[0]).any_secret()) {
            flow_.leaks.try_emplace({site.span.file, site.span.begin},
                                    FlowState::Leak{site.span, nullptr, *origin});
        }
    }
    Value result = function.body ? call_body(callee, &site, arguments) : Value();
    if (function.result &&
        (is_native(function) || (is_trait_method(function) && !function.module))) {
        result.add(call_native(function, site, arguments));
    }
    // A call of a trait's method also runs the method of each impl that may fit the receiver.
    if (!is_trait_method(function) || function.kind == FunctionKind::closure) {
        return result;
    }
    auto const written = direct_arguments(function, site);
    TypeRef const receiver =
        function.is_static || written.empty() ? function.owner : caller_.resolved(written[0]->type);
    bool const may_be_any =
        receiver->kind == TypeKind::dyn || receiver->kind == TypeKind::open_error;
    for (Impl const& impl : flow_.program.impls) {
        if (!impl.trait || !impl.type || impl.trait->self != function.owner ||
            !(may_be_any || may_be_same(receiver, impl.type))) {
            continue;
        }
        for (Function const* const method : impl.methods) {
            if (method && method->body && method->name == function.name) {
                result.add(call_body({method, nullptr}, &site, arguments));
            }
        }
    }
    return result;
}

Value Calls::text_of(Value const& value, TypeRef written)
{
    TypeRef const type = caller_.resolved(written);
    Value text{.secret = value.any_secret()};
    for (Function const* const method : flow_.text_methods_in(type)) {
        std::vector<Value> self{value};
        text.add(call_body({method, nullptr}, nullptr, self));
    }
    if (flow_.types.hides_parts(type)) {
        text.add(caller_.read(flow_.texts_of_unmarked));
        text.add(value.marked ? caller_.read(flow_.texts_of_marked) : Value());
    }
    return text;
}

Value Calls::defaults_in(TypeRef type)
{
    Value defaults;
    any_part(type ? caller_.resolved(type) : nullptr, [&](TypeRef part) {
        if (part->structure) {
            defaults.add(caller_.read(flow_.shared(&part->structure->fields)));
        } else if (part->variants) {
            defaults.add(caller_.read(flow_.shared(&part->variants->cases)));
        }
        return false;
    });
    return defaults;
}

Value Calls::call_body(Callable callee, Expr const* site, std::vector<Value>& arguments)
{
    Function const& function = *callee.function;
    auto const written = site ? direct_arguments(function, *site) : NodeList<Expr*>();
    std::size_t const count = std::min(arguments.size(), function.parameters.size());
    std::vector<ArgumentKind> kinds;
    for (std::size_t at = 0; at < count; ++at) {
        Value const& one = arguments[at];
        bool const is_generic = at < written.size() && function.parameters[at]->type->open;
        kinds.push_back({one.secret.has_value(), one.any_secret().has_value(),
                         one.marked.has_value(),
                         one.callables.empty() ? nullptr : one.callables.front().function,
                         is_generic ? caller_.resolved(written[at]->type) : nullptr});
    }
    Activation& inside =
        callee.creator ? *callee.creator : flow_.activation(function, site, std::move(kinds));
    for (std::size_t at = 0; at < count; ++at) {
        Local const* const parameter = function.parameters[at];
        flow_.add(inside.cells[parameter], arguments[at]);
        if (parameter->reference || parameter->self) {
            arguments[at].add(caller_.read(inside.cells[parameter]));
        }
    }
    return caller_.read(inside.cells[&function]);
}

/// Assumes that a native function may pass any argument to any callback, and may store it in any
/// argument that the function changes.
Value Calls::call_native(Function const& function, Expr const& site, std::vector<Value>& arguments)
{
    if (function.owner && is_library_type(function.owner, {"Reply", "Channel"})) {
        return call_mailbox(function, site, arguments);
    }
    Value given;
    Value stored; // what may be stored in the first argument
    Value result = read_from_runtime(function, site);
    for (std::size_t at = 0; at < arguments.size(); ++at) {
        if (takes_callback(function, at)) {
            continue;
        }
        Value const argument = as_read_by(function, at, arguments[at]);
        given.add(argument);
        if (at != 0 && !only_selects_entry(function, at) && function.name != "remove") {
            stored.add(argument);
        }
        if (may_show(function, at)) {
            result.add(shown_of(function, site, at, argument));
        }
    }
    Value const returned = run_callbacks(function, site, arguments, given);
    if (is_extern(function)
            ? function.result->kind != TypeKind::boolean
            : function.result->open || function.result->kind == TypeKind::function) {
        result.add(returned);
    }
    if (function.declared_effects.has({EffectKind::panics})) {
        // The message of `expect` and the error of `unwrap` become the reason for the exit.
        flow_.add(flow_.exit_reasons, function.owner ? stored : given);
        flow_.add(flow_.exit_reasons, given.error());
    }
    for (std::size_t at = 0; at < arguments.size(); ++at) {
        arguments[at].add(at == 0 ? stored : given);
        arguments[at].add(returned);
    }
    return result;
}

/// Returns what the result of a native function shows of one argument.
Value Calls::shown_of(Function const& function, Expr const& site, std::size_t parameter,
                      Value value)
{
    TypeRef const result = function.result;
    TypeRef const declared = declared_type(function, parameter);
    auto const written = direct_arguments(function, site);
    TypeRef const type = parameter < written.size() ? written[parameter]->type : declared;
    if (!result->open) {
        if (type && is_library_type(result, {"String"})) {
            value.add(text_of(value, type));
        }
        value.secret = value.any_secret();
    } else if (TypeRef const error = error_in(declared); error && error_in(type)) {
        if (!mentions(result, error)) { // `unwrap_or`, `ok` and `map_err` drop the error.
            return flow_.types.narrowed(std::move(value), type->arguments[0]);
        }
        if (!error_in(result)) {
            return value.error();
        }
    }
    if (declared && declared == error_in(result)) {
        return value.as_failure();
    }
    if (may_quote_arguments(error_in(result)) && function.role != LibraryRole::step) {
        value.add(value.as_failure());
    }
    return value;
}

/// Returns what the callbacks of a native function may add to its result.
Value Calls::run_callbacks(Function const& function, Expr const& site,
                           std::vector<Value> const& arguments, Value const& given)
{
    Cell& returned = caller_.cells[&site];
    for (std::size_t at = 0; at < direct_arguments(function, site).size(); ++at) {
        if (!takes_callback(function, at)) {
            continue;
        }
        auto const signature = function.parameters[at]->type->arguments;
        std::vector<Value> passed;
        for (TypeRef const parameter : signature.first(signature.size() - 1)) {
            passed.push_back(parameter == error_in(declared_type(function, 0)) ? given.error()
                                                                               : given);
            if (parameter == signature.back()) { // As in `fold`, it gets its earlier results.
                passed.back().add(caller_.read(returned));
            }
        }
        Value const value = call_any(arguments[at], site, passed);
        if (signature.back() == error_in(function.result)) {
            flow_.add(returned, value.as_failure());
        } else if (!only_steers(function, signature.back())) {
            flow_.add(returned, is_iterable(signature.back()) ? value.opened() : value);
        }
    }
    return caller_.read(returned);
}

/// Returns what a library function yields that does not come from its arguments: the result of a
/// joined workflow, the keys of stored grains, or the defaults of fields.
Value Calls::read_from_runtime(Function const& function, Expr const& site)
{
    auto const written = direct_arguments(function, site);
    if (function.role == LibraryRole::step && function.name.ends_with("join")) {
        bool const names_protocol = written.size() == 2 && written[1]->type->arguments.size() == 1;
        Case const& result = flow_.workflow_case("Result");
        return flow_.read_sent(
            caller_, {&result, names_protocol ? written[1]->type->arguments[0] : nullptr});
    }
    if (function.cpp_name == "janus::grain_keys<>" ||
        function.cpp_name == "janus::grain_key_tuples<>") {
        Text const* const name = !written.empty() && written[0]->kind == ExprKind::string
                                     ? &as<Text>(*written[0])
                                     : nullptr;
        Value keys;
        for (Actor const& grain : flow_.program.actors) {
            if (grain.grain && (!name || name->value == grain.options.stored_name)) {
                keys.add(flow_.read_key(caller_, grain));
            }
        }
        return {.secret = keys.any_secret()};
    }
    bool const runs_defaults =
        effects_of_entering(function).effects.has({EffectKind::runs_defaults});
    return runs_defaults ? defaults_in(site.type) : Value();
}

Value Calls::call_mailbox(Function const& method, Expr const& site, std::vector<Value>& arguments)
{
    if (method.is_static) {
        return {.targets = {&flow_.channels}};
    }
    if (arguments.size() == 2 && method.parameters[1]->type->open) {
        bool const is_reply = is_library_type(method.owner, {"Reply"});
        flow_.deliver(is_reply ? arguments[0] : Value{.targets = {&flow_.channels}}, arguments[1],
                      site.span);
        return {};
    }
    return method.result->open ? caller_.read(flow_.channels) : Value();
}

} // namespace janus::semantics::taint
