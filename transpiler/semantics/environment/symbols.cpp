// Looks up names in the scopes of modules and of blocks.

#include "semantics/environment/symbols.hpp"

namespace janus::semantics {

std::size_t Symbol::type_parameters() const
{
    switch (kind) {
    case SymbolKind::structure:
        return structure->generics.size();
    case SymbolKind::variants:
        return variants->generics.size();
    case SymbolKind::alias:
        return alias->syntax->generics.size();
    default:
        return 0;
    }
}

bool Symbol::is_type() const
{
    switch (kind) {
    case SymbolKind::structure:
    case SymbolKind::variants:
    case SymbolKind::trait:
    case SymbolKind::actor:
    case SymbolKind::supervisor:
    case SymbolKind::alias:
    case SymbolKind::extern_type:
        return true;
    default:
        return false;
    }
}

Symbol ModuleScope::find_own(std::string_view name) const
{
    if (auto found = names.find(name); found != names.end()) {
        return found->second;
    }
    if (auto found = functions.find(name); found != functions.end()) {
        Symbol symbol;
        symbol.kind = SymbolKind::functions;
        symbol.functions = &found->second;
        symbol.span = found->second.front()->span;
        symbol.visible = found->second.front()->visible;
        return symbol;
    }
    return {};
}

static std::span<ModuleScope* const> siblings_to_ask(Siblings const* siblings,
                                                     std::string_view name)
{
    if (!siblings) {
        return {};
    }
    if (siblings->by_name.empty()) {
        return siblings->scopes;
    }
    auto const found = siblings->by_name.find(name);
    return found == siblings->by_name.end() ? std::span<ModuleScope* const>{} : found->second;
}

/// Returns whether the symbol is a declaration that other files cannot see. An import is not one.
static bool is_private(Symbol const& symbol, ModuleScope const& owner)
{
    bool const is_import = symbol.kind == SymbolKind::module && !symbol.module->parent;
    return owner.uses_visibility && !symbol.visible && !is_import;
}

ModuleScope const* ModuleScope::sibling_that_hides(std::string_view name) const
{
    if (parent) {
        return parent->sibling_that_hides(name);
    }
    for (ModuleScope const* sibling : siblings_to_ask(siblings, name)) {
        if (Symbol const symbol = sibling->find_own(name);
            symbol && sibling != this && is_private(symbol, *sibling)) {
            return sibling;
        }
    }
    return nullptr;
}

Symbol ModuleScope::find(std::string_view name) const
{
    if (Symbol own = find_own(name)) {
        if (own.kind != SymbolKind::module) {
            return own;
        }
        used_imports.insert(own.module);
        Symbol const namesake = own.module->module ? own.module->find_own(name) : Symbol{};
        bool const open = std::ranges::find(open_imports, own.module) != open_imports.end();
        return open && namesake && (namesake.visible || !own.module->uses_visibility) ? namesake
                                                                                      : own;
    }
    if (auto found = selected.find(name); found != selected.end()) {
        used_imports.insert(&found->second);
        return found->second;
    }
    if (parent) {
        return parent->find(name);
    }
    for (ModuleScope const* imported : open_imports) {
        if (name == "stand_in" && !imported->library.empty()) {
            continue; // `http.stand_in` must not hide the `stand_in` for foreign functions.
        }
        if (Symbol symbol = imported->find_own(name);
            symbol && !symbol.needs_module && (symbol.visible || !imported->uses_visibility)) {
            used_imports.insert(imported);
            return symbol;
        }
    }
    for (ModuleScope const* sibling : siblings_to_ask(siblings, name)) {
        if (Symbol symbol = sibling->find_own(name); symbol && !is_private(symbol, *sibling)) {
            return symbol;
        }
    }
    return prelude ? prelude->find_own(name) : Symbol{};
}

Symbol ModuleScope::find_before(std::string_view name, std::string_view member) const
{
    Symbol found = find_own(name);
    if (!found && parent) {
        return parent->find_before(name, member);
    }
    if (!found.module) {
        found = find(name);
    }
    if (found.module && found.module->find_own(member)) {
        used_imports.insert(found.module);
        found.kind = SymbolKind::module;
        return found;
    }
    return found.kind == SymbolKind::module ? find(name) : found;
}

bool ModuleScope::is_poisoned(std::string_view name) const
{
    if (parent) {
        return parent->is_poisoned(name);
    }
    auto const in = [&](ModuleScope const& scope) {
        return scope.lacks_import || scope.poisoned_names.contains(name) ||
               (scope.lost && scope.lost->contains(name));
    };
    auto const any_of = [&](std::vector<ModuleScope*> const& scopes) {
        return std::ranges::any_of(scopes, [&](ModuleScope const* scope) { return in(*scope); });
    };
    return name == ast::missing_name || (lost_in_body && lost_in_body->contains(name)) ||
           in(*this) || any_of(open_imports) || (siblings && any_of(siblings->scopes));
}

void ModuleScope::collect_names(std::vector<std::string_view>& all) const
{
    auto add = [&](ModuleScope const& scope) {
        for (auto const& [name, symbol] : scope.names) {
            all.push_back(name);
        }
        for (auto const& [name, overloads] : scope.functions) {
            all.push_back(name);
        }
    };
    add(*this);
    for (auto const& [name, symbol] : selected) {
        all.push_back(name);
    }
    for (ModuleScope const* scope : open_imports) {
        add(*scope);
    }
    for (std::size_t at = 0; siblings && at < siblings->scopes.size(); ++at) {
        if (siblings->scopes[at] != this) {
            add(*siblings->scopes[at]);
        }
    }
    if (parent) {
        parent->collect_names(all);
    } else if (prelude) {
        add(*prelude);
    }
}

std::string module_name(ModuleScope const& scope)
{
    return scope.module ? scope.module->path : "std." + std::string(scope.library);
}

void LocalScopes::pop()
{
    locals_.resize(marks_.back());
    marks_.pop_back();
}

Local* LocalScopes::find(std::string_view name) const
{
    for (auto local = locals_.rbegin(); local != locals_.rend(); ++local) {
        if ((*local)->name == name) {
            return *local;
        }
    }
    return nullptr;
}

Local* LocalScopes::find_in_innermost(std::string_view name) const
{
    std::size_t const begin = marks_.empty() ? 0 : marks_.back();
    for (std::size_t at = locals_.size(); at > begin; --at) {
        if (locals_[at - 1]->name == name) {
            return locals_[at - 1];
        }
    }
    return nullptr;
}

} // namespace janus::semantics
