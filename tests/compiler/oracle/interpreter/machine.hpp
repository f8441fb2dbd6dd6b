//! The state of one run of the interpreter, and the functions that its parts offer each other.
#pragma once

#include "value.hpp"

#include <deque>
#include <map>
#include <optional>

namespace janus::oracle {

/// Names a variable or a part of one. A place is a path and not an address, so it stays meaningful
/// whatever happens to the collections along the way.
struct Place {
    Value* variable = nullptr;
    /// Each step is the number of a field, the index of an element, or the key of a map. The
    /// step into a payload is a `variant` with the name of the case and the number of the field.
    std::vector<Value> steps = {};
    /// How many of the steps a `let name = &mut place` has taken.
    std::size_t borrowed_steps = 0;
};

/// A name in scope. `&mut` and `&dyn` bind a name to a place that another name owns.
struct Binding {
    std::string_view name;
    Place place;
    Binding const* outer = nullptr;
};
using Scope = Binding const*;

/// Thrown to leave a function.
struct Return {
    Value value;
};
/// Thrown by `break` and `continue`.
struct LoopExit {
    bool continues = false;
};

/// The only grain of a program.
struct GrainModel {
    ast::Actor const* declaration = nullptr;
    /// Binds the key and the fields.
    Scope scope = nullptr;
    std::map<std::string_view, Value> fields;
    bool is_active = false;
    /// The turn has called `save()`, which also commits at the end of the turn.
    bool has_saved = false;
};

/// Thrown by `kill_process()`. The program then starts again.
struct ProcessKilled {};

/// What outlives a process.
struct World {
    std::string output;
    bool is_restarted = false;
    /// The grain's stored fields as of the last commit.
    std::map<std::string_view, Value> row;
    /// Stands for the clock and for random numbers, and starts above every constant token.
    Number last_token = 1000;
};

struct Machine {
    explicit Machine(World& outside) : world(outside) {}

    World& world;
    std::map<std::string_view, ast::Decl const*> declarations;
    /// The methods of all `impl`s, by the names of the type and of the method.
    std::map<std::pair<std::string_view, std::string_view>, ast::Function const*> methods;
    Scope globals = nullptr;
    // Variables and bindings live until the run ends, so closures can simply point to them.
    std::deque<Value> variables;
    std::deque<Binding> bindings;
    std::optional<GrainModel> grain;
    /// The scopes of the calls in progress.
    std::vector<Scope> callers;
    Number last_resource = 0;
    /// How often `counted` was called with each site.
    std::map<Number, Number> evaluations;
    std::size_t work = 0;

    /// Counts work, and throws `Incomparable` when the program has done too much.
    void spend(std::size_t amount);
    Place new_variable(Value value) { return {&variables.emplace_back(std::move(value))}; }
    Scope bind(Scope outer, std::string_view name, Place place)
    {
        return &bindings.emplace_back(Binding{name, std::move(place), outer});
    }
};

// expressions.cpp
Value evaluate(Machine& machine, ast::Expr const& node, Scope scope);
/// Returns the declaration that `Name` or `Name[T]` refers to, or null.
ast::Decl const* declaration_named(Machine const& machine, ast::Expr const& node);
/// Returns the case of the enum or error type, with an empty payload.
Value make_variant(ast::Decl const& type, std::string_view name);

// statements.cpp
Value run_block(Machine& machine, ast::Block const& block, Scope scope);
/// Runs the statement, adds what it declares to `scope`, and returns its value.
Value execute(Machine& machine, ast::Stmt const& node, Scope& scope);
/// Evaluates the condition of an `if` or a `while`, and adds what it binds to `scope`.
bool holds(Machine& machine, ast::Condition const& condition, Scope& scope);

// places.cpp
/// Returns the innermost binding of the name, or null.
Binding const* find_binding(Scope scope, std::string_view name);
/// Evaluates the operands of a place from left to right, without looking at the place itself. The
/// value of any other expression is put into a new variable.
Place locate(Machine& machine, ast::Expr const& node, Scope scope);
/// Follows the path as the variable is now. Panics if an element is missing.
Value& resolve(Place const& place);
/// Assigns to the place. If the last step is a key that its map lacks, the key is added.
void store(Place const& place, Value value);

// calls.cpp
Value evaluate_call(Machine& machine, ast::Call const& node, Scope scope);
/// `outer` binds the type arguments and the module-level variables; by default only the latter.
Value call_function(Machine& machine, ast::Function const& function, std::vector<Place> arguments,
                    Scope outer = nullptr);
Value call_closure(Machine& machine, Value const& closure, std::vector<Value> arguments);

// grains.cpp
/// Evaluates a call that only programs with a grain have. Returns nothing for any other call.
std::optional<Value> evaluate_grain_call(Machine& machine, ast::Call const& node, Scope scope);

// types.cpp
/// Returns the struct that `Name`, `Name[T]` or a type parameter stands for, if any.
std::optional<Value> type_named(Machine const& machine, ast::Expr const& node, Scope scope);
/// Returns the module-level scope, extended by the structs among the callee's type arguments.
Scope bind_type_arguments(Machine& machine, ast::List<ast::GenericParameter> parameters,
                          ast::Expr const& callee, Scope caller);
/// Calls a method that has neither `self` nor other parameters.
Value call_static_method(Machine& machine, Value const& type, std::string_view name);
/// Evaluates `value`, or returns the zero value of the type if `value` is null.
Value initial_value(Machine& machine, ast::Expr const* value, ast::Type const* type, Scope scope);
/// Calls the method on copies of the arguments, if the type of the first argument has the method.
std::optional<Value> call_own_method(Machine& machine, std::string_view name,
                                     std::vector<Value> const& arguments);
/// Compares like `equal`, but calls the `impl Eq` of a struct that is not in a map.
bool equal_by_impls(Machine& machine, Value const& left, Value const& right);
/// Replaces each part that has an `impl Display` with its text.
Value formatted_by_impls(Machine& machine, Value value);

/// Returns whether the name is a property of the library that the generators use.
inline bool is_property(std::string_view name)
{
    return name == "len" || name == "is_some" || name == "is_none";
}

// probes.cpp
/// Calls an `extern` function of split/probes, or `random.int`. Returns nothing for other names.
std::optional<Value> call_probe(Machine& machine, std::string_view name,
                                std::vector<Value> const& arguments);

// patterns.cpp
/// Returns whether the value matches, and adds copies of the parts it binds to `scope`.
bool matches(Machine& machine, ast::Pattern const& pattern, Value const& value, Scope& scope);

/// Returns the name by which a pattern selects the value's case.
std::string_view case_name(Value const& value);
/// What a pattern or a loop looks at. It has a place if it is written with `&mut`.
struct Subject {
    Value value;
    std::optional<Place> place = {};
};
Subject evaluate_subject(Machine& machine, ast::Expr const& node, Scope scope);
/// Like the other `matches`, but binds the parts of a place instead of copies.
bool matches(Machine& machine, ast::Pattern const& pattern, Subject const& subject, Scope& scope);

// library.cpp
Value call_library_function(Machine& machine, std::string_view name, std::vector<Value> arguments);
Value call_library_method(Machine& machine, std::string_view name, Value& self,
                          std::vector<Value> const& arguments);

} // namespace janus::oracle
