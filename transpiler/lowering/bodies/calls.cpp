//! Lowers calls of functions, methods and function values, and the waits for their results.

#include <algorithm>
#include <span>
#include <vector>

#include <fmt/format.h>

#include "lowering/bodies/parts.hpp"
#include "lowering/cpp_code.hpp"
#include "lowering/module_context.hpp"
#include "lowering/spelling/names.hpp"
#include "lowering/values/effects.hpp"
#include "lowering/values/literals.hpp"
#include "ownership/storage.hpp"
#include "semantics/program/places.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/type.hpp"
#include "semantics/program/value_parts.hpp"

namespace janus::lowering {

using namespace semantics;

// -- Arguments of library functions

// Arguments are passed as a C++ programmer would pass them: options by name, and no defaults.

/// Appends the designated initialiser for `path`, such as "tls" or "limits.timeout".
static void add_option(cpp::Expr& options, std::string_view path, cpp::Expr value)
{
    std::size_t const dot = path.find('.');
    std::string const designator = "." + std::string(path.substr(0, dot));
    if (dot == path.npos) {
        options.parts.push_back(cpp::binary("=", cpp::name(designator), std::move(value)));
        return;
    }
    if (options.parts.empty() || options.parts.back().parts[0].text != designator) {
        options.parts.push_back(cpp::binary("=", cpp::name(designator), cpp::construct("", {})));
    }
    add_option(options.parts.back().parts[1], path.substr(dot + 1), std::move(value));
}

/// Returns whether the argument is a default of a library function. Such a default is a constant.
/// Only a default argument is written in the prelude.
static bool is_library_default(Function const& function, Expr const& argument)
{
    return !function.module && argument.span.file == function.span.file;
}

/// Returns the C++ arguments for `lowered`, which has one expression for each of `arguments`.
/// Expressions beyond those are never omitted, and those beyond the parameters follow the options.
static std::vector<cpp::Expr> library_arguments(Function const& function,
                                                std::span<Expr* const> arguments,
                                                std::vector<cpp::Expr> lowered)
{
    if (function.module) {
        return lowered;
    }
    auto const is_given = [&](std::size_t at) {
        return at >= arguments.size() || !is_library_default(function, *arguments[at]);
    };
    auto const& parameters = function.parameters;
    cpp::Expr options = cpp::construct("", {});
    std::vector<bool> is_option(lowered.size(), false);
    // `cpp_options` lists the parameters that C++ takes in a struct, separated by spaces. Each
    // entry is a path that ends with the parameter's name, and `:ms` after it marks milliseconds.
    for (std::string_view rest = function.cpp_options; !rest.empty();) {
        std::string_view const entry = rest.substr(0, rest.find(' '));
        rest.remove_prefix(std::min(entry.size() + 1, rest.size()));
        std::string_view const path = entry.substr(0, entry.find(':'));
        auto const parameter =
            std::ranges::find(parameters, path.substr(path.rfind('.') + 1), &Local::name);
        auto const at = static_cast<std::size_t>(parameter - parameters.begin());
        is_option.at(at) = true;
        if (is_given(at)) {
            add_option(options, path,
                       entry.ends_with(":ms")
                           ? cpp::call("janus::clamped_milliseconds", {lowered[at]})
                           : lowered[at]);
        }
    }
    // The struct follows the other parameters. Trailing defaults are left to the C++ declaration.
    std::vector<cpp::Expr> passed;
    std::size_t needed = 0;
    for (std::size_t at = 0; at < lowered.size(); ++at) {
        if (!is_option[at]) {
            passed.push_back(std::move(lowered[at]));
            needed = is_given(at) ? passed.size() : needed;
        }
        if (at + 1 == parameters.size() && !function.cpp_options.empty()) {
            passed.push_back(options);
            needed = options.parts.empty() ? needed : passed.size();
        }
    }
    passed.resize(needed);
    return passed;
}

/// Returns whether the C++ type of the expression may depend on a template's parameters.
static bool may_be_dependent(Expr const* value)
{
    if (!value || value->type->open) {
        return true;
    }
    if (value->kind == ExprKind::call) {
        auto const& call = as<Call>(*value);
        return !call.type_arguments.empty() || call.static_owner || call.function->actor ||
               std::ranges::any_of(call.arguments, may_be_dependent);
    }
    if (value->kind == ExprKind::field) {
        return may_be_dependent(as<FieldAccess>(*value).base);
    }
    return value->kind != ExprKind::global && value->kind != ExprKind::local &&
           value->kind != ExprKind::integer && value->kind != ExprKind::string;
}

/// Adds `template` to a method with type arguments, if C++ may need that.
static std::string library_method_name(Call const& call, std::string const& name)
{
    return name.ends_with('>') && may_be_dependent(call.arguments[0]) ? "template " + name : name;
}

// -- Foreign functions

namespace {

/// The call of an `extern func`, which may run on the blocking pool or have a stand-in.
struct ForeignCall {
    Function const& function;
    std::string callee;
    std::vector<cpp::Expr> arguments;
    /// The types of the arguments and then of the result, which matter for a generic function.
    std::vector<TypeRef> types;
};

} // namespace

static cpp::Expr real_foreign_call(ForeignCall const& call, std::vector<cpp::Expr> arguments)
{
    if (!call.function.blocking) {
        return cpp::call(call.callee, std::move(arguments));
    }
    for (std::size_t at = 0; at < arguments.size(); ++at) {
        if (borrows(call.function, at)) {
            arguments[at] = cpp::call("std::ref", {arguments[at]});
        }
    }
    cpp::Lambda work;
    work.parameters.push_back({"auto&...", "given"});
    work.body.push_back(cpp::jump("return", cpp::call(call.callee, {cpp::name("given...")})));
    arguments.insert(arguments.begin(), cpp::lambda(std::move(work)));
    return cpp::call("janus::call_blocking", std::move(arguments));
}

/// Returns the string by which the runtime finds the stand-in of a function.
static cpp::Expr stand_in_key(Function const& function)
{
    return cpp::name(lowering::quoted(
        fmt::format("{}.{}{}", function.module->path, function.prefix, function.name)));
}

/// Returns the signature as the `janus::Function` of a stand-in has it.
static std::string stand_in_signature(ModuleContext const& module, ForeignCall const& call)
{
    Function const& function = call.function;
    auto const spell = [&](TypeRef declared, TypeRef given) {
        given = given->kind == TypeKind::reference ? given->arguments[0] : given;
        return module.spell(declared->open ? given : declared);
    };
    std::string parameters;
    for (std::size_t at = 0; at < function.parameters.size(); ++at) {
        parameters += fmt::format("{}{}{}", at == 0 ? "" : ", ",
                                  spell(function.parameters[at]->type, call.types[at]),
                                  borrows(function, at) ? "&" : "");
    }
    std::string const result = spell(function.result, call.types.back());
    return fmt::format("{}({})", function.suspends ? "janus::Task<" + result + ">" : result,
                       parameters);
}

/// Returns the result of the call, or its task if the function waits.
static cpp::Expr lower_foreign_call(ModuleContext const& module, LocalNames& names,
                                    ForeignCall call)
{
    Function const& function = call.function;
    if (!module.has_stand_ins || function.result->kind == TypeKind::never) {
        return real_foreign_call(call, std::move(call.arguments));
    }
    cpp::Lambda real;
    std::vector<cpp::Expr> passed;
    names.open();
    for (Local const* const parameter : function.parameters) {
        std::string const name = names.make("passed");
        real.parameters.push_back({"auto&&", name});
        passed.push_back(cpp::name(
            parameter->reference ? name : fmt::format("std::forward<decltype({0})>({0})", name)));
    }
    names.close();
    real.body.push_back(cpp::jump("return", real_foreign_call(call, std::move(passed))));
    call.arguments.insert(call.arguments.begin(), cpp::lambda(std::move(real)));
    return cpp::method(
        cpp::call(fmt::format("janus::Replaceable<{}>", stand_in_signature(module, call)),
                  {stand_in_key(function), cpp::name(function.simulable ? "true" : "false")}),
        "call", std::move(call.arguments));
}

/// Lowers a call of an `extern func`, or of a free function of the library.
static cpp::Expr lower_native_call(ModuleContext const& module, LocalNames& names, Call const& call,
                                   std::string const& callee, std::vector<cpp::Expr> arguments)
{
    if (call.function->role == LibraryRole::installs_stand_in) {
        arguments[0] = stand_in_key(*as<FunctionRef>(*call.arguments[0]).function);
    }
    if (!call.function->foreign) {
        return cpp::call(callee, std::move(arguments));
    }
    ForeignCall foreign{*call.function, callee, std::move(arguments), {}};
    for (Expr const* const argument : call.arguments) {
        foreign.types.push_back(argument->type);
    }
    foreign.types.push_back(call.type);
    return lower_foreign_call(module, names, std::move(foreign));
}

// -- Calls

std::string_view name_hint(Expr const& expression)
{
    switch (expression.kind) {
    case ExprKind::local:
        return as<LocalRef>(expression).local->name;
    case ExprKind::field:
        return as<FieldAccess>(expression).field->name;
    case ExprKind::call:
        return as<Call>(expression).function->name;
    case ExprKind::call_value:
        return name_hint(*as<CallValue>(expression).callee);
    case ExprKind::construct_case:
        return as<ConstructCase>(expression).case_->name;
    case ExprKind::enum_case:
        return as<EnumCase>(expression).case_->name;
    case ExprKind::convert:
        return name_hint(*as<Convert>(expression).operand);
    default:
        return {};
    }
}

ResultVariable Calls::take_result_variable()
{
    return {std::exchange(body_.result_name, {}), std::exchange(body_.result_type, {}), {}};
}

cpp::Expr Calls::awaited(cpp::Expr operand, std::string const& type, AwaitNames const& hints,
                         TypeRef result, ResultVariable const& wanted)
{
    std::string const name = wanted.task.empty() ? names_.make(hints.awaitable) : wanted.task;
    add(cpp::declare(type, name, std::move(operand)));
    cpp::Expr const await = cpp::prefix("co_await ", cpp::name(name));
    if (is_void(result)) {
        add(cpp::expression(await));
        return cpp::name("");
    }
    if (wanted.name == discarded_result) {
        add(cpp::expression(cpp::call("static_cast<void>", {await})));
        return cpp::name("");
    }
    if (!wanted.name.empty()) {
        add(cpp::declare(wanted.type, wanted.name, await));
        return cpp::name(wanted.name);
    }
    return cpp::name(temporary(hints.result, result, await));
}

/// Returns the type of the variable that holds the task of `call`. `plain` is "auto" or a task.
std::string Calls::task_type(Expr const& call, std::string const& plain) const
{
    if (!module_.program.recursion.calls.contains(&call)) {
        return plain;
    }
    return "janus::RecursiveCall" + plain.substr(std::min(plain.find('<'), plain.size()));
}

void Calls::name_task(Call const& call, ResultVariable& wanted)
{
    auto const waits_inside = [](Expr const* argument) {
        return argument->kind == ExprKind::closure && as<Closure>(*argument).function->suspends;
    };
    if (call.function->suspends && std::ranges::any_of(call.arguments, waits_inside)) {
        wanted.task = names_.make(AwaitNames::of_call(call.function->name).awaitable);
    }
}

std::vector<Operand> Calls::arguments_of(Function const& function,
                                         std::span<Expr* const> arguments) const
{
    bool const by_value = function.suspends || function.kind == FunctionKind::actor_method;
    bool const deduced = (function.owner && !function.owner->arguments.empty()) ||
                         module_.names.is_overloaded(&function);
    std::vector<Operand> wanted;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        bool const self = i == 0 && function.owner && !function.is_static;
        bool const borrowed = borrows(function, i);
        bool const written = self && function.mutates_self;
        if (borrowed || written) {
            wanted.push_back({arguments[i], use_read, /*place=*/true, /*borrows=*/true});
            continue;
        }
        // A `&dyn` argument stands for the object in its place, as a receiver does.
        bool const is_place = self || arguments[i]->type->kind == TypeKind::dyn;
        bool const is_consumed =
            i < function.parameters.size() &&
            module_.consumption.takes_by_value(function, *function.parameters[i]);
        wanted.push_back({arguments[i], {deduced, is_consumed || (by_value && !self)}, is_place});
    }
    return wanted;
}

std::string Calls::type_arguments(std::span<TypeRef const> arguments) const
{
    std::string text;
    for (TypeRef argument : arguments) {
        text += (text.empty() ? "" : ", ") + module_.spell(argument);
    }
    return text.empty() ? text : fmt::format("<{}>", text);
}

std::string Calls::grain_classes(Call const& call) const
{
    std::string text;
    for (Actor const* const grain : call.grains) {
        text += (text.empty() ? "<" : ", ") + module_.spell(*grain, {});
    }
    return text.empty() ? text : text + ">";
}

namespace {

/// Returns the type arguments of the owner, followed by those of the function. They are always
/// written out, because C++ deduces nothing from a closure or a result.
std::vector<TypeRef> all_type_arguments(Call const& call)
{
    std::vector<TypeRef> all;
    collect_parameters(call.function->owner, all);
    if (!all.empty()) {
        Substitution found;
        bind_parameters(call.function->owner,
                        call.static_owner ? call.static_owner : call.arguments[0]->type, found);
        for (TypeRef& parameter : all) {
            parameter = found.at(parameter->number);
        }
    }
    all.insert(all.end(), call.type_arguments.begin(), call.type_arguments.end());
    return all;
}

/// Returns whether the runtime or hand-written C++ may return this type as a `Result<void, E>`.
bool is_result_of_void(TypeRef type)
{
    return type->kind == TypeKind::result && is_void(type->arguments[0]);
}

} // namespace

cpp::Expr Calls::call(Expr& expression)
{
    auto& made = as<Call>(expression);
    Function& function = *made.function;
    if (auto fused = parts_.pipelines.pipeline(made)) {
        return std::move(*fused);
    }
    if (body_.liveness.copies_at(&made).empty()) {
        if (auto const append = ownership::as_append(module_.program, made)) {
            parts_.reuse.append(*append);
            return cpp::name("");
        }
        if (auto update = parts_.reuse.accumulated(ownership::entry_write(made))) {
            return std::move(*update);
        }
    }
    // Hand-written C++ may return `Result<void, E>`, which is converted to the generated type.
    bool const runtime = function.kind == FunctionKind::builtin || !function.cpp_name.empty();
    if (runtime && !function.foreign && !function.suspends && is_result_of_void(made.type) &&
        function.result->kind == TypeKind::result) {
        return cpp::call(module_.spell(made.type), {call_builtin(expression)});
    }
    if (runtime && function.kind != FunctionKind::closure) {
        return call_builtin(expression);
    }
    ResultVariable wanted = take_result_variable();
    name_task(made, wanted);
    cpp::Expr callee;
    if (function.kind == FunctionKind::actor_method) {
        callee = cpp::name(module_.names.member(&function) + type_arguments(made.type_arguments));
        if (!body_.actor_object.empty()) {
            callee = cpp::arrow(cpp::name(body_.actor_object), callee.text);
        }
    } else if (!is_trait_method(function)) {
        callee =
            cpp::name(module_.spell_callee(function) + type_arguments(all_type_arguments(made)));
    } else {
        callee = cpp::name(trait_method(made));
    }
    auto arguments = in_written_order(made, arguments_of(function, made.arguments));
    // Among overloads, C++ would prefer a template to converting a lambda to `janus::Function`.
    if (module_.names.is_overloaded(&function)) {
        annotate_function_types(made, TypeKind::function, arguments);
    }
    // A method that waits keeps a reference to its receiver, which would outlive a temporary.
    if (function.suspends && function.owner && !function.is_static &&
        !is_scalar(made.arguments[0]->type) && !is_stored(*made.arguments[0]) &&
        arguments[0].kind != cpp::ExprKind::name && !function.mutates_self &&
        !module_.consumption.takes_by_value(function, *function.parameters[0])) {
        arguments[0] =
            cpp::name(temporary("receiver", made.arguments[0]->type, std::move(arguments[0])));
    }
    cpp::Expr called = cpp::call(std::move(callee), std::move(arguments));
    if (!function.suspends) {
        return called;
    }
    // The variable of the result shows the type, if there is a result. An impl that binds a trait's
    // parameter to `void` returns a `Task<>`, which must be converted for a generic caller.
    TypeRef const result =
        made.type && made.type->kind != TypeKind::never ? made.type : function.result;
    bool const may_convert = is_trait_method(function) && result->kind == TypeKind::parameter;
    std::string const task = is_void(result) || may_convert ? module_.spell_task(result) : "auto";
    return awaited(std::move(called), task_type(made, task), AwaitNames::of_call(function.name),
                   result, wanted);
}

void Calls::annotate_function_types(Call const& call, TypeKind wanted,
                                    std::vector<cpp::Expr>& parts) const
{
    for (std::size_t i = 0; i < parts.size() && i < call.function->parameters.size(); ++i) {
        Expr const& argument = *call.arguments[i];
        bool const bare =
            argument.kind == ExprKind::closure || argument.kind == ExprKind::function_reference;
        // The runtime may store what a generic function returns, so it needs a `janus::Unit`.
        TypeRef const declared = call.function->parameters[i]->type;
        bool const returns_unit = bare && declared->kind == TypeKind::function &&
                                  declared->arguments.back()->kind == TypeKind::parameter &&
                                  is_void(argument.type->arguments.back());
        if (returns_unit || (bare && declared->kind == wanted)) {
            parts[i] = cpp::construct(module_.spell(argument.type), {parts[i]});
        }
    }
}

std::vector<cpp::Expr> Calls::in_written_order(Call& call, std::vector<Operand> const& wanted)
{
    std::uint32_t last = 0;
    bool in_order = true;
    for (Expr const* argument : call.arguments) {
        if (!argument || !call.span.contains(argument->span)) {
            continue; // a default argument, or the left side of a pipe
        }
        in_order = in_order && argument->span.begin >= last;
        last = argument->span.begin;
    }
    if (in_order) {
        return operands(wanted, OperandOrder::unspecified, &call);
    }
    auto const order = written_order(call.arguments, call.span);
    std::vector<Operand> written;
    for (std::size_t const at : order) {
        written.push_back(wanted[at]);
    }
    auto made = operands(written, OperandOrder::unspecified, &call);
    std::vector<cpp::Expr> arguments(made.size());
    for (std::size_t next = 0; next < order.size(); ++next) {
        arguments[order[next]] = std::move(made[next]);
    }
    return arguments;
}

std::string Calls::trait_method(Call const& call) const
{
    std::string const& name = module_.names.simple(call.function);
    TypeRef const self = call.static_owner ? call.static_owner : call.arguments[0]->type;
    if (self->kind == TypeKind::dyn) {
        return fmt::format("{}::{}", module_.spell(*self->trait, self->arguments), name);
    }
    return module_.spell_impl(call.trait, self) +
           (call.type_arguments.empty() ? "::" : "::template ") + name +
           type_arguments(call.type_arguments);
}

std::string Calls::foreign_name(Function const& function, std::span<TypeRef const> types) const
{
    std::string name =
        function.cpp_name.empty() ? std::string(function.name) : module_.spell_function(function);
    if (function.foreign) {
        return name + type_arguments(types);
    }
    if (name.ends_with("<>")) {
        name.insert(name.size() - 1, module_.spell(types[0]));
    }
    return name;
}

/// Returns whether slices have this method. For any other method, the slice is copied to a list.
static bool is_slice_method(Function const& function)
{
    return function.mutates_self || function.name == "len" || function.name == "is_empty";
}

/// Wraps each function of several parameters that is given where the library passes one tuple.
static void spread_functions(Call const& call, std::vector<cpp::Expr>& parts)
{
    for (std::size_t i = 0; i < parts.size() && i < call.function->parameters.size(); ++i) {
        TypeRef const wanted = call.function->parameters[i]->type;
        TypeRef const given = call.arguments[i]->type;
        if (wanted->kind == TypeKind::function && given->kind == TypeKind::function &&
            given->arguments.size() > wanted->arguments.size()) {
            parts[i] = cpp::call("janus::Spread", {std::move(parts[i])});
        }
    }
}

/// Returns whether the function value can fail, apart from any conversion that is applied to it.
static bool is_fallible_function(Expr const& value)
{
    return value.kind == ExprKind::convert ? is_fallible_function(*as<Convert>(value).operand)
                                           : value.type->arguments.back()->kind == TypeKind::result;
}

cpp::Expr Calls::static_builtin(Call const& made, std::string const& name,
                                std::vector<cpp::Expr> arguments) const
{
    std::string const type = module_.spell(made.static_owner ? made.static_owner : made.type);
    if (name == "new") {
        return cpp::construct(type, {});
    }
    return cpp::call(fmt::format("{}::{}", type, name), std::move(arguments));
}

bool is_reply_method(Function const& function, std::string_view name)
{
    return function.kind == FunctionKind::builtin && function.name == name && function.owner &&
           function.owner->kind == TypeKind::structure &&
           function.owner->structure->name == "Reply";
}

/// Returns how a function of the library or of C++ uses its arguments. An argument needs its exact
/// type where C++ may deduce from it. The start of a fold, and a value that a method stores in its
/// receiver, may be moved.
static std::vector<Operand> builtin_operands(Call const& call)
{
    Function const& function = *call.function;
    bool const declared = function.owner || !function.module;
    bool const deduced = !function.generics.empty() || !declared;
    std::vector<Operand> wanted;
    for (std::size_t i = 0; i < call.arguments.size(); ++i) {
        bool const receiver = i == 0 && function.owner && !function.is_static;
        bool const is_start = i == 1 && ownership::library_method(call, {"fold"});
        Use const use{deduced || receiver, is_start || (!receiver && function.mutates_self)};
        bool const changed = (receiver && function.mutates_self) || borrows(function, i);
        wanted.push_back({call.arguments[i], use, receiver || (changed && function.foreign),
                          changed, is_library_default(function, *call.arguments[i])});
    }
    return wanted;
}

static cpp::WorkflowCall workflow_call_of(Function const& function)
{
    if (function.foreign || !function.cpp_name.starts_with("janus::workflow_")) {
        return cpp::WorkflowCall::none;
    }
    return function.cpp_name == "janus::workflow_has_failed" ? cpp::WorkflowCall::has_failed
           : function.cpp_name == "janus::workflow_error"    ? cpp::WorkflowCall::error
                                                             : cpp::WorkflowCall::other;
}

cpp::Expr Calls::call_builtin(Expr& expression)
{
    auto& made = as<Call>(expression);
    Function& function = *made.function;
    if (is_reply_method(function, "send")) {
        return parts_.intrinsics.send_reply(made);
    }
    ResultVariable wanted = take_result_variable();
    name_task(made, wanted);
    std::string const name = foreign_name(function, made.type_arguments) + grain_classes(made);
    parts_.reuse.prepare(made);
    auto parts = in_written_order(made, builtin_operands(made));
    annotate_function_types(made, TypeKind::parameter, parts); // for the initial value of `fold`
    spread_functions(made, parts);
    if (function.foreign) {
        annotate_function_types(made, TypeKind::function, parts);
    }
    if (made.in_parallel) {
        parts.push_back(cpp::name("janus::Handling::in_parallel"));
    }
    parts = library_arguments(function, made.arguments, std::move(parts));
    if (function.role == LibraryRole::serves_api) {
        parts.erase(parts.begin() + 1); // The grains are template arguments instead.
    }
    // `sim_on` deduces its result from the function, so a plain value must become a `Result` first.
    if (name == "janus::sim_on" && !is_fallible_function(*made.arguments[1])) {
        parts[1] = cpp::construct(
            fmt::format("janus::Function<{}()>", module_.spell_task(expression.type)), {parts[1]});
    }
    if (name == "janus::sleep_for") {
        parts[0] = cpp::call("janus::milliseconds", {parts[0]});
        return awaited(cpp::call("janus::sleep", std::move(parts)), "auto",
                       AwaitNames::of_call("sleep"), expression.type, wanted);
    }
    bool const through_receiver =
        !function.owner && made.arguments.size() == function.parameters.size() + 1;
    if (!function.owner && !through_receiver) {
        cpp::Expr called = lower_native_call(module_, names_, made, name, std::move(parts));
        called.workflow_call = workflow_call_of(function);
        if (!function.suspends) {
            return called;
        }
        return awaited(std::move(called), "auto", AwaitNames::of_call(function.name),
                       expression.type, wanted);
    }
    if (function.is_static) {
        return static_builtin(made, name, std::move(parts));
    }
    cpp::Expr receiver = parts[0];
    if (made.arguments[0]->type->kind == TypeKind::slice && !is_slice_method(function)) {
        receiver = cpp::method(std::move(receiver), "list", {});
    }
    parts.erase(parts.begin());
    bool const waits_for_reply = function.suspends && is_reply_method(function, "wait");
    if (waits_for_reply && !parts.empty()) {
        parts[0] = cpp::call("janus::milliseconds", {parts[0]});
    }
    // Only `close` can report that the last buffered writes have failed.
    bool const drops_close = wanted.name == discarded_result && name == "close" &&
                             is_library_type(made.arguments[0]->type, {"File"});
    cpp::Expr called = parts_.reuse.method(
        made, receiver, drops_close ? "close_or_panic" : library_method_name(made, name),
        std::move(parts));
    if (!function.suspends) {
        return called;
    }
    if (waits_for_reply) {
        return awaited(std::move(called), "auto", {"pending_reply", "reply"}, expression.type,
                       wanted);
    }
    // A method with a callback that waits returns a task, and others return any awaitable.
    return awaited(std::move(called), takes_callbacks(function) ? task_type(made, "auto") : "auto",
                   AwaitNames::of_call(function.name), expression.type, wanted);
}

cpp::Expr Calls::call_value(Expr& expression)
{
    auto& made = as<CallValue>(expression);
    ResultVariable const wanted = take_result_variable();
    std::vector<Operand> list{{made.callee, use_read, /*place=*/true}};
    for (std::size_t i = 0; i < made.arguments.size(); ++i) {
        bool const borrowed = borrows(made.callee->type, i);
        bool const is_place = borrowed || made.arguments[i]->type->kind == TypeKind::dyn;
        list.push_back({made.arguments[i], borrowed ? use_read : use_store, is_place, borrowed});
    }
    auto parts = operands(list, OperandOrder::unspecified, &made);
    cpp::Expr const callee = parts[0];
    parts.erase(parts.begin());
    cpp::Expr called = cpp::call(callee, std::move(parts));
    if (bool const suspends = made.callee->type->flag; !suspends) {
        return called;
    }
    return awaited(std::move(called), task_type(made, "auto"),
                   AwaitNames::of_call(name_hint(expression)), expression.type, wanted);
}

/// Returns the address of a free function without overloads, and otherwise a lambda that calls it.
cpp::Expr Calls::function_value(Expr& expression)
{
    auto& made = as<FunctionRef>(expression);
    Function& function = *made.function;
    if (function.kind == FunctionKind::free && !module_.names.is_overloaded(&function)) {
        return cpp::prefix(
            "&", cpp::name(module_.spell(function) + type_arguments(made.type_arguments)));
    }
    cpp::Lambda lambda;
    std::vector<cpp::Expr> arguments;
    names_.open();
    auto const parameters = expression.type->arguments.first(expression.type->arguments.size() - 1);
    for (TypeRef parameter : parameters) {
        std::string const name = names_.make("argument");
        lambda.parameters.push_back({module_.spell_parameter(parameter), name});
        arguments.push_back(cpp::name(name));
    }
    bool const method =
        function.owner && !function.is_static && function.kind == FunctionKind::builtin;
    bool const foreign = function.kind == FunctionKind::builtin || !function.cpp_name.empty();
    std::string const name =
        foreign ? foreign_name(function, made.type_arguments)
                : module_.spell_callee(function) + type_arguments(made.type_arguments);
    if (TypeRef const result = expression.type->arguments.back(); is_result_of_void(result)) {
        lambda.result = function.suspends ? module_.spell_task(result) : module_.spell(result);
    }
    if (function.kind == FunctionKind::actor_method) {
        lambda.captures.push_back("this");
        lambda.body.push_back(cpp::jump("return", cpp::call(module_.names.member(&function) +
                                                                type_arguments(made.type_arguments),
                                                            std::move(arguments))));
    } else if (function.is_static && function.owner->structure &&
               function.owner->structure->current == &function) { // `Settings.current`
        lambda.body.push_back(
            cpp::jump("return", cpp::call(module_.spell(function.owner) + "::" + name, {})));
    } else if (function.foreign) {
        auto const types = expression.type->arguments;
        ForeignCall const call{function, name, std::move(arguments), {types.begin(), types.end()}};
        lambda.body.push_back(cpp::jump("return", lower_foreign_call(module_, names_, call)));
    } else if (method) {
        cpp::Expr const receiver = arguments[0];
        arguments.erase(arguments.begin());
        lambda.body.push_back(cpp::jump("return", cpp::method(receiver, name, arguments)));
    } else {
        arguments = library_arguments(function, {}, std::move(arguments));
        lambda.body.push_back(cpp::jump("return", cpp::call(name, std::move(arguments))));
    }
    names_.close();
    return cpp::lambda(std::move(lambda));
}

} // namespace janus::lowering
