//! Symbols and scopes. A name is looked up in this order: locals, the members of the actor, the
//! module, its imports, its sibling modules, the prelude.
#pragma once

#include "diagnostics/nearest_name.hpp"
#include "semantics/environment/options.hpp"
#include "semantics/program/program.hpp"

#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <variant>
#include <vector>

namespace janus::semantics {

struct ModuleScope;

enum class SymbolKind : std::uint8_t {
    none,
    local,
    functions,
    global,
    structure,
    variants,
    trait,
    actor,
    supervisor,
    alias,
    extern_type,
    module,
};

/// A `type A = T` or `type A = unique T`. It is resolved on first use, so order does not matter.
struct AliasEntity : Entity {
    ast::Alias const* syntax = nullptr;
    ModuleScope* scope = nullptr;
    std::vector<TypeParameter> generics; // known when it is resolved
    TypeRef resolved = nullptr;
    bool resolving = false;
};

struct Symbol {
    SymbolKind kind = SymbolKind::none;
    Span span = {};
    Local* local = nullptr;
    std::vector<Function*> const* functions = nullptr; // an overload set
    Global* global = nullptr;
    Struct* structure = nullptr;
    Variants* variants = nullptr;
    Trait* trait = nullptr;
    Actor* actor = nullptr;
    Supervisor* supervisor = nullptr;
    AliasEntity* alias = nullptr;
    ExternType* extern_type = nullptr;
    ModuleScope* module = nullptr;
    bool visible = true;
    bool needs_module = false; // must be qualified even after an import, like `net.Error`

    explicit operator bool() const { return kind != SymbolKind::none; }
    bool is_type() const;
    /// Returns how many type arguments the type takes.
    std::size_t type_parameters() const;
};

/// The modules that were named together, each of which sees the names of the others.
struct Siblings {
    std::vector<ModuleScope*> scopes;
    /// The scopes that declare each name, in the order of `scopes`. Until all modules have declared
    /// their names it is empty, and a lookup asks every scope.
    std::unordered_map<std::string_view, std::vector<ModuleScope*>> by_name;
};

/// The names that a module or a namespace declares, and the scopes that a lookup continues in.
struct ModuleScope {
    Module* module = nullptr;
    std::string_view library; // the name of a standard library module, whose `module` is null
    std::unordered_map<std::string_view, Symbol> names;
    std::unordered_map<std::string_view, std::vector<Function*>> functions;
    std::vector<ModuleScope*> open_imports; // from `import m`, whose names need no qualifier
    std::unordered_map<std::string_view, Symbol> selected; // use m.{a, b}
    Siblings* siblings = nullptr;                          // includes this scope
    /// Imports that a lookup has used: module scopes, and symbols of `selected`.
    mutable std::unordered_set<std::variant<ModuleScope const*, Symbol const*>> used_imports;
    ModuleScope* prelude = nullptr;
    Profile profile = Profile::cluster;
    bool lenient_profile = false; // set by `:cluster!`, which turns profile errors into warnings
    std::vector<Span> beyond_profile; // declarations that were already reported for the profile
    ModuleScope* parent = nullptr;    // the scope around a namespace
    std::string_view prefix;          // the `Entity::prefix` of its declarations
    bool uses_visibility = false;     // some declaration is marked `pub` or `export`
    /// Names whose declarations have syntax errors.
    std::unordered_set<std::string_view> const* lost = nullptr;
    /// Names that are lost only in the body that is being checked.
    std::unordered_set<std::string_view> const* lost_in_body = nullptr;
    /// Names whose declaration or import has failed.
    std::unordered_set<std::string_view> poisoned_names;
    /// Names that a script binds twice, with the last binding.
    std::unordered_map<std::string_view, Span> rebound;
    bool lacks_import = false; // an import was not found, and might have declared any name

    /// Looks the name up in this scope only.
    Symbol find_own(std::string_view name) const;
    /// Looks the name up in all visible scopes. If an imported module has a member with the
    /// module's own name, the member wins.
    Symbol find(std::string_view name) const;
    /// Returns the sibling that declares this name without exporting it, or null.
    ModuleScope const* sibling_that_hides(std::string_view name) const;
    /// Looks up the `name` of `name.member`. A module of that name wins if it has such a member.
    Symbol find_before(std::string_view name, std::string_view member) const;
    /// Returns whether an earlier error may explain why the name is unknown. Callers then do not
    /// report the name as undefined.
    bool is_poisoned(std::string_view name) const;
    /// Appends every visible name, as candidates for "did you mean".
    void collect_names(std::vector<std::string_view>& names) const;
};

/// Returns the name of the module for a message, such as "chat/room" or "std.math".
std::string module_name(ModuleScope const& scope);

/// The locals in the nested blocks of one body.
class LocalScopes {
public:
    void push() { marks_.push_back(locals_.size()); }
    void pop();
    void declare(Local* local) { locals_.push_back(local); }
    /// Returns the innermost local with this name, or null.
    Local* find(std::string_view name) const;
    Local* find_in_innermost(std::string_view name) const;
    std::vector<Local*> const& all() const { return locals_; }

private:
    std::vector<Local*> locals_;
    std::vector<std::size_t> marks_;
};

using diagnostics::edit_distance;
using diagnostics::nearest_name;
using diagnostics::suggest_nearest;

} // namespace janus::semantics
