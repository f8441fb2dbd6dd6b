// Checks the signatures of the C functions that janusc declares itself.

#include "semantics/analyse/passes.hpp"

#include "semantics/program/report.hpp"

#include <fmt/ranges.h>

namespace janus::semantics {

namespace {

/// Checks the parameters and the result of one C function.
class CSignatureCheck {
public:
    CSignatureCheck(Function const& function, Diagnostics& diagnostics)
        : function_(function), diagnostics_(diagnostics)
    {}

    void run()
    {
        bool const waits = function_.suspends && !function_.blocking;
        if (!is_c_identifier(function_.cpp_name) || waits) {
            return report(function_.span,
                          fmt::format("`{}` is not a C function", function_.cpp_name),
                          "handles and their annotations are for C; for a C++ class, write "
                          "`extern type T = \"name\"` without `@free`");
        }
        for (std::size_t at = 0; at < function_.parameters.size(); ++at) {
            Local const& parameter = *function_.parameters[at];
            CMarks const& marks = function_.foreign->parameters[at];
            if (is_c_output(function_, at)) {
                check_output(parameter.type, marks, parameter.span);
            } else {
                check_input(parameter, marks);
            }
        }
        check_output(function_.result, function_.foreign->result, function_.span);
    }

private:
    using Names = std::initializer_list<std::string_view>;

    static bool is_buffer(CShape shape)
    {
        return shape == CShape::text || shape == CShape::bytes || shape == CShape::numbers;
    }
    static bool is_length(TypeRef type)
    {
        return is_integer(type) && type->kind != TypeKind::i128 && type->kind != TypeKind::u128;
    }

    void report(Span span, std::string message, std::string help)
    {
        diagnostics_.add(
            Diagnostic{Code::S2032, span, std::move(message)}.suggest(std::move(help)));
    }

    void refuse(TypeRef type, Span span, std::string_view verb)
    {
        CShape const shape = c_shape_of(type);
        std::string help =
            "declare it in a header, `use cpp \"file.hpp\"`, and name it: `= \"name\"`";
        if (shape == CShape::text || shape == CShape::handle) {
            help = fmt::format(
                "write `&mut ?{}` if the function stores a pointer there{}", to_string(type),
                shape == CShape::text ? ", or `&mut Bytes` if it fills a buffer" : "");
        } else if (without_option(type)->extern_type) {
            help = "name the function that frees it: `@free(\"name\") extern type`";
        } else if (shape == CShape::record && verb == "take") {
            help = fmt::format("write `&mut {}` if the function takes a pointer", to_string(type));
        }
        report(span, fmt::format("a C function cannot {} `{}`", verb, to_string(type)), help);
    }

    void allow_only(CMarks const& marks, Names allowed)
    {
        for (auto const& [name, span] : marks.written) {
            if (std::ranges::count(allowed, name) == 0) {
                report(span, fmt::format("`@{}` does not apply to this type here", name),
                       allowed.size() == 0 ? "remove the annotation"
                                           : fmt::format("it can have `@{}`",
                                                         fmt::join(std::span(allowed), "`, `@")));
            }
        }
    }

    void check_input(Local const& parameter, CMarks const& marks)
    {
        CShape const shape = c_shape_of(parameter.type);
        bool const is_fixed = shape == CShape::text || shape == CShape::handle;
        if (shape == CShape::none || (parameter.reference ? is_fixed : shape == CShape::record)) {
            return refuse(parameter.type, parameter.span, parameter.reference ? "borrow" : "take");
        }
        if (shape == CShape::handle) {
            allow_only(marks, {"consumed", "invalidates", "kept"});
        } else if (is_buffer(shape)) {
            allow_only(marks, parameter.reference ? Names{"length"} : Names{"kept", "length"});
        } else {
            allow_only(marks, is_length(parameter.type) ? Names{"length_of"} : Names{});
        }
        if (is_buffer(shape) && !marks.length_name.empty()) {
            report(marks.written.at("length"), "the `@length` of an argument must be a number",
                   fmt::format("write `@length_of({})` before `{}`", parameter.name,
                               marks.length_name));
        }
        for (std::string_view const name : marks.length_of) {
            auto const at = find_parameter(function_, name);
            if (!at || is_c_output(function_, *at) ||
                !is_buffer(c_shape_of(function_.parameters[*at]->type))) {
                report(marks.written.at("length_of"),
                       fmt::format("`{}` is not a buffer that the function takes", name),
                       "name a parameter that is a `String`, `Bytes` or a list");
            }
        }
        if (marks.has("kept") && !has_keeper()) {
            report(marks.written.at("kept"), "no handle can keep this argument",
                   "`@kept` needs a function that takes or returns another handle with `@free`");
        }
    }

    bool has_keeper() const
    {
        auto const keeps = [](TypeRef type, CMarks const& marks) {
            return c_shape_of(type) == CShape::handle &&
                   without_option(type)->extern_type->marks.has("free") &&
                   std::ranges::none_of(Names{"borrowed", "consumed", "independent", "kept"},
                                        [&](std::string_view name) { return marks.has(name); });
        };
        bool found = keeps(function_.result, function_.foreign->result);
        for (std::size_t at = 0; at < function_.parameters.size(); ++at) {
            found =
                found || keeps(function_.parameters[at]->type, function_.foreign->parameters[at]);
        }
        return found;
    }

    void check_output(TypeRef type, CMarks const& marks, Span span)
    {
        CShape const shape = c_shape_of(type);
        if (shape == CShape::scalar || type->kind <= TypeKind::never) {
            allow_only(marks, {});
        } else if (shape == CShape::handle) {
            allow_only(marks, {"borrowed", "independent"});
        } else if (shape == CShape::text || shape == CShape::bytes) {
            allow_only(marks, {"free", "length"});
            check_length(marks);
        } else {
            refuse(type, span, "return");
        }
        if (shape == CShape::bytes && !marks.has("length")) {
            report(span, "the length of the returned `Bytes` is unknown",
                   "write `@length(…)` with a number, a parameter or a C function");
        }
    }

    void check_length(CMarks const& marks)
    {
        std::string_view const name = marks.length_name;
        auto const at = find_parameter(function_, name);
        Function const* const source =
            name == "result" ? &function_ : find_length_function(function_, name);
        TypeRef const type = at       ? function_.parameters[*at]->type
                             : source ? source->result
                                      : nullptr;
        if (!name.empty() && !(type && is_length(type))) {
            report(marks.written.at("length"), fmt::format("`{}` does not give a length", name),
                   "name an integer: a parameter, `result`, or a C function that takes the first "
                   "arguments of this one");
        }
    }

    Function const& function_;
    Diagnostics& diagnostics_;
};

} // namespace

void check_c_functions(Program const& program, Diagnostics& diagnostics)
{
    for (Function const& function : program.functions) {
        if (is_undeclared_c_function(function)) {
            CSignatureCheck{function, diagnostics}.run();
        }
    }
}

} // namespace janus::semantics
