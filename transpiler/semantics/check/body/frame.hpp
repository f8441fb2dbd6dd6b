//! Plain data that the checkers of one body share, such as the function being checked and the
//! arguments of a call.
#pragma once

#include "semantics/declare/type_reader.hpp"
#include "semantics/environment/environment.hpp"

#include <string>
#include <utility>
#include <vector>

namespace janus::semantics {

/// The state of one function or closure while its statements are being checked.
struct Frame {
    TypeRef result = nullptr; // null while the result type is still to be inferred
    bool infer_result = false;
    std::vector<Expr*> returns; // the `return` nodes, collected if `infer_result` is set
    struct Loop {
        std::string_view label;
        Stmt* statement = nullptr;
    };
    std::vector<Loop> loops;
    Function* function = nullptr;
    bool closure = false;
    std::size_t outer_locals = 0;   // for a closure, the number of locals in scope outside it
    bool script = false;            // a script's result becomes `!void` once a statement can fail
    bool task = false;              // an error that leaves this frame makes the task fail
    Local const* nursery = nullptr; // for a task, the nursery that it runs in, if any
    bool is_workflow = false;       // Unlike other hooks, `on_run` returns its errors.
    std::size_t outer_loops = 0;    // So many `loops` are outside the innermost deferred block.
    bool is_message_body = false; // In a `receive` without arms, a bare `return` means `return 0`.
    /// An `ensures` condition, with the names that were in scope where it was written.
    struct Postcondition {
        ast::Expr const* condition = nullptr;
        LocalScopes scopes;
    };
    std::vector<Postcondition> postconditions;
};

/// Tracks the names in an or-pattern `p | q`, whose alternatives must all bind the same names.
struct Alternatives {
    std::vector<Local*> names; // bound by the first alternative
    std::vector<Local*> seen;  // bound so far by the current alternative
    Alternatives* around = nullptr;
    bool first = true;
};

/// The arguments of a call, still unchecked, and the receiver of a method, already checked.
struct CallArguments {
    Expr* receiver = nullptr;
    ast::List<ast::Argument> written;
    Span span;
    std::vector<TypeRef> type_arguments = {}; // the `T` in `value.method[T](…)`

    CallArguments on(Expr* other_receiver) const
    {
        return {other_receiver, written, span, type_arguments};
    }
};

/// An actor or supervisor as it is named in a call, such as `Stack` or `Stack[i64]`.
struct ActorClass {
    Symbol symbol;
    std::vector<TypeRef> type_arguments;
};

/// Bounds that the type arguments of a call must satisfy.
struct PendingBounds {
    std::vector<std::pair<TypeRef, TypeRef>> wanted; // a type, and the trait it must satisfy
    std::string name;
    Span span;
};

/// A `..map` entry in a table literal.
struct Spread {
    std::size_t at; // the index, among the other keys and values, at which the map is inserted
    Expr* map;
};

/// What the context of an expression does with its value.
enum class Want : std::uint8_t {
    nothing, // The value is dropped.
    outcome, // The expression ends a `void ! E` body: an error is returned, other values dropped.
    value,
};

/// How a name is used: as a value, as the callee of a call, or as the target of an assignment.
enum class Role : std::uint8_t { value, callee, target };

} // namespace janus::semantics
