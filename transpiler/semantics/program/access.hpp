//! What a piece of code may do: its effects, and its accesses to variables. Plain values.
#pragma once

#include "semantics/program/expression.hpp"

#include <compare>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <set>
#include <vector>

namespace janus::semantics {

// -- effects
// What code may do besides accessing variables.

enum class EffectKind : std::uint8_t {
    clock,         ///< Reads a clock.
    random,        ///< Draws random numbers.
    io,            ///< Reads or changes something outside, such as a file, a channel or the node.
    output,        ///< Prints, logs or updates a metric, and learns nothing from that.
    panics,        ///< Panics or exits on purpose. An overflow or a bad index does not count.
    sends,         ///< Sends a message or a reply.
    starts_actor,  ///< Starts an actor or a supervisor, or activates a grain.
    starts_task,   ///< Starts a task.
    names_grain,   ///< Creates a reference to a grain, which needs a running node.
    creates_reply, ///< Creates a `Reply`, which needs a running node.
    uses_self,     ///< Needs the running actor.
    watches,       ///< Has the running actor notified when other actors end.
    changes_grain, ///< Affects the grain's row other than by writing to a field.
    saves,         ///< Commits the grain's state.
    erases,        ///< Resets the grain's state, and deletes its row.
    reads_table,   ///< Reads entries from the store, while none of the grain's other code runs.
    dispatches,    ///< Calls a method of a trait through a bound or a `&dyn`.
    runs_defaults, ///< Creates a value whose fields get their defaults implicitly.
    unknown,       ///< Runs code that the compiler cannot see, which may do anything.
};

class EffectSet {
public:
    constexpr EffectSet() = default;
    constexpr EffectSet(std::initializer_list<EffectKind> kinds)
    {
        for (EffectKind const kind : kinds) {
            bits_ |= 1U << static_cast<unsigned>(kind);
        }
    }

    /// Adds the effects of `other`.
    void add(EffectSet other) { bits_ |= other.bits_; }
    /// Returns whether one of `wanted` is known to occur. Use `may_have` to prove an absence.
    bool has(EffectSet wanted) const { return (bits_ & wanted.bits_) != 0; }
    /// Returns whether one of `wanted` occurs, or may occur in unknown code.
    bool may_have(EffectSet wanted) const { return has(wanted) || has({EffectKind::unknown}); }
    /// Returns whether there are no effects other than `allowed`.
    bool is_within(EffectSet allowed) const { return (bits_ & ~allowed.bits_) == 0; }
    /// Returns whether there are no effects.
    bool empty() const { return bits_ == 0; }

    friend bool operator==(EffectSet, EffectSet) = default;

private:
    std::uint32_t bits_ = 0;
};

// -- accesses
// Which parts of which variables a piece of code reads, copies or changes. They tell whether a
// reference stays valid while that code runs (decision 102).

/// One step from a value to a part of it. All elements of one collection count as the same part.
struct PathStep {
    enum class Kind : std::uint8_t {
        fixed, ///< Exists as long as the whole does: a field, or an element of a tuple or array.
        removable, ///< Can disappear, but copies do not share it: an option's content, a payload.
        shared,    ///< Can move, and copies share it: an element of a collection, a boxed field.
        view,      ///< Belongs to another value: an element of a slice, the object of a `&dyn`.
    };
    Kind kind{};
    TypeRef type = nullptr;       ///< Type of the part.
    Field const* field = nullptr; ///< Null unless the part is a field.
    std::uint32_t position = 0;   ///< Position in a tuple.

    friend auto operator<=>(PathStep const&, PathStep const&) = default;
};

/// A variable and the steps to a part of it. A path without a variable begins at any value of its
/// type that a slice or a trait object refers to.
struct Path {
    Local* local = nullptr;
    Global const* global = nullptr;
    TypeRef type = nullptr; ///< Type of the variable.
    std::vector<PathStep> steps;

    /// Returns the name of the variable for a message.
    std::string_view variable_name() const;
    /// Returns the type of the part that the first `count` steps lead to.
    TypeRef type_after(std::size_t count) const { return count ? steps[count - 1].type : type; }
    /// Returns whether a step at position `from` or later is of this kind.
    bool has(PathStep::Kind kind, std::size_t from = 0) const;
    /// Returns whether every step is `fixed`, so that the part never moves.
    bool is_fixed() const;
    /// Returns the rest of the path after its last `view` step, as a path without a variable.
    std::optional<Path> after_view() const;

    friend auto operator<=>(Path const&, Path const&) = default;
};

/// Returns the path of a place such as `a.b[i]`, or nothing if the expression is not a place.
/// A local that stands for another place is replaced by the path of that place.
std::optional<Path> path_of(Expr const& place);

struct Access {
    enum class Kind : std::uint8_t {
        count, ///< Reads only the length.
        look,  ///< Reads the value and keeps no copy.
        copy,  ///< May make a copy, which shares the storage of collections.
        write,
    };
    Path path;
    Kind kind{};

    friend auto operator<=>(Access const&, Access const&) = default;
};

/// The summary of a piece of code: everything that it may do, to variables and otherwise.
struct Accesses {
    std::set<Access> places;
    bool calls_values = false; ///< Calls a function value; see `Program::of_function_values`.
    bool calls_impls = false;  ///< May compare, hash or print a value; see `Program::of_impls`.
    bool waits = false;        ///< Lets other code run; see `Program::during_waits`.
    bool resets_actor = false; ///< Replaces the state of its grain with `erase`.
    /// May create, compare, hash or print a value whose type only the caller knows.
    bool calls_generic_impls = false;
    /// Includes the effects of callees.
    EffectSet effects = {};

    /// Adds the flags and effects of `other`, but not its places.
    void add_flags(Accesses const& other);
    /// Adds the flags and the places of `other`.
    void add(Accesses const& other);

    friend bool operator==(Accesses const&, Accesses const&) = default;
};

} // namespace janus::semantics
