// Writes a call together with the function or method that it calls.
#include "writer.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace janus::oracle {

namespace {

enum class Passing { value, callback, self, mutable_reference, view, dyn };

struct Parameter {
    Passing passing{};
    /// The type as the caller sees it, without `T` for the type argument.
    TypePointer type;
    /// The caller's place, for `self`, `&mut`, `[]T` and `&dyn`. A `&dyn` without one gets a
    /// temporary.
    std::optional<Path> lent = {};
};

struct Signature {
    std::string name;
    std::vector<Parameter> parameters = {};
    TypePointer result = nullptr;
    /// The caller's type that the callee knows as `T`, and that `T`. Both are null in plain code.
    TypePointer type_argument = nullptr;
    TypePointer type_parameter = nullptr;
    /// The callee and its callbacks must not reach these other than through the parameters.
    Roots lent_roots = {};
    /// The result is declared as `!T` instead of `T ! Oops`.
    bool any_error = false;
    /// A last parameter `depth` says how often the function calls itself.
    bool recursive = false;

    bool is_method() const { return !parameters.empty() && parameters[0].passing == Passing::self; }
    TypePointer inside(TypePointer const& type) const
    {
        return type_argument ? replace(type, type_argument, type_parameter) : type;
    }
};

/// Adds a parameter that refers to the path, if there is a way to pass the path.
bool lend(Writer& writer, Signature& signature, Path const& path)
{
    TypePointer const& type = path.type();
    // Generic code has only one `T`, so it cannot call a new method of another instance.
    bool const has_methods = type->declared_name.starts_with("Own") &&
                             signature.parameters.empty() &&
                             (!type->argument || !signature.type_argument ||
                              same(type->argument, signature.type_argument));
    bool const converts =
        type->shape == Shape::dyn || (writer.features.dyn && writer.is_counter(type));
    if (has_methods && writer.dice.chance(80)) {
        signature.parameters.push_back({Passing::self, type, path});
        if (type->argument) {
            signature.type_argument = type->argument;
        }
    } else if (converts && writer.dice.chance(80)) {
        signature.parameters.push_back({Passing::dyn, dyn_type(), path});
    } else if (is_borrowable(path)) {
        // There is no `[]u8`.
        bool const as_view =
            type->shape == Shape::list && writer.dice.chance(20) && type->name != "[u8]";
        signature.parameters.push_back(
            {as_view ? Passing::view : Passing::mutable_reference, type, path});
    } else {
        return false;
    }
    signature.lent_roots.insert(path.variable.roots.begin(), path.variable.roots.end());
    return true;
}

void add_parameter(Writer& writer, Signature& signature)
{
    if (writer.features.closures && writer.dice.chance(35)) {
        TypePointer const result = writer.dice.chance(50) ? unit_type() : writer.any_type();
        signature.parameters.push_back({Passing::callback, callback_type(writer, result)});
        return;
    }
    auto const path = pick_path(writer, [](Path const&) { return true; });
    bool const free = path && !overlap(path->variable.roots, signature.lent_roots);
    if (free && writer.dice.chance(40) && lend(writer, signature, *path)) {
        return;
    }
    // A value that is also reachable through a reference shows whether it was really copied.
    TypePointer const type = path && writer.dice.chance(70) ? path->type() : writer.any_type();
    bool const temporary = type->shape == Shape::dyn;
    signature.parameters.push_back({temporary ? Passing::dyn : Passing::value, type});
}

Signature random_signature(Writer& writer, TypePointer const& result,
                           std::optional<Path> const& lent)
{
    Signature signature{.name = writer.fresh("call") + writer.suffix, .result = result};
    signature.type_argument = writer.context.type_parameter;
    if (lent) {
        lend(writer, signature, *lent);
    }
    if (!signature.type_argument && writer.dice.chance(70)) {
        signature.type_argument = writer.type_argument;
    }
    for (std::size_t left = writer.dice.roll(3); left > 0; --left) {
        add_parameter(writer, signature);
    }
    if (signature.type_argument) {
        signature.type_parameter =
            parameter_type(writer.is_counter(signature.type_argument) && writer.dice.chance(80));
        signature.parameters.push_back({Passing::value, signature.type_argument});
    }
    return signature;
}

std::string argument_for(Writer& writer, Signature const& signature, Parameter const& parameter,
                         int depth)
{
    if (parameter.lent) {
        std::string const prefix = parameter.passing == Passing::mutable_reference ? "&mut " : "";
        writer.context.target = parameter.lent;
        return prefix + spell(writer, *parameter.lent, depth);
    }
    if (parameter.passing == Passing::dyn) {
        return construction(writer, writer.dice.pick(writer.family.records), depth);
    }
    if (parameter.passing == Passing::value) {
        return signature.type_argument ? expression(writer, parameter.type, depth)
                                       : initializer(writer, parameter.type, depth);
    }
    Nested const nested(writer);
    std::optional<Path> const& lent = signature.parameters[0].lent;
    hide(writer.context, signature.lent_roots);
    for (Variable const& variable : writer.context.scope) {
        if (variable.access == Access::callback && same(variable.type, parameter.type)) {
            return variable.name;
        }
    }
    return closure(writer, parameter.type, depth + 1, lent ? growth_around(writer, *lent) : "");
}

/// Adds the parameter to the scope of the callee, and returns its declaration.
std::string declare_parameter(Writer& writer, Signature const& signature,
                              Parameter const& parameter)
{
    if (parameter.passing == Passing::view) {
        TypePointer const element = signature.inside(parameter.type->parts[0]);
        return fill("@: []@",
                    {writer.declare("p", list_of(element), Access::view), enclosed_name(element)});
    }
    TypePointer type =
        parameter.passing == Passing::dyn ? dyn_type() : signature.inside(parameter.type);
    // A callback must stay callable, even if its type is the type argument.
    if (parameter.passing == Passing::callback && type->shape == Shape::parameter) {
        type = parameter.type;
    }
    Variable variable{parameter.passing == Passing::self ? "self" : writer.fresh("p"), type};
    variable.roots = {variable.name};
    if (parameter.lent) {
        variable.access = !is_mutable(*parameter.lent)         ? Access::reading
                          : parameter.passing == Passing::dyn  ? Access::methods
                          : parameter.passing == Passing::self ? Access::writing
                                                               : Access::borrowed;
    } else if (parameter.passing == Passing::dyn) {
        variable.access = Access::reading;
    } else if (parameter.passing == Passing::callback) {
        variable.access = Access::callback;
        for (Variable const& other : writer.context.scope) {
            if (other.is_global) {
                variable.roots.insert(other.name);
            }
        }
    }
    writer.context.scope.push_back(variable);
    if (parameter.passing == Passing::self) {
        return "self";
    }
    if (parameter.passing == Passing::mutable_reference) {
        return fill("@: &mut @", {variable.name, enclosed_name(type)});
    }
    return fill("@: @", {variable.name, type->name});
}

/// Writes statements that use each reference and each callback among the parameters.
Texts use_parameters(Writer& writer, int depth)
{
    Texts uses;
    for (Variable const& variable : std::vector(writer.context.scope)) {
        if (variable.access == Access::callback) {
            TypePointer const result = variable.type->parts.back();
            uses.push_back((result->shape == Shape::unit ? "" : "_ = ") +
                           call_of(writer, variable.name, variable.type, 0));
        } else if (auto const path = pick_path(writer, [&](Path const& each) {
                       return each.variable.name == variable.name &&
                              (is_mutable(each) || is_assignable(each));
                   })) {
            Path const place = pick_container(writer, *path);
            uses.push_back(is_mutable(place) ? mutation(writer, place, depth)
                                             : assignment(writer, place, depth));
        }
    }
    return uses;
}

/// Writes a call that passes on all parameters, which are in scope after the globals.
std::string recursive_call(Writer& writer, Signature const& signature, std::size_t globals)
{
    Texts arguments;
    for (Variable const& variable : std::span(writer.context.scope).subspan(globals)) {
        if (variable.name != "self") {
            arguments.push_back((variable.access == Access::borrowed ? "&mut " : "") +
                                variable.name);
        }
    }
    arguments.push_back("depth - 1");
    return fill("@@@(@) when depth > 0",
                {writer.context.returns->shape == Shape::unit ? "" : "_ = ",
                 signature.is_method() ? "self." : "", signature.name, join(arguments)});
}

std::string result_annotation(Signature const& signature)
{
    TypePointer const result = signature.inside(signature.result);
    if (signature.any_error && result->shape == Shape::result) {
        return " -> !" + enclosed_name(result->parts[0]);
    }
    return result->shape == Shape::unit ? "" : " -> " + result->name;
}

void write_function(Writer& writer, Signature const& signature, int depth)
{
    Nested const nested(writer);
    Context& context = writer.context;
    hide(context, signature.lent_roots);
    std::erase_if(context.scope, [](Variable const& variable) { return !variable.is_global; });
    context.target.reset();
    context.type_parameter = signature.type_parameter;
    context.returns = signature.inside(signature.result);
    context.in_loop = false;
    std::size_t const globals = context.scope.size();
    Texts parameters;
    for (Parameter const& parameter : signature.parameters) {
        parameters.push_back(declare_parameter(writer, signature, parameter));
    }
    Texts body{fill("println(\"in @\")", {signature.name}), context.may_wait ? "pause()" : ""};
    body.push_back(join(use_parameters(writer, depth), "\n"));
    if (signature.recursive) {
        parameters.push_back("depth: i64");
        body.push_back(recursive_call(writer, signature, globals));
    }
    if (writer.dice.chance(60)) {
        body.push_back(observe_scope(writer, globals));
    }
    std::string const generics = !signature.type_parameter              ? ""
                                 : signature.type_parameter->is_counter ? "[T: Counter]"
                                                                        : "[T]";
    bool const generic_owner = signature.is_method() && signature.parameters[0].type->argument;
    std::string const function = fill(
        "func @@(@)@ @", {signature.name, generic_owner ? "" : generics, join(parameters),
                          result_annotation(signature), block(function_body(writer, body, depth))});
    writer.declarations.push_back(
        !signature.is_method() ? function
        : generic_owner ? fill("impl@ Own@[T] @", {generics, writer.suffix, braces({function})})
                        : fill("impl Own@ @", {writer.suffix, braces({function})}));
}

/// Writes the last expression of a function that can fail.
std::string fallible_tail(Writer& writer, TypePointer const& result, int depth)
{
    TypePointer const content = result->parts[0];
    auto const tail = [&] { return fallible_tail(writer, result, depth - 1); };
    // The interpreter has no static types, so it cannot tell whether to wrap a value that is itself
    // a result. Such values get an explicit `Ok`.
    bool const may_be_result =
        content->shape == Shape::result || content->shape == Shape::parameter;
    switch (writer.dice.roll(depth >= 0 ? 9 : 6)) {
    case 0:
        return fill(writer.dice.one_of({"@", "Err(@)"}), {error_value(writer)});
    case 1:
    case 2:
        if (std::string call = new_call(writer, result, depth); !call.empty()) {
            return call;
        }
        return expression(writer, result, depth);
    case 6:
        if (content->shape == Shape::unit) {
            return fill("if @ @", {condition(writer, 1), block({tail()})});
        }
        [[fallthrough]];
    case 7:
        return fill("if @ do@else@end",
                    {condition(writer, 1), indented({tail()}), indented({tail()})});
    case 8:
        return match_on(writer, expression(writer, integer_type(), 0), integer_type(), tail);
    default:
        return fill(may_be_result || writer.dice.chance(30) ? "Ok(@)" : "@",
                    {expression(writer, content, depth)});
    }
}

} // namespace

std::string new_call(Writer& writer, TypePointer const& type, int depth,
                     std::optional<Path> const& lent)
{
    if (writer.functions_left <= 0) {
        return "";
    }
    --writer.functions_left;
    bool const fails = writer.features.errors && writer.dice.chance(60) &&
                       (type->shape != Shape::result || writer.dice.chance(15));
    Signature signature = random_signature(writer, fails ? result_of(type) : type, lent);
    signature.any_error = fails && writer.dice.chance(20);
    // Janus assumes that a recursive function keeps its callbacks, and limits what they may use.
    signature.recursive =
        writer.dice.chance(15) &&
        std::ranges::count(signature.parameters, Passing::callback, &Parameter::passing) == 0;
    Texts arguments;
    {
        Nested const nested(writer);
        for (Parameter const& parameter : signature.parameters) {
            arguments.push_back(argument_for(writer, signature, parameter, depth));
        }
    }
    if (signature.recursive) {
        arguments.push_back(writer.dice.digits(3));
    }
    write_function(writer, signature, depth);
    std::string callee = signature.name;
    if (signature.is_method()) {
        callee = std::exchange(arguments[0], "") + "." + callee;
    } else if (signature.type_argument && writer.dice.chance(25)) {
        callee += "[" + signature.type_argument->name + "]";
    }
    std::string const call = fill("@(@)", {callee, join(arguments)});
    Nested const nested(writer);
    if (signature.any_error) {
        writer.context.returns = nullptr; // `?` cannot turn any error into an `Oops`.
    }
    return fails ? handled(writer, call, type) : call;
}

Texts function_body(Writer& writer, Texts first_statements, int depth)
{
    Texts body = std::move(first_statements);
    TypePointer const result = writer.context.returns;
    if (writer.expressions_left > 0) {
        body.push_back(join(statements(writer, writer.dice.roll(2), depth), "\n"));
    }
    if (result->shape == Shape::unit) {
        return body;
    }
    if (result->shape != Shape::result) {
        body.push_back(
            fill(writer.dice.one_of({"@", "return @"}), {expression(writer, result, depth)}));
    } else if (result->parts[0]->shape != Shape::unit || writer.dice.chance(85)) {
        body.push_back(writer.dice.chance(80) ? fallible_tail(writer, result, depth)
                                              : "return " + fallible_tail(writer, result, -1));
    }
    return body;
}

std::string handled(Writer& writer, std::string const& result, TypePointer const& content)
{
    TypePointer const& returns = writer.context.returns;
    if (returns && returns->shape == Shape::result && writer.dice.chance(60)) {
        return fill(writer.dice.one_of({"(@?)", "((@)?)"}), {result});
    }
    if (content->shape != Shape::unit && writer.dice.chance(30)) {
        return fill("(@ ?? @)", {result, expression(writer, content, 0)});
    }
    std::string const error = writer.fresh("e");
    return fill("(@ catch |@| @)",
                {result, error,
                 block({fill("println(\"caught \", @)", {error}),
                        content->shape == Shape::unit ? "" : expression(writer, content, 0)})});
}

} // namespace janus::oracle
