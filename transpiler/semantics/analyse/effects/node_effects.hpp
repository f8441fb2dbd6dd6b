//! The effects of single nodes, the search for a node with some effect in the code that an
//! expression runs, and what to expect of the code that a translation cannot see.
#pragma once

#include "semantics/program/program.hpp"

#include <functional>

namespace janus::semantics {

// -- single nodes
// Defines what each kind of node does by itself, without its operands and without the Janus code
// that it calls. All summaries and searches of effects build on this. Pure; any thread.

/// Returns the effects and flags of the node itself. The result has no places.
Accesses effects_of_node(Expr const& node);
Accesses effects_of_node(Stmt const& node);
Accesses effects_of_node(Pattern const& node);

/// Returns the effects and flags of calling the function, without those of any Janus body.
Accesses effects_of_entering(Function const& function);

/// Returns whether the library may run functions that a value of this type was given earlier.
bool holds_callbacks(TypeRef type);

/// Returns whether a value of this type may contain a function, a trait object or such callbacks.
bool may_hold_code(TypeRef type);

/// Returns whether the function is a method of the library that looks at no element.
bool reads_only_length(Function const& function);

// -- reached code
// Searches the code that an expression runs for a node with some effect. Unlike a summary, the
// search yields a place for a diagnostic, and it considers only the function values and impls that
// the expression can get hold of.

/// Decides how far a search goes. Each level includes the ones before it.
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

/// Returns the defaults of the fields of all types, or of one struct or type with cases.
std::vector<Expr*> field_defaults_of(Program const& program);
std::vector<Expr*> field_defaults_of(TypeRef type);

// -- unseen code
// Unless the program is whole, its importers may add impls, function values and type arguments.
// Analyses ask here instead of treating an empty list of those as a proof. The few things that
// unseen code is assumed not to do are verified by each importer; see analyse/imports.cpp.

/// Returns whether the code may call a function value, an impl or a field's default that the
/// program does not contain. Such a call has the effect `unknown`.
bool may_run_unseen_code(Program const& program, Accesses const& code);

/// Returns what an unseen impl of the trait's method may do to its arguments and to variables. The
/// result is empty for a whole program.
Accesses accesses_of_unseen_impl(Program const& program, Function const& method);

/// Returns whether the type is a type parameter that may stand for a type that passes the test. An
/// unseen type passes every test. The test must be false for numbers.
bool may_stand_for(Program const& program, TypeRef type, std::function<bool(TypeRef)> const& test);

} // namespace janus::semantics
