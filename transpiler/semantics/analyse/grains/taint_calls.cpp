// The analysis does not see the code of a native function. Its signature says where an argument can
// go: a generic function of the library gets the values of a type parameter only from its caller.
#include "semantics/analyse/grains/taint_calls.hpp"

#include "semantics/analyse/effects/node_effects.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::semantics::taint {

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
    constexpr std::string_view names[] = {"binary_search", "char_count", "count",
                                          "index_of",      "length",     "position"};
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
    if (!argument || !is_map(argument)) {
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
    if (is_key(function, parameter) && is_map(function.parameters[0]->type)) {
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
    Value result = function.body ? call_body(callee, &site, arguments) : Value();
    if (function.result &&
        (is_native(function) || (is_trait_method(function) && !function.module))) {
        result.add(call_native(function, site, arguments));
    }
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

/// The function may pass any argument to any callback, and store it in any other that it changes.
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

/// Returns what a library function hands back of the values that the runtime has got elsewhere.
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
