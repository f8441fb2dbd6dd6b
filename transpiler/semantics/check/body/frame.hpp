//! Plain values that the checkers of one body pass around: the function that is open, a call as
//! written.
#pragma once

#include "semantics/declare/type_reader.hpp"
#include "semantics/environment/environment.hpp"

#include <string>
#include <utility>
#include <vector>

namespace janus::semantics {

/// One function (or closure) whose statements are being checked.
struct Frame {
    TypeRef result = nullptr; // null: still to be inferred
    bool infer_result = false;
    std::vector<Expr*> returns; // Jump nodes, while the result is inferred
    struct Loop {
        std::string_view label;
        Stmt* statement = nullptr;
    };
    std::vector<Loop> loops;
    Function* function = nullptr;
    bool closure = false;
    std::size_t outer_locals = 0;   // of a closure: how many locals are visible around it
    bool script = false;            // it may fail once something in it can
    bool task = false;              // an error that escapes is the task's failure
    Local const* nursery = nullptr; // of a task, if it has one
    bool is_message_body = false;   // of a `receive` without arms: `return` alone is `return 0`
    /// `ensures e`, with the names that were in scope where it was written.
    struct Postcondition {
        ast::Expr const* condition = nullptr;
        LocalScopes scopes;
    };
    std::vector<Postcondition> postconditions;
};

/// Where the alternatives of a pattern must bind the same names.
struct Alternatives {
    std::vector<Local*> names; // of the first alternative
    std::vector<Local*> seen;  // of the one being read
    Alternatives* around = nullptr;
    bool first = true;
};

/// Arguments of a call as written, with the receiver of a method in front (already checked).
struct CallArguments {
    Expr* receiver = nullptr;
    ast::List<ast::Argument> written;
    Span span;
    std::vector<TypeRef> type_arguments = {}; // of `value.method[T](…)`

    CallArguments on(Expr* other_receiver) const
    {
        return {other_receiver, written, span, type_arguments};
    }
};

/// The actor or supervisor that `Stack` or `Stack[i64]` in front of `(…)` names.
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

/// `..map` in a table literal.
struct Spread {
    std::size_t at; // in front of this entry
    Expr* map;
};

/// What the place of an expression does with its value.
enum class Want : std::uint8_t {
    nothing, // The value is dropped.
    outcome, // The expression ends a `void ! E` body: an error is returned, other values dropped.
    value,
};

/// The role of a name at its place.
enum class Role : std::uint8_t { value, callee, target };

} // namespace janus::semantics
