#include "lowering/values/library_arguments.hpp"

#include <algorithm>

namespace janus::lowering {

using namespace semantics;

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

// Only a default argument is written in the prelude.
bool is_library_default(Function const& function, Expr const& argument)
{
    return !function.module && argument.span.file == function.span.file;
}

std::vector<cpp::Expr> library_arguments(Function const& function, std::span<Expr* const> arguments,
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

std::string library_method_name(Call const& call, std::string const& name)
{
    return name.ends_with('>') && may_be_dependent(call.arguments[0]) ? "template " + name : name;
}

} // namespace janus::lowering
