//! Checks the `receive` of an actor: its arms, their coverage of the protocol, and the `after`
//! clause that runs when no message arrives in time.
#pragma once

#include "semantics/check/actors/actor_part.hpp"

namespace janus::semantics {

class Handlers : ActorPart {
public:
    using ActorPart::ActorPart;

    void arm(ast::ReceiveArm const& syntax);
    /// Checks a `receive` without arms, and its `after` clause.
    void message_body(ast::Receive const& syntax);
    void after(ast::After const& syntax);
    void coverage();

private:
    void arm_annotations(Arm& made, ast::ReceiveArm const& syntax);
    void warn_of_lost_reply(Pattern const& pattern);
    void cases_of(Arm& arm);

    // These are defined in coverage.cpp, like `coverage`.
    void unreachable(TypeRef protocol);
    void missing_cases(Variants const& protocol);
};

} // namespace janus::semantics
