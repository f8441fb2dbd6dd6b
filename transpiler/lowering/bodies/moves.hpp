//! Turns the results of the liveness analysis into `std::move`, and releases dead copies.
#pragma once

#include "lowering/bodies/part.hpp"
#include "lowering/bodies/pattern.hpp"
#include "ownership/resources.hpp"

namespace janus::lowering {

/// Returns the runtime function `janus::name`, or its form in `janus::if_plain` if type arguments
/// decide whether the type is plain. `may_be_plain(type)` must be true.
std::string optimisation(std::string_view name, semantics::TypeRef type);

class Moves : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Analyses the body. Without this call, nothing is moved.
    void analyse(semantics::Expr& body);

    /// Returns whether the place belongs to a C++ variable of this body that is not a reference.
    bool is_owned(semantics::Expr const& place) const;
    /// Returns whether the read of a place has this finality, and moving from it is worthwhile.
    bool can_take(semantics::Expr const& read,
                  ownership::Finality when = ownership::Finality::last) const;
    /// Returns `text`, which is the dead place `read`, as a move unless it may hold a resource.
    cpp::Expr moved(semantics::Expr const& read, cpp::Expr text) const;
    /// Returns the value for a receiver that keeps it, moved where that is possible.
    cpp::Expr taken(semantics::Expr& expression, Use use);

    /// Notes that `subject` is the C++ expression for the matched `value`.
    void note_subject(semantics::Expr const& value, cpp::Expr const& subject);
    /// Decides whether the names of the pattern take their parts out of `value`, after
    /// `note_subject`. `copies` says that they would otherwise be copies instead of references.
    void plan_bindings(semantics::Expr const& value, semantics::Pattern& pattern, bool copies);
    bool is_moved_binding(semantics::Local const* local) const
    {
        return moved_bindings_.contains(local);
    }
    /// Adds the planned moves to the bindings, and returns whether there are any.
    bool move_bindings(Bindings& bindings) const;

    /// Empties the variables that hold a dead copy, if they are plain.
    void release(ownership::SharedCopy const& copy);
    /// Empties the temporary for a matched value after its arms, if later code changes the
    /// original.
    void end_match(semantics::Expr const& whole, semantics::Expr const& value,
                   Target const& target);

private:
    bool is_dead(semantics::Expr const& read, ownership::Finality when) const;
    ownership::Resources resources_at_risk(semantics::Expr const& read) const;

    std::map<semantics::Expr const*, cpp::Expr> temporary_subjects_;
    std::map<semantics::Local const*, ownership::Resources> moved_bindings_;
};

} // namespace janus::lowering
