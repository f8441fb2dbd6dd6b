// Maps import paths to the modules of the standard library, and builds their scopes.

#include "semantics/environment/library.hpp"

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

namespace {

struct Library {
    std::string_view path; // as an import names it
    std::string_view name; // the prefix of its functions in the prelude
};

constexpr std::array libraries{
    Library{"std/array", "array"},
    Library{"std/base64", "base64"},
    Library{"std/collections", "array"},
    Library{"std/conv", "conv"},
    Library{"std/crypto", "crypto"},
    Library{"std/fs", "fs"},
    Library{"std/hex", "hex"},
    Library{"std/http", "http"},
    Library{"std/iter", "iter"},
    Library{"std/json", "json"},
    Library{"std/jwt", "jwt"},
    Library{"std/log", "log"},
    Library{"std/math", "math"},
    Library{"std/metrics", "metrics"},
    Library{"std/net", "net"},
    Library{"std/net/http", "http"},
    Library{"std/os", "os"},
    Library{"std/random", "random"},
    Library{"std/regex", "regex"},
    Library{"std/sim", "sim"},
    Library{"std/sql", "sql"},
    Library{"std/step", "step"},
    Library{"std/string", "string"},
    Library{"std/time", "time"},
    Library{"std/url", "url"},
    Library{"std/uuid", "uuid"},
};

} // namespace

std::string_view library_of(std::string_view path)
{
    auto const found = std::ranges::find(
        libraries, path, path.starts_with("std/") ? &Library::path : &Library::name);
    return found == libraries.end() ? std::string_view{} : found->name;
}

std::vector<std::string_view> const& library_paths()
{
    static std::vector<std::string_view> const paths = [] {
        std::vector<std::string_view> made;
        for (Library const& library : libraries) {
            made.push_back(library.path);
        }
        return made;
    }();
    return paths;
}

ModuleScope& library_scope(Environment& environment, std::string_view library)
{
    for (ModuleScope& scope : environment.libraries) {
        if (scope.library == library) {
            return scope;
        }
    }
    ModuleScope& scope = environment.libraries.emplace_back();
    scope.library = environment.keep(library);
    for (auto const& [name, overloads] : environment.prelude.functions) {
        if (name.size() > library.size() && name.starts_with(library) &&
            name[library.size()] == '.') {
            scope.functions.emplace(name.substr(library.size() + 1), overloads);
        }
    }
    std::string_view const prefix = library == "net"       ? "Net"
                                    : library == "http"    ? "Http"
                                    : library == "jwt"     ? "Jwt"
                                    : library == "regex"   ? "Regex"
                                    : library == "metrics" ? "Metric"
                                    : library == "sql"     ? "Sql"
                                                           : "";
    for (auto const& [name, symbol] : environment.prelude.names) {
        if (symbol.is_type()) {
            scope.names.emplace(name, symbol);
        }
        if (symbol.is_type() && !prefix.empty() && name.starts_with(prefix) && name != prefix) {
            (scope.names[name.substr(prefix.size())] = symbol).needs_module = true;
        }
    }
    return scope;
}

} // namespace janus::semantics
