//! Lowers closures to lambdas.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

class Body;

class Closures : BodyPart {
public:
    using BodyPart::BodyPart;

    cpp::Expr closure(semantics::Expr& expression);
    /// Wraps a function that uses variables which other code changes, so that it can only run where
    /// it was created.
    cpp::Expr confined(semantics::Expr const& value, cpp::Expr function) const;

private:
    struct Captures {
        std::vector<semantics::Local const*> locals;
        bool actor = false; // the closure uses state, parameters or functions of the actor
    };
    using CapturedNames = std::map<semantics::Local const*, std::string>;

    Captures captures_of(semantics::Function& closure) const;
    bool is_captured_by_reference(semantics::Closure const& closure,
                                  semantics::Local const& local) const;
    std::string capture_text(semantics::Closure const& closure, semantics::Local const& local,
                             std::string const& name) const;
    std::string capture_parameter_type(semantics::Closure const& closure,
                                       semantics::Local const& local) const;
    CapturedNames name_captures(Captures const& captures, semantics::Closure const& closure);
    cpp::Expr suspending_closure(semantics::Closure const& written, Captures const& captures);
    /// Wraps a lambda whose first parameter is the function itself in a `janus::Function`.
    cpp::Expr recursive(semantics::Local const& itself, cpp::Expr self_taking);
    std::vector<cpp::Parameter> closure_parameters(semantics::Function& function, Body& inner,
                                                   bool by_value);
};

} // namespace janus::lowering
