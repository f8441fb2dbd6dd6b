#include "semantics/passes/contested_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace janus::semantics {

namespace {

/// A declaration that an import makes visible without a qualifier.
struct Contender {
    Symbol symbol;
    ast::Import const* import;
};

using Contests = std::map<std::string_view, std::vector<Contender>>;

void add_contenders(Contests& contests, ModuleScope const& from, ast::Import const& import)
{
    auto const add = [&](std::string_view name) {
        if (Symbol const symbol = from.find_own(name); symbol.visible || !from.uses_visibility) {
            contests[name].push_back({symbol, &import});
        }
    };
    for (auto const& [name, symbol] : from.names) {
        add(name);
    }
    for (auto const& [name, overloads] : from.functions) {
        if (!from.names.contains(name)) {
            add(name);
        }
    }
}

Contests find_contests(Environment const& environment, std::vector<ModuleInput> const& inputs,
                       std::size_t module)
{
    Contests contests;
    std::vector<ResolvedImport> const& imports = inputs[module].imports;
    if (imports.size() < 2) {
        return contests;
    }
    std::vector<ModuleScope*> const& open = environment.scopes[module].open_imports;
    std::set<std::size_t> seen;
    std::set<std::string_view> chosen;
    for (ResolvedImport const& import : imports) {
        auto const target = static_cast<std::size_t>(import.module);
        if (import.module >= 0 && std::ranges::count(open, &environment.scopes[target]) != 0 &&
            seen.insert(target).second) {
            add_contenders(contests, environment.scopes[target], *import.syntax);
        }
        for (ast::Name const& name : import.syntax->names) {
            chosen.insert(name.text);
        }
    }
    std::erase_if(contests, [&](auto const& entry) {
        Contender const& first = entry.second.front();
        return chosen.contains(entry.first) ||
               std::ranges::all_of(entry.second, [&](Contender const& other) {
                   return other.import == first.import ||
                          (first.symbol.module && other.symbol.module == first.symbol.module);
               });
    });
    return contests;
}

/// Returns whether the name can be settled without an error. The checker also looks up the names of
/// methods and of new variables, which are often those of functions and modules.
bool has_only_functions_and_modules(std::vector<Contender> const& contenders)
{
    return std::ranges::all_of(contenders, [](Contender const& one) {
        return one.symbol.kind == SymbolKind::functions || one.symbol.kind == SymbolKind::module;
    });
}

} // namespace

void select_contested_names(Environment& environment, std::vector<ModuleInput> const& inputs,
                            std::size_t module)
{
    Contests const contests = find_contests(environment, inputs, module);
    if (contests.empty()) {
        return;
    }
    ModuleScope& merged = environment.scopes.emplace_back();
    merged.module = environment.scopes[module].module;
    for (auto const& [name, contenders] : contests) {
        for (Contender const& one : contenders) {
            if (one.symbol.kind == SymbolKind::functions) {
                std::ranges::copy(*one.symbol.functions,
                                  std::back_inserter(merged.functions[name]));
            }
        }
        // A name that only modules have gets an empty symbol, and so is unknown.
        environment.scopes[module].selected[name] = has_only_functions_and_modules(contenders)
                                                        ? merged.find_own(name)
                                                        : contenders.front().symbol;
    }
}

void report_contested_names(Environment& environment, std::vector<ModuleInput> const& inputs,
                            std::size_t module)
{
    auto const& selected = environment.scopes[module].selected;
    auto const& used = environment.scopes[module].used_imports;
    for (auto const& [name, contenders] : find_contests(environment, inputs, module)) {
        auto const found = selected.find(name);
        if (found == selected.end() || !used.contains(&found->second) ||
            has_only_functions_and_modules(contenders)) {
            continue;
        }
        Diagnostic problem{
            Code::S0008, contenders.back().import->span,
            fmt::format(
                "this file uses `{}`, which is ambiguous because several imports declare it",
                name)};
        for (Contender const& one : contenders) {
            problem.at(one.symbol.span, "declared here");
        }
        environment.report(std::move(problem).suggest(fmt::format(
            "write `MODULE.{0}` at each use, or choose one with `use MODULE.{{{0}}}`", name)));
    }
}

} // namespace janus::semantics
