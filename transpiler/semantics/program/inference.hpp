//! Type inference within one body. A variable stands for a type that is not known yet, such as that
//! of a literal or of the elements of an empty list. `finish` gives each variable its final type.
#pragma once

#include "semantics/program/type.hpp"
#include "source/span.hpp"

#include <vector>

namespace janus::semantics {

enum class VariableKind : std::uint8_t { any, integer, floating };

class Inference {
public:
    explicit Inference(TypeTable& types) : types_(types) {}

    /// Creates a variable. `origin` is where an error is reported if the variable is never bound.
    TypeRef fresh(VariableKind kind, source::Span origin);
    /// Returns the binding of the type if it is a bound variable. Its arguments are not resolved.
    TypeRef resolve(TypeRef type) const;
    /// Returns the type for a message. Works like `deep`, but shows unbound numbers as `i64` or
    /// `f64`.
    TypeRef shown(TypeRef type);
    /// Returns the type with all bound variables in it replaced, at any depth.
    TypeRef deep(TypeRef type);
    /// Binds variables so that the two types are equal. Returns false if that is impossible; some
    /// variables may have been bound by then.
    bool unify(TypeRef left, TypeRef right);
    bool is_variable(TypeRef type, VariableKind kind) const;
    void bind(TypeRef variable, TypeRef type);
    /// Binds the unconstrained variables in the type to `error`, so that they cause no more errors.
    void poison(TypeRef type, TypeRef error);

    /// Works like `deep`, and defaults integers to `i64` and floats to `f64`. Any other unbound
    /// variable becomes the error type, and its origin is appended to `unresolved`.
    TypeRef finish(TypeRef type, std::vector<source::Span>& unresolved);
    void reset() { variables_.clear(); }

private:
    struct Variable {
        VariableKind kind{};
        TypeRef bound = nullptr;
        source::Span origin;
        bool reported = false;
    };
    bool occurs(TypeRef variable, TypeRef type) const;
    TypeRef rebuild(TypeRef type, std::vector<source::Span>* unresolved);

    TypeTable& types_;
    std::vector<Variable> variables_;
};

} // namespace janus::semantics
