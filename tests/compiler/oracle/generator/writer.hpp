//! The state of the generator while it writes one program, and the functions that its parts offer
//! each other. Every expression is written for the type that is needed, and every function for the
//! call that needs it. A `depth` limits the nesting. Functions that say "may" return an empty text
//! if nothing in scope fits.
#pragma once

#include "text.hpp"
#include "type_family.hpp"

#include <functional>
#include <optional>
#include <set>

namespace janus::oracle {

/// The names of variables that own storage.
using Roots = std::set<std::string>;

enum class Access {
    constant, // a `let` or a parameter with its own value
    reading,  // `self` or a `&dyn` parameter that the function only reads
    methods,  // a `&dyn` parameter whose mutating methods the function may call
    writing,  // a `var`, or the `self` of a mutating method
    borrowed, // a `&mut`, which a closure must not use
    view,     // a `[]T` parameter; its elements are read and assigned, and not by a closure
    callback, // a closure that may change variables; it is called or passed on, but not stored
};

struct Variable {
    std::string name;
    TypePointer type;
    Access access = Access::constant;
    /// The storage that a use of the variable can reach. Two references that are in use at the
    /// same time must not have a root in common.
    Roots roots = {};
    bool is_global = false;
};

/// A variable, or a field or an element of one. The indexes are chosen when it is spelled.
struct Path {
    Variable variable;
    /// For each step: the number of the part, and the type that the step leads to.
    std::vector<std::pair<std::size_t, TypePointer>> steps = {};

    TypePointer const& type() const { return steps.empty() ? variable.type : steps.back().second; }
};

/// What the code at the current position may use.
struct Context {
    std::vector<Variable> scope;
    /// The place that the enclosing operation uses. Effects prefer the collections that contain it.
    std::optional<Path> target;
    /// `T`, in generic code.
    TypePointer type_parameter;
    /// What `return` takes, which is a result if the function can fail; null forbids `return`.
    TypePointer returns;
    bool in_loop = false;
    bool may_wait = false;
};

/// Each program uses a random subset of the features, so that a fault in one feature does not hide
/// the others, and so that rare combinations become likely ("Swarm Testing", Groce et al., 2012).
struct Features {
    bool generics = false;
    bool dyn = false;
    bool errors = false;
    bool closures = false;
    bool local_references = false;
    bool globals = false;
    bool waiting = false;
    bool scalar_counters = false; // uses `impl Counter for i64` and `for String`
};

struct Writer {
    Dice dice;
    TypeFamily const& family;
    /// Ends the names of declarations, because many programs are linked together.
    std::string suffix;
    Features features = {};
    /// The types that most variables of this program have, so that they fit together.
    Types favourite_types = {};
    /// The type at which this program instantiates generic code, or null.
    TypePointer type_argument = nullptr;
    Context context = {};
    /// The declarations of the program so far, apart from its entry point.
    Texts declarations = {};
    /// How many more expressions and functions may be written. Compile time depends on both.
    int expressions_left = 0;
    int functions_left = 0;
    std::size_t names = 0;

    std::string fresh(std::string const& prefix) { return prefix + std::to_string(names++); }
    /// Adds a variable that owns its storage to the scope, and returns its name.
    std::string declare(std::string const& prefix, TypePointer type,
                        Access access = Access::constant);
    TypePointer any_type();
    bool is_counter(TypePointer const& type) const;
};

/// Restores the context at the end of a C++ scope.
class Nested {
public:
    explicit Nested(Writer& writer) : writer_(writer), outer_(writer.context) {}
    Nested(Nested const&) = delete;
    Nested& operator=(Nested const&) = delete;
    ~Nested() { writer_.context = std::move(outer_); }

private:
    Writer& writer_;
    Context outer_;
};

// paths.cpp
using PathFilter = std::function<bool(Path const&)>;
/// Picks one of the accepted paths, and prefers long ones and those near the target.
std::optional<Path> pick_path(Writer& writer, PathFilter const& accept);
std::optional<Path> pick_path(Writer& writer, Shape shape);
/// Picks the path itself or one of the paths that contain it.
Path pick_container(Writer& writer, Path path);
/// Writes the path. If `depth` is positive, an index may have an effect on the path's containers.
std::string spell(Writer& writer, Path const& path, int depth);
/// Returns whether a mutating method may be called on the path.
bool is_mutable(Path const& path);
bool is_assignable(Path const& path);
/// Returns whether `&mut` accepts the path.
bool is_borrowable(Path const& path);
bool is_capturable(Variable const& variable);
/// Writes the path as the subject of a loop or a pattern, and makes it the target of the body.
std::string spell_subject(Writer& writer, Path const& path, int depth);
bool overlap(Roots const& left, Roots const& right);
/// Removes the variables that can reach one of the roots from the context. Constants stay.
void hide(Context& context, Roots const& roots);

// expressions.cpp: an expression whose type does not depend on where it stands.
std::string expression(Writer& writer, TypePointer const& type, int depth);
/// Writes an expression for a position whose type is known, which allows `null` and conversions.
std::string initializer(Writer& writer, TypePointer const& type, int depth);
/// Writes a `match` over the subject. `arm` writes a body, with the bindings in scope.
std::string match_on(Writer& writer, std::string const& subject, TypePointer const& type,
                     std::function<std::string()> const& arm);

// scalars.cpp
std::string scalar_literal(Writer& writer, TypePointer const& type);
std::string scalar_operation(Writer& writer, TypePointer const& type, int depth);
std::string condition(Writer& writer, int depth);
/// Writes one of a few keys. Every map begins with key 0.
std::string map_key(TypePointer const& type, std::size_t number);

// composites.cpp
/// Writes a value from its parts.
std::string construction(Writer& writer, TypePointer const& type, int depth);
/// May write a call of a method of the library or of the shared module that returns the type.
std::string library_call(Writer& writer, TypePointer const& type, int depth);
std::string error_value(Writer& writer);

// mutations.cpp
/// Writes a statement that changes the mutable path, with operands that disturb its containers.
std::string mutation(Writer& writer, Path const& path, int depth);
std::string assignment(Writer& writer, Path const& path, int depth);
/// May write a statement for a closure that runs while the path is lent. The statement appends to a
/// list that contains the path, which moves the lent element but leaves its value and index alone.
std::string growth_around(Writer& writer, Path const& lent);
/// May write an expression that changes a variable, preferably a container of the target.
std::string effect(Writer& writer, TypePointer const& type, int depth);

// functions.cpp
/// May write a new function or method, and a call of it. The call lends `lent`, if there is one.
std::string new_call(Writer& writer, TypePointer const& type, int depth,
                     std::optional<Path> const& lent = {});
/// Writes the statements of a function or closure that returns `context.returns`.
Texts function_body(Writer& writer, Texts first_statements, int depth);
/// Writes the code that takes the value out of a result, or handles or passes on its error.
std::string handled(Writer& writer, std::string const& result, TypePointer const& content);

// closures.cpp
/// Writes a closure that may use and change every variable in scope, after the `opening` statement.
std::string closure(Writer& writer, TypePointer const& type, int depth,
                    std::string const& opening = "");
/// Writes a closure that uses only constants, so that it can be stored anywhere.
std::string storable_closure(Writer& writer, TypePointer const& type, int depth);
TypePointer callback_type(Writer& writer, TypePointer const& result);
/// Writes a call of a function value.
std::string call_of(Writer& writer, std::string const& callee, TypePointer const& type, int depth);
/// Writes statements that keep closures in variables and call them.
std::string closure_statement(Writer& writer, int depth);

// statements.cpp
Texts statements(Writer& writer, std::size_t count, int depth);
std::string variable_declaration(Writer& writer, TypePointer const& type, Access access, int depth);

// borrowed_patterns.cpp
/// May write a loop or a pattern for `&mut place`, whose body changes the parts.
std::string borrowing_statement(Writer& writer, int depth);
/// May write a `let … else` in a loop that it can leave.
std::string let_else(Writer& writer, int depth);
/// Writes a use of a derived order, of a variant as a function, or of `next` by a loop.
std::string derived_operation(Writer& writer, int depth);

// moves.cpp
/// Declares a function whose variables are often at their last use, and writes a call of it.
std::string call_with_moves(Writer& writer);

// grains.cpp
/// Declares a grain, and writes a statement that calls, kills and reloads it.
std::string drive_new_grain(Writer& writer);

// observations.cpp
/// Writes statements that print all that can be seen of a variable or a field.
std::string observation(Writer& writer, std::string const& place, TypePointer const& type);
/// Observes the variables that were declared after the first `skipped` ones in scope.
std::string observe_scope(Writer& writer, std::size_t skipped);

} // namespace janus::oracle
