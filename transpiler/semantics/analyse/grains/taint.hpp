//! The abstract values with which `check_replied_secrets` follows secrets, and the evaluation of
//! calls on those values. Not thread-safe.
#pragma once

#include "semantics/program/program.hpp"

#include <map>
#include <optional>
#include <unordered_map>
#include <unordered_set>
#include <variant>

namespace janus::semantics::taint {

/// The declaration of a secret field or variable.
struct Origin {
    std::string_view name;
    Span span;
    Local const* copy = nullptr; ///< The variable of an actor that the secret was last copied to.
    Span copied_at = {};
};

struct Cell;
struct Activation;

/// A function value. A closure has the activation whose variables it captures.
struct Callable {
    Function const* function = nullptr;
    Activation* creator = nullptr;

    friend bool operator==(Callable, Callable) = default;
};

/// Describes which secrets a value may hold, and what it may refer to. Each member records only one
/// of the possible origins, because a diagnostic names only one.
struct Value {
    /// A secret from which the value as a whole is derived.
    std::optional<Origin> secret = {};
    /// A secret from which the error of a result inside the value is derived.
    std::optional<Origin> in_error = {};
    /// A secret from which a map key or a message field inside the value is derived.
    std::optional<Origin> in_part = {};
    /// A `@secret` field inside the value. The field does not make the whole value secret, but an
    /// `extern` function or the JSON encoder can reveal it.
    std::optional<Origin> marked = {};
    /// The cells that a `Reply`, a slice or a `&dyn` inside the value refers to.
    std::vector<Cell*> targets = {};
    std::vector<Callable> callables = {};

    static Value of(Origin origin) { return {.secret = origin, .in_error = origin}; }

    /// Adds what `other` may hold, and returns whether that was anything new.
    bool add(Value const& other);
    /// Returns an origin of the value, of its error or of a part.
    std::optional<Origin> any_secret() const
    {
        return secret ? secret : in_error ? in_error : in_part;
    }
    /// Returns the value without its origins.
    Value references() const { return {.targets = targets, .callables = callables}; }
    /// Returns the error of a result.
    Value error() const { return with_secrets({.secret = in_error, .in_error = in_error}); }
    /// Returns a result that fails with this value.
    Value as_failure() const { return with_secrets({.in_error = any_secret()}); }
    /// Returns a map that has this value as a key, or a message that has it in a field.
    Value as_part() const { return with_secrets({.in_part = any_secret()}); }
    /// Returns the value as seen by code that can list the keys of its maps. For such code, a
    /// secret key makes the whole value secret.
    Value opened() const
    {
        return with_secrets(
            {.secret = secret ? secret : in_part, .in_error = in_error, .in_part = in_part});
    }
    /// Returns a copy of this value with the `secret`, `in_error` and `in_part` of `other`.
    Value with_secrets(Value other) const
    {
        other.marked = marked;
        other.targets = targets;
        other.callables = callables;
        return other;
    }
};

/// Identifies a cell of one activation: a variable, the result of a function, an arm or a hook, or
/// the results of the callbacks in a call of a native function.
using LocalKey = std::variant<Local const*, Function const*, Arm const*, Hook const*, Expr const*>;

/// Identifies a cell that all activations share.
using SharedKey = std::variant<Local const*,              // a field or a parameter of an actor
                               Global const*,             // a module-level variable
                               Actor const*,              // the actor's cache
                               ExposedCase const*,        // what a client of this case gets
                               Field const*,              // a field of a message
                               Case const*,               // the reply to a message
                               Variants const*,           // the whole messages of a protocol
                               TypeRef,                   // the whole messages of any other type
                               std::deque<Field> const*,  // the defaults in a struct
                               std::vector<Case> const*>; // the defaults in a type with cases

/// Holds everything that is ever stored in one variable, message field, reply or result.
struct Cell {
    Value value;
    std::vector<Activation*> readers; ///< These are evaluated again when `value` grows.
    Case const* exposed = nullptr;    ///< For a client of an exposed grain, the case it sends.
};

/// The variables of an actor's handlers, or of a function for one kind of call.
struct Activation {
    Function const* function = nullptr; ///< Is null for the handlers of `actor`.
    Actor* actor = nullptr;
    std::unordered_map<LocalKey, Cell> cells;
    Substitution type_arguments; ///< Inferred from the arguments of the call.
    std::unordered_set<Cell const*> read_cells;
    bool is_queued = false;

    /// Returns the value of the cell, and has this activation evaluated again when it grows.
    Value read(Cell& cell);
    /// Returns what the type stands for if it is a known type parameter, and otherwise the type.
    TypeRef resolved(TypeRef type) const;
};

/// Calls from one place share an activation if their arguments are of the same kinds.
struct ArgumentKind {
    bool is_secret = false;
    bool has_secret = false;
    bool has_marked = false;
    Function const* callable = nullptr; ///< The first function that the argument may hold.
    TypeRef type = nullptr;             ///< Is null unless the parameter is generic.

    friend auto operator<=>(ArgumentKind const&, ArgumentKind const&) = default;
};

/// A field of a message, or the reply to it. Each instance of a generic protocol has its own.
struct SentValue {
    Case const* message = nullptr;
    TypeRef protocol = nullptr;   ///< May be a union of protocols, or null if it is unknown.
    Field const* field = nullptr; ///< Is null for the reply.
};

/// Returns whether the type is a protocol or a union of protocols.
bool is_message(TypeRef type);
/// Returns the `to_string` of an impl of `Display`, and null for any other impl.
Function const* text_method_of(Impl const& impl);

/// Applies what the type of a value proves about it.
class TypeFacts {
public:
    explicit TypeFacts(TypeTable& types) : types_(types) {}

    /// Returns the value without what its type cannot hold, and with the type's secret field.
    Value narrowed(Value value, TypeRef type);
    /// Returns whether a value of the type may have parts whose types it does not name.
    bool hides_parts(TypeRef type) { return of(type).hides_parts; }
    /// Returns whether the type has a `@secret` field at any depth.
    bool has_marked(TypeRef type) { return of(type).marked.has_value(); }

private:
    struct Facts {
        std::optional<Origin> marked;
        bool hides_parts = false;
        bool has_result = false;
        bool has_map_or_message = false;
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
        Case const* exposed; ///< Is null for `http.json`.
        Origin origin;
    };

    explicit FlowState(Program& checked) : program(checked), types(checked.types) {}

    Cell& shared(SharedKey key) { return shared_[key]; }
    /// Returns a reference through which `deliver` writes the field or the reply.
    Value reference_to(SentValue sent);
    /// Returns what has been written to the field or the reply.
    Value read_sent(Activation& reader, SentValue sent);
    /// Returns the key of a grain.
    Value read_key(Activation& reader, Actor const& grain);
    /// Returns the program's implementations of `Display` for the parts of the type.
    std::vector<Function const*> const& text_methods_in(TypeRef type);
    /// Returns the cells for the messages of this type that are sent as whole values.
    std::vector<Cell*> mailboxes_for(TypeRef message);
    /// Returns a case of the protocol `Workflow`.
    Case const& workflow_case(std::string_view name) const;
    /// Returns the activation for a call. `site` is null for calls by the runtime or unseen code.
    Activation& activation(Function const& function, Expr const* site,
                           std::vector<ArgumentKind> arguments);

    /// Adds the value to the cell, and enqueues the readers if the cell has grown.
    void add(Cell& cell, Value const& value);
    /// Adds the value to everything that `reference` may refer to, and records any leak at `span`.
    void deliver(Value const& reference, Value const& value, Span span);
    void enqueue(Activation& activation);

    Program& program;
    TypeFacts types;
    Cell channels;    ///< What is sent through any channel, or any `Reply` that the program makes.
    Cell task_errors; ///< What any task of a nursery fails with.
    Cell generic_messages;  ///< The messages whose type is a type parameter.
    Cell exit_reasons;      ///< What any actor stops, panics or crashes with.
    Cell texts_of_marked;   ///< What `to_string` returns for any type with a `@secret` field.
    Cell texts_of_unmarked; ///< What `to_string` returns for any other type.
    std::unordered_map<Actor const*, Cell> reminder_names; ///< Null stands for any grain.
    std::deque<Activation*> queue;
    std::map<std::pair<std::uint32_t, std::uint32_t>, Leak> leaks; ///< By file and offset.

private:
    std::unordered_map<SharedKey, Cell> shared_;
    std::unordered_map<TypeRef, std::vector<Function const*>> text_methods_;
    /// The type is null for the values that code writes without knowing the protocol's instance.
    std::map<std::pair<SharedKey, TypeRef>, Cell> sent_;
    std::map<std::pair<Function const*, Expr const*>,
             std::map<std::vector<ArgumentKind>, Activation>>
        calls_;
};

/// Evaluates the calls that one activation makes. Whatever a callee writes through an argument is
/// added to the entry of that argument in `arguments`.
class Calls {
public:
    Calls(FlowState& flow, Activation& caller) : flow_(flow), caller_(caller) {}

    /// Returns the result of a function, which for a method of a trait includes those of its impls.
    Value call(Callable callee, Expr const& site, std::vector<Value>& arguments);
    /// Calls everything that a function value may be.
    Value call_any(Value const& function, Expr const& site, std::vector<Value>& arguments);
    /// Returns the text of a value, which the program's own `Display` may write.
    Value text_of(Value const& value, TypeRef type);
    /// Returns the field defaults that a zero value or a decoded value of the type may have.
    Value defaults_in(TypeRef type);

private:
    Value call_body(Callable callee, Expr const* site, std::vector<Value>& arguments);
    Value call_native(Function const& function, Expr const& site, std::vector<Value>& arguments);
    Value call_mailbox(Function const& method, Expr const& site, std::vector<Value>& arguments);
    Value run_callbacks(Function const& function, Expr const& site,
                        std::vector<Value> const& arguments, Value const& given);
    Value shown_of(Function const& function, Expr const& site, std::size_t parameter, Value value);
    Value read_from_runtime(Function const& function, Expr const& site);

    FlowState& flow_;
    Activation& caller_;
};

} // namespace janus::semantics::taint
