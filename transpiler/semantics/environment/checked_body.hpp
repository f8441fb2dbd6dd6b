//! What the checker finds in each function and handler. An error in one body must not hide the
//! problems of another, so the findings are kept apart.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/index/file_index.hpp"
#include "semantics/program/walk.hpp"

#include <optional>
#include <set>
#include <vector>

namespace janus::semantics {

struct CheckedBody;
struct Environment;
struct ModuleScope;

/// A value that the program computes and does not use; see analyse/dropped_values.hpp.
struct DroppedValue {
    enum class Place : std::uint8_t {
        statement,
        fallback,  // `f() catch 0`, where `f` has no value to replace
        binding,   // `let local = value`, which drops the value only if `local` stays unused
        with_step, // a step of a `with` that has no `else`
        closing,   // the call of `close` that ends a `using`
    };
    Expr* value = nullptr;
    Place place = Place::statement;
    Local const* local = nullptr;
};

struct BodyFindings {
    std::vector<diagnostics::Diagnostic> problems; ///< The diagnostics of the checker.
    std::vector<DroppedValue> dropped;
    std::vector<Expr*> unused_values; ///< Dropped values that are useless unless they have effects.
    std::vector<CheckedBody*> uses;   ///< The bodies of the functions that it calls or names.
    FileIndex index;
    bool posts = false;
    bool has_steps = false; ///< It names a step itself, and not only through a callee.
    bool is_broken = false; ///< It has an error, or uses something that has one.
};

/// The body of a function or of a handler.
struct CheckedBody {
    std::size_t number = 0; ///< Its index in `Environment::bodies`.
    Function* function = nullptr;
    std::optional<Handler> handler;
    ModuleScope* scope = nullptr;      ///< The scope in which it is written, or null.
    ast::Body const* syntax = nullptr; ///< Null for a script and for a copy that the compiler made.
    Span extent;                       ///< The text with the signature.
    BodyFindings found;

    [[nodiscard]] Actor* actor() const
    {
        return handler ? handler->actor : function ? function->actor : nullptr;
    }
    /// Returns whether the span is in the body or in its signature.
    [[nodiscard]] bool covers(Span span) const
    {
        return (!extent.empty() && extent.contains(span)) ||
               (function && syntax && function->declaration.contains(span));
    }
};

/// Adds a body. `code` is any span inside it.
CheckedBody& add_body(Environment& environment, ModuleScope& scope, Span code);
/// Returns the body of a function, which may not be checked yet. Returns null for a closure and for
/// a function that is written in C++.
CheckedBody* body_of(Environment& environment, Function& function);
/// Records that the current body depends on what the compiler infers about `function`.
void note_use(Environment& environment, Function& function);

/// While it exists, everything that the checker finds is recorded in `body`. Checks may be nested.
class CheckingBody {
public:
    CheckingBody(Environment& environment, CheckedBody& body);
    CheckingBody(CheckingBody const&) = delete;
    CheckingBody& operator=(CheckingBody const&) = delete;
    ~CheckingBody();

private:
    void exchange_state();

    Environment& environment_;
    CheckedBody& body_;
    CheckedBody& outer_;
    diagnostics::Diagnostics diagnostics_ = diagnostics::Diagnostics::recorder();
    std::set<std::pair<TypeRef, TypeRef>> missed_bounds_;
};

} // namespace janus::semantics
