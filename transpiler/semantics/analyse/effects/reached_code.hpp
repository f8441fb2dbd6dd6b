//! Searches the code that an expression runs for a node with some effect. Unlike a summary, the
//! search yields a place for a diagnostic, and it considers only the function values and impls that
//! the expression can get hold of.
#pragma once

#include "semantics/program/program.hpp"

#include <functional>

namespace janus::semantics {

/// Says how far a search goes. Each level includes the ones before it.
enum class Reach : std::uint8_t {
    /// The functions that calls name, and the callbacks that the library runs at once.
    named_calls,
    /// The function values, impls and field defaults that may run. This is complete for code that
    /// has no arguments and reads variables at their initial values.
    possible_calls,
    /// The initial values of all module-level variables and state fields that the code uses.
    inputs,
};

/// A node that a search has reached, with its `effects_of_node`. A `for` is represented by its
/// iterable, and the call of a native function value by the reference to that function.
struct ReachedNode {
    Expr const* node = nullptr;
    EffectSet effects;
};

struct CodeSearch {
    Program const& program;
    Reach reach{};
    Actor const* actor = nullptr; ///< The actor whose state the code may use, or null.
    /// Code that an importer may add counts as a node with the effect `unknown`. A diagnostic turns
    /// this off, because the importer repeats the search with that code in view.
    bool includes_unseen_code = true;
};

/// Returns a node that `roots` reach and that passes the test, or nothing if there is none.
std::optional<ReachedNode> find_reached(CodeSearch search, std::vector<Expr*> const& roots,
                                        std::function<bool(ReachedNode)> const& test);

/// Works like `find_reached` for the `initialising_code` of a field. The default of a generic
/// struct's field names only type parameters, so the field's type says which impls it may call.
std::optional<ReachedNode> find_in_initial_value(CodeSearch search, Field const& field,
                                                 std::function<bool(ReachedNode)> const& test);

/// Returns the code that initialises a variable: `initial`, or if that is null, the field defaults
/// in the zero value of `type`.
std::vector<Expr*> initialising_code(Expr* initial, TypeRef type);

/// Returns the defaults of the fields of all types, of a struct, or of all cases.
std::vector<Expr*> field_defaults_of(Program const& program);
std::vector<Expr*> field_defaults_of(Struct const& type);
std::vector<Expr*> field_defaults_of(Variants const& type);

} // namespace janus::semantics
