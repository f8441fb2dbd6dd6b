#include "lowering/bodies/foreign_call.hpp"

#include "lowering/values/literals.hpp"

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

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
    work.parameters.push_back({"auto&...", "given", false});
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

cpp::Expr lower_foreign_call(ModuleContext const& module, LocalNames& names, ForeignCall call)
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
        real.parameters.push_back({"auto&&", name, false});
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

cpp::Expr lower_native_call(ModuleContext const& module, LocalNames& names, Call const& call,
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

} // namespace janus::lowering
