//! The checks that follow inference, which only read the code. They report to the environment.
#pragma once

#include "semantics/declare/declarations.hpp"
#include "semantics/generics/instances.hpp"

namespace janus::semantics {

/// Call the three functions in the order of their declarations. The last two need the results of
/// inference.
class FinalChecks {
public:
    explicit FinalChecks(Environment& environment);

    /// Checks what each declaration requires of its types, whatever its type arguments are.
    void check_types(Declarations const& declarations);
    /// Checks the instances of generic code that each module needs.
    void check_generics(ChangingCalls const& changing_calls);
    /// Checks what the code of each declaration does, and then what connects distant code.
    void check_flow();

private:
    struct Gathered;

    [[nodiscard]] std::vector<DroppedValue> dropped_by(Owner owner);
    void check_flow_of(Owner owner, Gathered& gathered);

    Environment& environment_;
    std::vector<Owner> owners_;
    std::unordered_map<Entity const*, std::vector<CheckedBody const*>> bodies_; // by their owners
    Definitions definitions_;
};

} // namespace janus::semantics
