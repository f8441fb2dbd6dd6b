#include "driver/native/link_errors.hpp"

#include "diagnostics/render.hpp"

#include <fmt/format.h>

namespace janus::driver {

namespace {

/// Returns `geo::area` for `::geo::area` and for `double geo::area<int>(int)`.
std::string_view bare_function_name(std::string_view symbol)
{
    symbol = symbol.substr(0, symbol.find_first_of("(<["));
    symbol.remove_prefix(symbol.rfind(' ') + 1);
    return symbol.substr(symbol.starts_with("::") ? 2 : 0);
}

diagnostics::Diagnostic undefined_extern(semantics::Function const& function,
                                         std::string const& symbol)
{
    diagnostics::Diagnostic problem{
        diagnostics::Code::C0003, function.span,
        fmt::format("nothing defines the symbol `{}`, which `extern func {}` calls", symbol,
                    function.name)};
    if (symbol.find('(') < symbol.find("::")) {
        problem.note("its header declares a C++ function; a C function needs `extern \"C\"` there");
    }
    return std::move(problem).suggest("in janus.toml, add its library to `link` or `pkg_config`, "
                                      "or its C or C++ file to `sources`");
}

} // namespace

std::string build_messages(BuiltProgram const& built, Result const& result, bool json)
{
    diagnostics::Diagnostics problems;
    bool explains_all = !built.undefined_symbols.empty();
    for (std::string const& symbol : built.undefined_symbols) {
        bool is_explained = false;
        for (semantics::Function const& function : result.program->functions) {
            if (function.kind == semantics::FunctionKind::extern_ &&
                bare_function_name(function.cpp_name) == bare_function_name(symbol)) {
                problems.add(undefined_extern(function, symbol));
                is_explained = true;
            }
        }
        explains_all = explains_all && is_explained;
    }
    return (explains_all ? "" : built.messages) +
           (json ? render_json(problems, result.loaded.sources)
                 : render_text(problems, result.loaded.sources));
}

} // namespace janus::driver
