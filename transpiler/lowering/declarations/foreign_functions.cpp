#include "lowering/declarations/foreign_functions.hpp"

#include "lowering/declarations/cpp_functions.hpp"
#include "lowering/declarations/functions.hpp"
#include "lowering/values/literals.hpp"
#include "semantics/program/view.hpp"

#include <fmt/format.h>

namespace janus::lowering {

using namespace semantics;

namespace {

/// Makes the inline function that calls one C or Zig symbol.
class ForeignWrapper {
public:
    ForeignWrapper(ModuleContext& module, Function const& function, cpp::Unit& unit)
        : module_(module), function_(function), unit_(unit), names_(names_around(module))
    {
        names_.open();
        made_.name = module.names.simple(&function);
        made_.result = module.spell_result(function.result);
        for (Local const* const parameter : function.parameters) {
            std::string const type = parameter->reference ? module.spell(parameter->type) + "&"
                                     : is_zig_function(function)
                                         ? module.spell(parameter->type) + " const&"
                                         : module.spell_parameter(parameter->type);
            made_.parameters.push_back({type, names_.take(parameter->name), false});
        }
    }

    void call_zig()
    {
        std::vector<cpp::Expr> arguments{
            text(function_.name),
            cpp::name(declare(made_.name + "_in_zig", function_.cpp_name, "char const*",
                              {{"janus::ZigFrame*", "frame"}}))};
        for (std::size_t at = 0; at < count(); ++at) {
            arguments.push_back(variable(at));
        }
        made_.body.push_back(cpp::jump(
            "return", cpp::call(fmt::format("janus::call_zig<{}>", made_.result), arguments)));
        define();
    }

    void call_c()
    {
        if (is_pointer(function_.result) ||
            std::ranges::any_of(function_.parameters, is_pointer, &Local::type)) {
            begin_call();
        }
        for (std::size_t at = 0; at < count(); ++at) {
            check_argument(at);
            pass_argument(at);
        }
        std::string const type = is_pointer(function_.result) ? "void*" : made_.result;
        cpp::Expr const called =
            cpp::call(c_function(made_.name + "_in_c", function_.cpp_name, type, c_parameters_),
                      c_arguments_);
        result_ = names_.make("result");
        // A check may replace the value.
        bool const is_checked = check_of_cases(function_, made_.parameters, result_).has_value();
        add(is_void(function_.result)
                ? cpp::expression(called)
                : cpp::declare(is_checked ? type : type + " const", result_, called));
        if (function_.result->kind == TypeKind::never) {
            add(panic_after_return(function_));
        } else {
            take_results();
        }
        define();
    }

private:
    static bool is_pointer(TypeRef type) { return c_shape_of(type) > CShape::record; }
    static cpp::Expr text(std::string_view content) { return cpp::name(lowering::quoted(content)); }
    /// Unlike `extern "C"`, a label cannot conflict with a declaration in a system header.
    static std::string label(std::string_view symbol)
    {
        return fmt::format(" JANUS_C_SYMBOL({})", lowering::quoted(symbol));
    }

    std::size_t count() const { return function_.parameters.size(); }
    Local const& local(std::size_t at) const { return *function_.parameters[at]; }
    CMarks const& marks_of(std::size_t at) const { return function_.foreign->parameters[at]; }
    cpp::Expr variable(std::size_t at) const { return cpp::name(made_.parameters[at].name); }
    std::string attribute() const
    {
        return function_.result->kind == TypeKind::never ? "[[noreturn]] " : "";
    }
    cpp::Expr on_call(std::string method, std::vector<cpp::Expr> arguments) const
    {
        return cpp::method(cpp::name(call_), std::move(method), std::move(arguments));
    }
    void add(cpp::Stmt statement)
    {
        statement.span = function_.span;
        made_.body.push_back(std::move(statement));
    }

    /// Declares a symbol, and returns the unique name that it has been given.
    std::string declare(std::string const& wanted, std::string_view symbol, std::string result,
                        std::vector<cpp::Parameter> parameters)
    {
        cpp::Function declared;
        do {
            declared.name = names_.make(wanted);
        } while (std::ranges::count(unit_.functions, declared.name, &cpp::Function::name) != 0);
        declared.result = std::move(result);
        declared.parameters = std::move(parameters);
        declared.suffix = label(symbol);
        return unit_.functions.emplace_back(std::move(declared)).name;
    }

    /// Declares and checks a C symbol, and returns the `janus::CFunction` that calls it.
    cpp::Expr c_function(std::string const& wanted, std::string_view symbol, std::string result,
                         std::vector<cpp::Parameter> parameters)
    {
        std::string const name = declare(wanted, symbol, std::move(result), std::move(parameters));
        compare_with_headers(name, symbol);
        return cpp::call(fmt::format("janus::CFunction<{}>", name), {text(symbol)});
    }

    /// C++ looks for `::symbol` in a namespace that is used only if no header declares the symbol.
    void compare_with_headers(std::string const& declared, std::string_view symbol)
    {
        auto const hides_symbol = [&](Module const* other) {
            std::string_view const space = module_.names.name_space(other);
            return space.substr(0, space.find(':')) == symbol;
        };
        if (spell_name(symbol) != symbol ||
            std::ranges::any_of(module_.program.modules, hides_symbol)) {
            return;
        }
        auto const line = [this](Span span, std::string code) {
            unit_.checks.push_back({span, std::move(code)});
        };
        line({}, fmt::format("#ifndef {}", symbol));
        line({}, fmt::format("namespace janus_undeclared {{ void {}(janus::UndeclaredInC); }}",
                             symbol));
        line({}, "using namespace janus_undeclared;");
        line(
            function_.span,
            fmt::format(
                "static_assert(janus::fits_c_header<decltype({0}::{1})>(JANUS_C_DECLARATION({2})),",
                unit_.name_space, declared, symbol));
        line({},
             fmt::format(
                 "    \"a header declares `{}` differently; use the types that it has there\");",
                 symbol));
        line({}, "#endif");
    }

    void define()
    {
        made_.result.insert(0, attribute() + "inline ");
        made_.in_header = true;
        unit_.functions.push_back(std::move(made_));
    }

    void begin_call()
    {
        constexpr std::string_view uses[] = {"used", "consumed", "kept", "invalidates"};
        std::vector<cpp::Expr> handles;
        for (std::size_t at = 0; at < count(); ++at) {
            if (c_shape_of(local(at).type) != CShape::handle || local(at).reference) {
                continue;
            }
            std::vector<cpp::Expr> parts{text(local(at).name), variable(at)};
            if (CMarks::Use const use = c_use_of(function_, at); use != CMarks::Use::used) {
                parts.push_back(cpp::name(
                    fmt::format("janus::CArgument::{}", uses[static_cast<std::size_t>(use)])));
            }
            handles.push_back(cpp::construct("", std::move(parts)));
        }
        std::vector<cpp::Expr> arguments{text(function_.name)};
        if (!handles.empty()) {
            arguments.push_back(cpp::construct("", std::move(handles)));
        }
        call_ = names_.make("call");
        add(cpp::declare("auto", call_, cpp::call("janus::CCall", std::move(arguments))));
    }

    void check_argument(std::size_t at)
    {
        if (is_c_output(function_, at)) {
            return;
        }
        std::vector<cpp::Expr> lengths;
        for (std::size_t other = 0; other < count(); ++other) {
            if (std::ranges::count(marks_of(other).length_of, local(at).name) != 0) {
                lengths.push_back(variable(other));
            }
        }
        if (marks_of(at).length) {
            lengths.push_back(length_of(marks_of(at)));
        }
        for (cpp::Expr const& length : lengths) {
            add(cpp::expression(
                on_call("require_length", {text(local(at).name), variable(at), length})));
        }
        if (lengths.empty() && c_shape_of(local(at).type) == CShape::text) {
            add(cpp::expression(on_call("require_no_nul", {text(local(at).name), variable(at)})));
        }
    }

    void pass_argument(std::size_t at)
    {
        cpp::Parameter& parameter = c_parameters_.emplace_back(made_.parameters[at]);
        cpp::Expr& argument = c_arguments_.emplace_back(variable(at));
        if (is_c_output(function_, at)) {
            parameter.type = "void*&";
            argument = cpp::name(names_.make(parameter.name + "_pointer"));
            add(cpp::declare("void*", argument.text, cpp::name("nullptr")));
        } else if (is_pointer(local(at).type)) {
            bool const is_copied =
                marks_of(at).has("kept") && c_shape_of(local(at).type) != CShape::handle;
            parameter.type = local(at).reference ? "void*" : "void const*";
            argument = on_call(local(at).reference ? "changed"
                               : is_copied         ? "kept"
                                                   : "pointer",
                               {argument});
        }
    }

    void take_results()
    {
        if (!call_.empty()) {
            add(cpp::expression(on_call("returned", {})));
        }
        for (std::size_t at = 0; at < count(); ++at) {
            if (is_c_output(function_, at)) {
                cpp::Expr value = converted(c_arguments_[at], local(at).type, marks_of(at));
                add(cpp::expression(on_call("set", {variable(at), std::move(value)})));
            }
        }
        if (auto check = check_of_cases(function_, made_.parameters, result_)) {
            add(std::move(*check));
        }
        cpp::Expr value = cpp::name(result_);
        if (is_pointer(function_.result)) {
            value = converted(value, function_.result, function_.foreign->result);
            if (function_.result->kind != TypeKind::option) {
                value = on_call("required", {value});
            }
        }
        if (!is_void(function_.result)) {
            add(cpp::jump("return", value));
        }
    }

    /// Returns the option that a returned pointer becomes.
    cpp::Expr converted(cpp::Expr const& pointer, TypeRef type, CMarks const& marks)
    {
        TypeRef const content = without_option(type);
        std::vector<cpp::Expr> arguments{pointer};
        std::string method = "text";
        std::string_view release = marks.free;
        if (content->extern_type) {
            method = fmt::format("{}handle<{}>", marks.has("independent") ? "independent_" : "",
                                 module_.spell(content));
            release = marks.has("borrowed") ? "" : content->extern_type->marks.free;
        } else if (marks.has("length")) {
            method = fmt::format("sized<{}>", module_.spell(content));
            arguments.push_back(length_of(marks));
        }
        if (!release.empty()) {
            arguments.push_back(cpp::method(
                c_function(made_.name + "_free", release, "void", {{"void*", "object"}}), "pointer",
                {}));
        }
        return on_call(method, std::move(arguments));
    }

    cpp::Expr length_of(CMarks const& marks)
    {
        if (marks.length) {
            return cpp::name(fmt::format("{}U", *marks.length));
        }
        if (auto const at = find_parameter(function_, marks.length_name)) {
            return variable(*at);
        }
        if (marks.length_name == "result") {
            return cpp::name(result_);
        }
        // The symbol is called, and not its wrapper, because this call holds the locks already.
        Function const& source = *find_length_function(function_, marks.length_name);
        auto const taken = std::ssize(source.parameters);
        return cpp::call(c_function(made_.name + "_length", source.cpp_name,
                                    module_.spell(source.result),
                                    {c_parameters_.begin(), c_parameters_.begin() + taken}),
                         {c_arguments_.begin(), c_arguments_.begin() + taken});
    }

    ModuleContext& module_;
    Function const& function_;
    cpp::Unit& unit_;
    LocalNames names_;
    cpp::Function made_;
    std::string call_;   // the variable that holds the `janus::CCall`, if there are pointers
    std::string result_; // the variable that holds what C has returned
    std::vector<cpp::Parameter> c_parameters_;
    std::vector<cpp::Expr> c_arguments_;
};

} // namespace

void lower_foreign_function(ModuleContext& module, Function const& function, cpp::Unit& unit)
{
    if (is_undeclared_c_function(function)) {
        ForeignWrapper{module, function, unit}.call_c();
    } else if (!is_zig_function(function)) {
        wrap_cpp_function(module, function, unit);
    } else if (!function.module->graft->refusals.contains(function.name)) {
        ForeignWrapper{module, function, unit}.call_zig();
    }
}

bool has_stand_ins(Program const& program)
{
    auto const has_tests = [](Module const* module) { return !module->tests.empty(); };
    auto const is_replaced = [](Function const& function) {
        return function.foreign && function.foreign->has_stand_in;
    };
    return std::ranges::any_of(program.modules, has_tests) &&
           std::ranges::any_of(program.functions, is_replaced);
}

std::vector<std::string> functions_not_simulable(ModuleContext const& module)
{
    std::vector<std::string> names;
    // With stand-ins, each call is checked instead. A graft leaves the list to its importers,
    // because only they know which of its functions are used.
    if (module.has_stand_ins || module.module.graft) {
        return names;
    }
    auto const add = [&names](Module const& owner) {
        for (Declaration const& declared : owner.declarations) {
            Function const* const function = declared.function;
            if (function && !function->simulable && (function->named || !owner.graft)) {
                names.push_back(function->cpp_name);
            }
        }
    };
    add(module.module);
    for (Module const* const imported : module.module.imports) {
        if (imported->graft) {
            add(*imported);
        }
    }
    return names;
}

} // namespace janus::lowering
