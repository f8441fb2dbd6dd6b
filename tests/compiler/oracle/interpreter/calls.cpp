// Calls. The operands of the receiver and all arguments are evaluated from left to right, and only
// then are the places of the receiver and of the `&mut` and `&dyn` arguments resolved.
#include "machine.hpp"

#include <fmt/format.h>

#include <set>

namespace janus::oracle {

using ast::as;
using Kind = Value::Kind;

namespace {

std::vector<Value> evaluate_arguments(Machine& machine, ast::Call const& node, Scope scope)
{
    std::vector<Value> values;
    for (ast::Argument const& argument : node.arguments) {
        values.push_back(evaluate(machine, *argument.value, scope));
    }
    return values;
}

bool is_list_of_objects(ast::Type const& type)
{
    return type.kind == ast::TypeKind::list &&
           static_cast<ast::WrappedType const&>(type).inner->kind == ast::TypeKind::dyn;
}

/// Appends a place for each argument: the caller's own for `&mut`, `&dyn` and `[]T`, otherwise a
/// copy.
std::vector<Place> pass_arguments(Machine& machine, ast::Call const& node, Scope scope,
                                  ast::Function const& callee, std::vector<Place> places = {})
{
    std::set<Value const*> shared_lists;
    for (ast::Argument const& argument : node.arguments) {
        ast::Type const& declared = *callee.parameters[places.size()].type;
        ast::TypeKind const type = declared.kind;
        if (is_list_of_objects(declared) && ast::get_if<ast::NameExpr>(argument.value)) {
            shared_lists.insert(locate(machine, *argument.value, scope).variable);
        }
        auto const* const borrow = ast::get_if<ast::Unary>(argument.value);
        if (borrow && borrow->op == ast::UnaryOp::reference_mut) {
            places.push_back(locate(machine, *borrow->operand, scope));
        } else if (type == ast::TypeKind::dyn || type == ast::TypeKind::slice) {
            places.push_back(locate(machine, *argument.value, scope));
        } else {
            places.push_back(machine.new_variable(evaluate(machine, *argument.value, scope)));
        }
    }
    // The language passes such a list without copying its objects, which a `Value` cannot express.
    for (Place const& place : places) {
        if (shared_lists.contains(place.variable)) {
            throw Incomparable{"a list of trait objects shares them with another argument"};
        }
    }
    return places;
}

/// Runs the body of a function or a closure. Its last expression is its result, whatever the type.
Value run_body(Machine& machine, ast::Block const& body, Scope scope)
{
    try {
        return run_block(machine, body, scope);
    } catch (Return& returned) {
        return std::move(returned.value);
    }
}

/// Converts what a body returned to the declared type, which is null if there is none.
Value convert_result(Value value, ast::Type const* declared)
{
    if (!declared || declared->kind != ast::TypeKind::result || value.kind == Kind::ok ||
        value.kind == Kind::err) {
        return value;
    }
    Kind const kind = is_error(value) ? Kind::err : Kind::ok;
    return make_composite(kind, {std::move(value)});
}

std::string type_name(Value const& value)
{
    if (value.kind == Kind::integer) {
        return fmt::format("{}{}", value.integer_type.is_signed ? 'i' : 'u',
                           value.integer_type.bits);
    }
    if (value.kind == Kind::string) {
        return "String";
    }
    return value.declaration ? std::string(value.declaration->name.text) : "";
}

/// Returns any method of that name. All of them have the same parameters, because the generator
/// reuses a name only for the implementations of a trait's method.
ast::Function const* signature_of(Machine const& machine, std::string_view name)
{
    for (auto const& [key, method] : machine.methods) {
        if (key.second == name) {
            return method;
        }
    }
    return nullptr;
}

/// Runs `option?.method(…)` as a statement. The arguments are evaluated only if there is a value.
Value call_through_option(Machine& machine, ast::Call const& node, Place const& option, Scope scope)
{
    if (resolve(option).kind == Kind::null) {
        return {};
    }
    std::vector<Value> const arguments = evaluate_arguments(machine, node, scope);
    if (resolve(option).kind == Kind::null) {
        throw Incomparable{"an argument empties the option that is the receiver"};
    }
    call_library_method(machine, as<ast::Member>(*node.callee).name.text, resolve(option).parts[0],
                        arguments);
    return {};
}

Value call_method(Machine& machine, ast::Call const& node, ast::Member const& callee, Scope scope)
{
    std::string_view const name = callee.name.text;
    Place const receiver = locate(machine, *callee.base, scope);
    if (callee.optional) {
        return call_through_option(machine, node, receiver, scope);
    }
    if (ast::Function const* const signature = signature_of(machine, name)) {
        std::vector<Place> places = pass_arguments(machine, node, scope, *signature, {receiver});
        std::string const type = type_name(resolve(receiver));
        return call_function(machine, *machine.methods.at({type, name}), std::move(places));
    }
    std::vector<Value> const arguments = evaluate_arguments(machine, node, scope);
    return call_library_method(machine, name, resolve(receiver), arguments);
}

/// Calls a closure whose only argument is `&mut place`.
Value lend_to_closure(Machine& machine, Value const& closure, Place place)
{
    ast::Closure const& code = *closure.closure;
    std::string_view const name = ast::single_name(code.parameters[0].pattern).text;
    return run_body(machine, *code.body, machine.bind(closure.captured, name, std::move(place)));
}

/// Keeps the caller's scope in `Machine::callers` during a call.
class CallInProgress {
public:
    CallInProgress(Machine& machine, Scope scope) : machine_(machine)
    {
        machine.callers.push_back(scope);
    }
    CallInProgress(CallInProgress const&) = delete;
    CallInProgress& operator=(CallInProgress const&) = delete;
    ~CallInProgress() { machine_.callers.pop_back(); }

private:
    Machine& machine_;
};

} // namespace

Value call_function(Machine& machine, ast::Function const& function, std::vector<Place> arguments,
                    Scope outer)
{
    Scope scope = outer ? outer : machine.globals;
    for (std::size_t at = 0; at < arguments.size(); ++at) {
        resolve(arguments[at]); // A missing element panics here, even if the callee ignores it.
        scope = machine.bind(scope, function.parameters[at].name.text, std::move(arguments[at]));
    }
    Value result = run_body(machine, *function.body, scope);
    return function.result ? convert_result(std::move(result), function.result) : Value{};
}

Value call_closure(Machine& machine, Value const& closure, std::vector<Value> arguments)
{
    if (closure.kind == Kind::variant) {
        Value made = closure;
        made.parts = std::move(arguments);
        return made;
    }
    ast::Closure const& code = *closure.closure;
    Scope scope = closure.captured;
    for (std::size_t at = 0; at < arguments.size(); ++at) {
        matches(machine, *code.parameters[at].pattern, arguments[at], scope);
    }
    return convert_result(run_body(machine, *code.body, scope), code.result);
}

Value evaluate_call(Machine& machine, ast::Call const& node, Scope scope)
{
    CallInProgress const call(machine, scope);
    if (std::optional<Value> result = evaluate_grain_call(machine, node, scope)) {
        return *std::move(result);
    }
    if (auto const* const function =
            ast::get_if<ast::Function>(declaration_named(machine, *node.callee))) {
        return call_function(machine, *function, pass_arguments(machine, node, scope, *function),
                             bind_type_arguments(machine, function->generics, *node.callee, scope));
    }
    if (auto const* const member = ast::get_if<ast::Member>(node.callee)) {
        if (member->name.text == "int") {
            return call_library_function(machine, "random.int", {});
        }
        if (std::optional<Value> const owner = type_named(machine, *member->base, scope)) {
            return call_static_method(machine, *owner, member->name.text);
        }
        ast::Decl const* const type = declaration_named(machine, *member->base);
        if (!type) {
            return call_method(machine, node, *member, scope);
        }
        if (member->name.text == "variants") {
            Value all = make_composite(Kind::list);
            for (ast::Variant const& variant : as<ast::Variants>(*type).variants) {
                all.parts.push_back(make_variant(*type, variant.name.text));
            }
            return all;
        }
        Value made = make_variant(*type, member->name.text);
        made.parts = evaluate_arguments(machine, node, scope);
        return made;
    }
    auto const* const name = ast::get_if<ast::NameExpr>(node.callee);
    if (name && !find_binding(scope, name->name.text)) {
        return call_library_function(machine, name->name.text,
                                     evaluate_arguments(machine, node, scope));
    }
    Value const closure = evaluate(machine, *node.callee, scope);
    auto const* const borrow =
        node.arguments.size() == 1 ? ast::get_if<ast::Unary>(node.arguments[0].value) : nullptr;
    if (borrow && borrow->op == ast::UnaryOp::reference_mut) {
        return lend_to_closure(machine, closure, locate(machine, *borrow->operand, scope));
    }
    return call_closure(machine, closure, evaluate_arguments(machine, node, scope));
}

} // namespace janus::oracle
