#include "emit/impl_text.hpp"

#include "emit/declaration_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace janus::emit {

namespace cpp = lowering::cpp;

namespace {

std::string virtual_call_text(cpp::ImplMethod const& method)
{
    cpp::Function signature = method.signature;
    signature.is_static = true;
    std::vector<std::string> arguments;
    for (std::size_t at = 1; at < signature.parameters.size(); ++at) {
        arguments.push_back(signature.parameters[at].name);
    }
    return fmt::format(
        "    {}    {{\n        {} {}->{}({});\n    }}\n", signature_text(signature, false, "", 4),
        method.form == cpp::ImplMethod::Form::virtual_call ? "return" : "co_return co_await",
        signature.parameters[0].name, method.target, fmt::join(arguments, ", "));
}

/// A pointer needs no complete types, and its own type chooses among the overloads of the target.
std::string pointer_text(cpp::ImplMethod const& method)
{
    cpp::Function const& signature = method.signature;
    std::vector<std::string> types;
    for (cpp::Parameter const& parameter : signature.parameters) {
        types.push_back(parameter.type);
    }
    std::string const head =
        signature.template_head.empty() ? "" : fmt::format("    {}\n", signature.template_head);
    if (method.form == cpp::ImplMethod::Form::returning_unit) {
        return head + "    " +
               list_text("static constexpr janus::ReturningUnit<", types,
                         fmt::format("> {}{{&{}}};", signature.name, method.target), 4);
    }
    // The pointer is not constexpr, because g++ 16 then warns about a lambda that calls it.
    return head + "    " +
           list_text(fmt::format("static inline {} (*const {})(", signature.result, signature.name),
                     types, fmt::format(") = &{};", method.target), 4);
}

} // namespace

std::string impl_text(cpp::Impl const& impl)
{
    std::string text = fmt::format("{} struct {} {{\n", impl.template_head, impl.specialisation);
    for (cpp::ImplMethod const& method : impl.methods) {
        using enum cpp::ImplMethod::Form;
        text += method.form == virtual_call || method.form == awaited_virtual_call
                    ? virtual_call_text(method)
                    : pointer_text(method);
    }
    return text + "};\n";
}

} // namespace janus::emit
