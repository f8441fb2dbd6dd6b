//! Spells Janus names in C++, and suggests names for the temporaries of generated code. A name
//! keeps its spelling unless C++ or the runtime uses it, in which case `_` is appended. Names that
//! C++ reserves get the prefix `u_`.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "semantics/program/program.hpp"

namespace janus::lowering {

using NameSet = std::unordered_set<std::string>;

/// Returns the C++ name for a declaration, field, parameter or local.
std::string spell_name(std::string_view name);

/// Returns the C++ name for a type, an actor or a supervisor.
std::string spell_type_name(std::string_view name);

/// Returns the namespace of a module path. For example, "chat/room" gives "chat::room".
std::string spell_namespace(std::string_view module_path);

/// Returns a variable name for a type name. For example, "Task[Order]" gives "task".
std::string snake_case(std::string_view name);

/// Returns a name for a temporary that belongs to `owner`, a function or a message case. For
/// example, "http.get" and "task" give "get_task". Returns `role` alone if `owner` has no name.
std::string temporary_name(std::string_view owner, std::string_view role);

/// Tracks the names in use inside one function, in nested scopes. A name that an enclosing scope
/// has taken becomes `name_2`, `name_3` and so on. Closing a scope frees its names.
class LocalNames {
public:
    LocalNames() { scopes_.push_back(0); }

    /// Marks the names of the enclosing class or module as taken. `names` must outlive this object.
    void around(NameSet const& names) { around_.push_back(&names); }
    void open() { scopes_.push_back(taken_.size()); }
    void close();
    /// Reserves and returns a free spelling of a name from the program.
    std::string take(std::string_view name);
    /// Reserves and returns a free spelling of a generated name.
    std::string make(std::string_view hint) { return take(hint); }
    /// Works like `make`, for a variable that is declared before code that is already lowered. It
    /// also avoids the names of the closed scopes in that code, which would shadow the variable.
    std::string make_for_outer_scope(std::string_view hint);
    bool is_taken(std::string const& name) const;

private:
    /// The state of one spelling.
    struct Use {
        bool open = false;      // taken by a scope that is not closed
        std::size_t latest = 0; // the index of its last entry in `taken_`
    };

    /// Reserves a spelling that is free now and has not been taken since `taken_[first]`.
    std::string take_unless_taken_since(std::size_t first, std::string_view name);

    std::vector<NameSet const*> around_;
    std::unordered_map<std::string, Use> uses_;
    std::vector<Use*> taken_;         // in the order in which they were taken
    std::vector<std::size_t> scopes_; // for each open scope, the size of `taken_` when it began
};

/// Returns a name that says where the value comes from, or else what type it has.
std::string value_name(semantics::Expr const& value);

} // namespace janus::lowering
