#include "emit/trait_text.hpp"

#include <fmt/format.h>

#include "emit/declaration_text.hpp"

namespace janus::emit {

namespace cpp = lowering::cpp;

namespace {

std::string arguments_text(cpp::Function const& method, std::string first)
{
    for (cpp::Parameter const& parameter : method.parameters) {
        first += (first.empty() ? "" : ", ") + parameter.name;
    }
    return first;
}

/// Returns a function whose body returns `statement`.
std::string function_text(std::string signature, std::string const& indent,
                          std::string const& statement)
{
    return fmt::format("{}{}{{\n{}    return {};\n{}}}\n", std::move(signature), indent, indent,
                       statement, indent);
}

/// Returns the virtual function behind a method, whose own name belongs to the static function.
cpp::Function member_of(cpp::Function const& method)
{
    cpp::Function member = method;
    member.name += "_";
    return member;
}

} // namespace

std::string trait_text(cpp::DataType const& trait)
{
    std::string const head = trait.template_head.empty() ? "" : trait.template_head + "\n";
    std::string text = head;
    text += fmt::format(
        "struct {} {{\n    template <class {}> struct Of;\n\n    virtual ~{}() = default;\n",
        trait.name, trait.held, trait.name);
    for (cpp::Function const& method : trait.methods) {
        cpp::Function member = member_of(method);
        member.result = "virtual " + member.result;
        member.suffix = " = 0";
        text += "    " + signature_text(member, false, ";", 4);
    }
    for (cpp::Function const& method : trait.methods) {
        cpp::Function call = method;
        call.result = "static " + call.result;
        call.parameters.insert(call.parameters.begin(),
                               {fmt::format("janus::Dyn<{}> const&", trait.name), "self", false});
        text +=
            function_text("\n    " + signature_text(call, false, "", 4), "    ",
                          fmt::format("self->{}_({})", method.name, arguments_text(method, "")));
    }
    return text + "};\n";
}

std::string trait_object_text(cpp::DataType const& trait)
{
    std::string const head = trait.template_head.empty() ? "" : trait.template_head + "\n";
    std::string const name = trait.name + trait.template_arguments;
    std::string text =
        fmt::format("{}template <class {}> struct {}::Of final : {} {{\n    explicit "
                    "Of(std::shared_ptr<{}> held) : object(std::move(held)) {{}}\n",
                    head, trait.held, name, name, trait.held);
    for (std::size_t at = 0; at < trait.methods.size(); ++at) {
        cpp::Function const& method = trait.methods[at];
        cpp::Function member = member_of(method);
        member.suffix = " override";
        text += function_text("    " + signature_text(member, false, "", 4), "    ",
                              fmt::format("{}::{}({})", trait.method_impls[at], method.name,
                                          arguments_text(method, "*object")));
    }
    return text + "\n    std::shared_ptr<" + trait.held + "> object;\n};\n";
}

} // namespace janus::emit
