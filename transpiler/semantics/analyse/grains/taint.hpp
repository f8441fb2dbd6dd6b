//! The abstract values with which `check_replied_secrets` follows secrets, and the evaluation of
//! calls on those values. Not thread-safe.
#pragma once

#include "semantics/program/program.hpp"

#include <map>
#include <optional>
#include <unordered_map>
#include <unordered_set>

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

/// What a value may hold. One origin stands for all, because a diagnostic names only one.
struct Value {
    std::optional<Origin> secret = {};   ///< The value is derived from this secret.
    std::optional<Origin> in_error = {}; ///< The error of a result in the value is derived from it.
    std::optional<Origin> in_part = {};  ///< A map key or a message field is derived from it.
    std::optional<Origin> marked = {};   ///< The value has this field, which its own mark protects.
    std::vector<Cell*> targets = {};     ///< What a `Reply`, a slice or a `&dyn` in it refers to.
    std::vector<Callable> callables = {};

    static Value of(Origin origin) { return {origin, origin}; }

    /// Adds what `other` may hold, and returns whether that was anything new.
    bool add(Value const& other);
    /// Returns an origin of the value, of its error or of a part.
    std::optional<Origin> any_secret() const
    {
        return secret ? secret : in_error ? in_error : in_part;
    }
    /// Returns the value without its origins.
    Value references() const { return {{}, {}, {}, {}, targets, callables}; }
    /// Returns the error of a result.
    Value error() const { return {in_error, in_error, {}, marked, targets, callables}; }
    /// Returns a result that fails with this value.
    Value as_failure() const { return {{}, any_secret(), {}, marked, targets, callables}; }
    /// Returns a map that has this value as a key, or a message that has it in a field.
    Value as_part() const { return {{}, {}, any_secret(), marked, targets, callables}; }
    /// Returns what code gets that lists the keys of the maps in the value.
    Value opened() const
    {
        return {secret ? secret : in_part, in_error, in_part, marked, targets, callables};
    }
};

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
    std::unordered_map<void const*, Cell> cells; ///< By local, or by function for its result.
    Substitution type_arguments;                 ///< Has those that the call's arguments reveal.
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
/// Returns the `to_string` of an impl of `Display` or `Show`, and null for any other impl.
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
        Case const* exposed;
        Origin origin;
    };

    explicit FlowState(Program& checked) : program(checked), types(checked.types) {}

    /// Returns the cell of a state variable, a global, an actor's cache, the client of an exposed
    /// case, or the defaults in a list of fields or cases.
    Cell& shared(void const* declaration) { return shared_[declaration]; }
    /// Returns a reference through which `deliver` writes the field or the reply.
    Value reference_to(SentValue sent);
    /// Returns what has been written to the field or the reply.
    Value read_sent(Activation& reader, SentValue sent);
    /// Returns the key of a grain.
    Value read_key(Activation& reader, Actor const& grain);
    /// Returns the program's implementations of `Display` and `Show` for the parts of the type.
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
    std::unordered_map<void const*, Cell> shared_;
    std::unordered_map<TypeRef, std::vector<Function const*>> text_methods_;
    /// The type is null for the values that code writes without knowing the protocol's instance.
    std::map<std::pair<void const*, TypeRef>, Cell> sent_;
    std::map<std::pair<Function const*, Expr const*>,
             std::map<std::vector<ArgumentKind>, Activation>>
        calls_;
};

/// Evaluates the calls that one activation makes. The functions for calls add to each argument what
/// is written through it.
class Calls {
public:
    Calls(FlowState& flow, Activation& caller) : flow_(flow), caller_(caller) {}

    /// Returns the result of a function, which for a method of a trait includes those of its impls.
    Value call(Callable callee, Expr const& site, std::vector<Value>& arguments);
    /// Calls everything that a function value may be.
    Value call_any(Value const& function, Expr const& site, std::vector<Value>& arguments);
    /// Returns the text of a value, which the program's own `Display` or `Show` may write.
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
