#include "lowering/declarations/cpp_functions.hpp"

#include "lowering/bodies/parts.hpp"
#include "lowering/declarations/functions.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/program/sendable.hpp"
#include "semantics/program/value_parts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::lowering {

using namespace semantics;

namespace {

/// Returns whether C++ has an implicit conversion that changes values of the type.
bool can_be_narrowed(TypeRef type)
{
    bool const is_extern_enum = type->variants && !type->variants->cpp_name.empty();
    return is_numeric(type) || is_extern_enum || type->kind == TypeKind::character ||
           type->kind == TypeKind::option || type->kind == TypeKind::tuple ||
           type->kind == TypeKind::function || type->kind == TypeKind::parameter;
}

bool holds_cpp_object(TypeRef type)
{
    return any_part(type, [](TypeRef part) {
        return part->kind == TypeKind::parameter || (part->extern_type && is_single_threaded(part));
    });
}

class CppWrapper {
public:
    CppWrapper(ModuleContext& module, Function const& function)
        : module_(module), function_(function), names_(names_around(module)),
          callee_(function.cpp_name), waits_(function.suspends && !function.blocking)
    {}

    cpp::Function run()
    {
        declare();
        for (std::size_t at = 0; at < arguments_.size(); ++at) {
            check_argument(at);
        }
        std::vector<cpp::Expr> arguments;
        std::ranges::transform(arguments_, std::back_inserter(arguments), cpp::name);
        cpp::Expr const call = cpp::call(callee_, std::move(arguments));
        check_result(waits_ ? cpp::method(call, "await_resume", {}) : call);
        lock_objects();
        // The result is converted in the same statement, because it may refer to a temporary.
        return_result(waits_ ? cpp::prefix("co_await ", call) : call);
        return std::move(made_);
    }

private:
    static cpp::Expr text(std::string_view content) { return cpp::name(lowering::quoted(content)); }

    void add(cpp::Stmt statement)
    {
        statement.span = function_.span;
        made_.body.push_back(std::move(statement));
    }

    void require(cpp::Expr condition, std::string const& problem)
    {
        add(cpp::expression(cpp::call("static_assert", {std::move(condition), text(problem)})));
    }

    void declare()
    {
        names_.open();
        probe_ = names_.take("probe");
        std::vector<std::string> const generics = type_parameters(module_, function_);
        if (callee_.ends_with("<>") && !generics.empty()) {
            callee_.insert(callee_.size() - 1, generics[0]);
        }
        made_.name = module_.names.simple(&function_);
        made_.template_head = template_head(generics);
        made_.in_header = made_.maps_lines = !generics.empty();
        made_.written = function_.span;
        made_.result = function_.blocking ? module_.spell_result(function_.result)
                                          : result_type(module_, function_);
        for (Local const* const parameter : function_.parameters) {
            char const* const passing = parameter->reference                  ? "&"
                                        : waits_ || is_small(parameter->type) ? " const"
                                                                              : " const&";
            arguments_.push_back(names_.take(parameter->name));
            made_.parameters.push_back(
                {module_.spell(parameter->type) + passing, arguments_.back(), false});
        }
    }

    /// Returns a probe of the call, in which `form` with the probe's name replaces one argument.
    cpp::Expr probe(std::size_t at, std::string_view form) const
    {
        std::vector<std::string> arguments = arguments_;
        arguments[at] = fmt::format(fmt::runtime(form), probe_);
        return cpp::name(
            fmt::format("JANUS_PROBE({}, ({}), {})", probe_, fmt::join(arguments, ", "), callee_));
    }

    void check_argument(std::size_t at)
    {
        Local const& parameter = *function_.parameters[at];
        std::string const type = module_.spell(parameter.type);
        if (parameter.reference) {
            require(cpp::call(fmt::format("janus::passes_reference<{}>", type),
                              {probe(at, "std::move({})")}),
                    fmt::format("`{}` may take `{}` as a copy or a constant; remove `&mut`, or "
                                "take only a reference",
                                callee_, parameter.name));
        } else if (can_be_narrowed(parameter.type)) {
            require(cpp::call(fmt::format("janus::passes_intact<{}>", type),
                              {probe(at, "{{{}}}"), probe(at, "{}")}),
                    fmt::format("`{}` may narrow `{}: {}`; declare the type that C++ takes",
                                callee_, parameter.name, to_string(parameter.type)));
        }
    }

    void check_result(cpp::Expr const& result)
    {
        std::string const returned = names_.make("returned");
        add(cpp::declare("using", returned, cpp::call("decltype", {result})));
        require(cpp::call(fmt::format("janus::returns_intact<{}, {}>",
                                      module_.spell_result(function_.result), returned),
                          {}),
                is_void(function_.result)
                    ? fmt::format(
                          "`{}` returns an error or a task; declare the result, or add `@waits`",
                          callee_)
                    : fmt::format(
                          "the result of `{}` does not fit `{}`; declare the type that C++ returns",
                          callee_, to_string(function_.result)));
    }

    /// The users of an object share a strand, but a `@blocking` call runs outside that strand. A
    /// lock cannot be held while a `@waits` function waits.
    void lock_objects()
    {
        std::vector<cpp::Expr> holders;
        for (std::size_t at = 0; at < arguments_.size() && !waits_; ++at) {
            if (holds_cpp_object(function_.parameters[at]->type)) {
                holders.push_back(cpp::name(arguments_[at]));
            }
        }
        if (!holders.empty()) {
            add(cpp::declare("auto const", names_.make("locks"),
                             cpp::call("janus::ObjectLocks", std::move(holders))));
        }
    }

    void return_result(cpp::Expr const& call)
    {
        std::string const name = names_.make("result");
        std::optional<cpp::Stmt> const check = check_of_cases(function_, made_.parameters, name);
        if (is_void(function_.result)) {
            add(cpp::expression(cpp::call("static_cast<void>", {call})));
            if (function_.result->kind == TypeKind::never) {
                add(panic_after_return(function_));
            } else if (check) {
                add(*check);
            }
            return;
        }
        cpp::Expr result =
            cpp::call(fmt::format("janus::extern_result<{}>", module_.spell(function_.result)),
                      {text(function_.name), call});
        if (check) {
            add(cpp::declare("auto", name, std::exchange(result, cpp::name(name))));
            add(*check);
        }
        add(cpp::jump(waits_ ? "co_return" : "return", result));
    }

    ModuleContext& module_;
    Function const& function_;
    LocalNames names_;
    std::string callee_;
    bool const waits_;
    std::string probe_;
    std::vector<std::string> arguments_;
    cpp::Function made_;
};

} // namespace

cpp::Stmt panic_after_return(Function const& function)
{
    std::string const problem = fmt::format("`{}` returned; remove its `-> never`", function.name);
    return cpp::expression(
        cpp::call("janus::panic", {cpp::name("\"P005\""), cpp::name(lowering::quoted(problem))}));
}

std::optional<cpp::Stmt> check_of_cases(Function const& function,
                                        std::vector<cpp::Parameter> const& parameters,
                                        std::string const& result)
{
    auto const has_cases = [](TypeRef type) {
        return any_part(type, [](TypeRef part) {
            return part->kind == TypeKind::character ||
                   (part->variants && part->variants->payload_free);
        });
    };
    std::vector<cpp::Expr> arguments{cpp::name(lowering::quoted(function.name))};
    for (std::size_t at = 0; at < function.parameters.size(); ++at) {
        if (borrows(function, at) && has_cases(function.parameters[at]->type)) {
            arguments.push_back(cpp::name(parameters[at].name));
        }
    }
    if (has_cases(function.result)) {
        arguments.push_back(cpp::name(result));
    }
    if (arguments.size() == 1) {
        return std::nullopt;
    }
    return cpp::expression(cpp::call("janus::require_known_cases", std::move(arguments)));
}

void wrap_cpp_function(ModuleContext& module, Function const& function, cpp::Unit& unit)
{
    unit.functions.push_back(CppWrapper(module, function).run());
    if (!unit.functions.back().in_header) {
        unit.extern_wrappers.push_back(unit.functions.size() - 1);
    }
}

void check_cpp_types(ModuleContext const& module, cpp::Unit& unit)
{
    auto const require = [&](Entity const& type, std::string const& condition,
                             std::string_view wanted) {
        std::string const problem = fmt::format("`{}` must be {}", type.cpp_name, wanted);
        unit.checks.push_back(
            {type.span, fmt::format("namespace {} {{ static_assert({}, {}); }}", unit.name_space,
                                    condition, lowering::quoted(problem))});
    };
    for (ExternType const& type : module.program.extern_types) {
        if (type.module == &module.module && !type.is_handle()) {
            require(type, fmt::format("std::is_object_v<{}>", type.cpp_name),
                    "the type of an object");
        }
    }
    for (Declaration const& declared : module.module.declarations) {
        Variants const* const type = declared.variants;
        if (!type || type->cpp_name.empty()) {
            continue;
        }
        std::vector<std::string> cases;
        for (Case const& one : type->cases) {
            cases.push_back(fmt::format("{}::{}", type->cpp_name, case_name(one, *type)));
        }
        require(*type,
                fmt::format("janus::are_distinct_cases<{}>({{{}}})", type->cpp_name,
                            fmt::join(cases, ", ")),
                "an enum in which these cases differ");
    }
}

} // namespace janus::lowering
