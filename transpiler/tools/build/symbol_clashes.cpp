#include "build/symbol_clashes.hpp"

#include "build/process.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <map>
#include <sstream>

namespace janus::driver {

namespace {

bool is_toolchain_symbol(std::string const& name)
{
    constexpr std::array known{"main",          "_init",       "_fini",     "_etext",
                               "_edata",        "_end",        "__end__",   "__bss_start",
                               "__bss_start__", "__bss_end__", "_bss_end__"};
    return std::ranges::count(known, name) != 0;
}

std::vector<std::string> strong_symbols(std::string const& file)
{
    bool const is_shared = !file.ends_with(".a") && !file.ends_with(".o");
    ChildProcess nm{{"nm", is_shared ? "-DgP" : "-gP", file}, "."};
    nm.finish();
    std::vector<std::string> symbols;
    std::istringstream lines{nm.output()};
    for (std::string line; std::getline(lines, line);) {
        std::string name;
        std::string kind;
        std::istringstream{line} >> name >> kind;
        if ((kind == "T" || kind == "D" || kind == "B" || kind == "R") &&
            !is_toolchain_symbol(name)) {
            symbols.push_back(name.substr(0, name.find('@'))); // without its version
        }
    }
    return symbols;
}

} // namespace

std::optional<std::string> find_symbol_clash(std::vector<LinkedFile> const& files)
{
    if (std::ranges::all_of(
            files, [&](LinkedFile const& file) { return file.package == files.front().package; })) {
        return std::nullopt;
    }
    std::map<std::string, LinkedFile const*> definitions;
    for (LinkedFile const& file : files) {
        if (&*std::ranges::find(files, file.path, &LinkedFile::path) != &file) {
            continue; // Two packages may name the same file.
        }
        for (std::string const& symbol : strong_symbols(file.path)) {
            LinkedFile const& first = *definitions.try_emplace(symbol, &file).first->second;
            if (first.package != file.package) {
                return fmt::format("'{}' and '{}' of two packages both define `{}`; link one copy "
                                   "from a package that both depend on, or rename the symbol",
                                   first.name, file.name, symbol);
            }
        }
    }
    return std::nullopt;
}

} // namespace janus::driver
