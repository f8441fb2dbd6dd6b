//! The abstract values with which `check_replied_secrets` follows secrets. Not thread-safe.
#pragma once

#include "semantics/program/program.hpp"

#include <map>
#include <optional>
#include <tuple>
#include <unordered_map>

namespace janus::semantics::taint {

/// The declaration of a secret field or variable.
struct Origin {
    std::string_view name;
    Span span;
};

struct Cell;
struct Activation;

/// A function value. A closure has the activation whose variables it captures.
struct Callable {
    Function const* function = nullptr;
    Activation* creator = nullptr;

    friend bool operator==(Callable, Callable) = default;
};

/// What a value may hold. One origin stands for all, because a diagnostic names only one.
struct Value {
    std::optional<Origin> secret = {};   ///< The value is derived from this secret.
    std::optional<Origin> in_error = {}; ///< The error of a result in the value is derived from it.
    std::optional<Origin> marked = {};   ///< The value has this field, which its own mark protects.
    std::vector<Cell*> targets = {};     ///< What a `Reply`, a slice or a `&dyn` in it refers to.
    std::vector<Callable> callables = {};

    static Value of(Origin origin) { return {origin, origin, {}, {}, {}}; }

    /// Adds what `other` may hold, and returns whether that was anything new.
    bool add(Value const& other);
    /// Returns an origin of the value or of its error.
    std::optional<Origin> any_secret() const { return secret ? secret : in_error; }
    /// Returns the value without its origins.
    Value references() const { return {{}, {}, {}, targets, callables}; }
    /// Returns the error of a result.
    Value error() const { return {in_error, in_error, marked, targets, callables}; }
    /// Returns a result that fails with this value.
    Value as_failure() const { return {{}, any_secret(), marked, targets, callables}; }
};

/// Has everything that is ever stored in one variable, message field, reply or result.
struct Cell {
    Value value;
    std::vector<Activation*> readers; ///< These are evaluated again when `value` grows.
    Case const* exposed = nullptr;    ///< For the reply to an exposed case, that case.
};

/// The variables of an actor's handlers, or of a function for one kind of call.
struct Activation {
    Function const* function = nullptr; ///< Is null for the handlers of `actor`.
    Actor* actor = nullptr;
    std::unordered_map<void const*, Cell> cells; ///< By local, or by function for its result.
    bool is_queued = false;
};

/// Applies what the type of a value proves about it.
class TypeFacts {
public:
    explicit TypeFacts(TypeTable& types) : types_(types) {}

    /// Returns the value without what its type cannot hold, and with the type's secret field.
    Value narrowed(Value value, TypeRef type);
    /// Returns whether a value of the type may have parts whose types it does not name.
    bool hides_parts(TypeRef type) { return of(type).hides_parts; }

private:
    struct Facts {
        std::optional<Origin> marked;
        bool hides_parts = false;
        bool has_result = false;
    };
    Facts const& of(TypeRef type);

    TypeTable& types_;
    std::unordered_map<TypeRef, Facts> known_;
};

/// Holds the cells that all activations share, and the activations that must be evaluated again.
class FlowState {
public:
    struct Leak {
        Span span;
        Case const* exposed;
        Origin origin;
    };

    explicit FlowState(Program& checked) : program(checked), types(checked.types) {}

    /// Returns the cell of a state variable, a global, a message's field, a case's reply or an
    /// actor's cache.
    Cell& shared(void const* declaration) { return shared_[declaration]; }
    /// Returns the cells for the messages of this type that are sent as whole values.
    std::vector<Cell*> mailboxes_for(TypeRef message);
    /// Returns a case of the protocol `Workflow`.
    Case const* workflow_case(std::string_view name) const;
    /// Returns the activation for a call. `site` is null for calls by the runtime or unseen code.
    Activation& activation(Function const& function, Expr const* site,
                           std::span<Value const> arguments);

    /// Adds the value to the cell, and enqueues the readers if the cell has grown.
    void add(Cell& cell, Value const& value);
    /// Adds the value to everything that `reference` may refer to, and records any leak at `span`.
    void deliver(Value const& reference, Value const& value, Span span);
    void enqueue(Activation& activation);

    Program& program;
    TypeFacts types;
    Cell channels;    ///< What is sent through any channel, or any `Reply` that the program makes.
    Cell task_errors; ///< What any task of a nursery fails with.
    Cell generic_messages; ///< The messages whose type is a type parameter.
    std::deque<Activation*> queue;
    std::map<std::pair<std::uint32_t, std::uint32_t>, Leak> leaks; ///< By file and offset.

private:
    std::unordered_map<void const*, Cell> shared_;
    std::map<std::tuple<Function const*, Expr const*, std::vector<bool>>, Activation> calls_;
};

/// Says what the result of a function of the library or of C++ may show of an argument.
enum class Shown : std::uint8_t {
    nothing,
    text, ///< What `println` would show, which excludes the fields that are marked as secret.
    all,
};
Shown shown_in_result(Function const& function, std::size_t parameter);

} // namespace janus::semantics::taint
