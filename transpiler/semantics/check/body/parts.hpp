//! The checkers of one body, one for each part of the language, in a good order for reading. They
//! call each other, because any expression can be nested in any other.
#pragma once

#include "semantics/check/body/final_types.hpp"
#include "semantics/check/body/function_bodies.hpp"
#include "semantics/check/calls/calls.hpp"
#include "semantics/check/calls/closures.hpp"
#include "semantics/check/calls/function_calls.hpp"
#include "semantics/check/calls/function_values.hpp"
#include "semantics/check/calls/intrinsics.hpp"
#include "semantics/check/calls/library_calls.hpp"
#include "semantics/check/calls/methods.hpp"
#include "semantics/check/calls/overloads.hpp"
#include "semantics/check/control/branches.hpp"
#include "semantics/check/control/contracts.hpp"
#include "semantics/check/control/errors.hpp"
#include "semantics/check/control/jumps.hpp"
#include "semantics/check/control/nested_declarations.hpp"
#include "semantics/check/control/statements.hpp"
#include "semantics/check/control/with_chains.hpp"
#include "semantics/check/expressions/cases.hpp"
#include "semantics/check/expressions/coercions.hpp"
#include "semantics/check/expressions/defaults.hpp"
#include "semantics/check/expressions/expressions.hpp"
#include "semantics/check/expressions/literals.hpp"
#include "semantics/check/expressions/operators.hpp"
#include "semantics/check/expressions/structs.hpp"
#include "semantics/check/messages/group_calls.hpp"
#include "semantics/check/messages/messages.hpp"
#include "semantics/check/messages/own_actor.hpp"
#include "semantics/check/messages/queries.hpp"
#include "semantics/check/messages/receives.hpp"
#include "semantics/check/messages/spawning.hpp"
#include "semantics/check/messages/steps.hpp"
#include "semantics/check/messages/supervisor_calls.hpp"
#include "semantics/check/names/lookup.hpp"
#include "semantics/check/names/members.hpp"
#include "semantics/check/names/narrowing.hpp"
#include "semantics/check/names/places.hpp"
#include "semantics/check/patterns/borrowed_patterns.hpp"
#include "semantics/check/patterns/case_patterns.hpp"
#include "semantics/check/patterns/patterns.hpp"
#include "semantics/check/tasks/channels.hpp"
#include "semantics/check/tasks/contexts.hpp"
#include "semantics/check/tasks/tasks.hpp"

namespace janus::semantics {

struct Parts {
    explicit Parts(BodyState& state) : body(state) {}
    Parts(Parts const&) = delete;

    BodyState& body;

    FunctionBodies function_bodies{body, *this};
    FinalTypes final_types{body, *this};

    Expressions expressions{body, *this};
    Literals literals{body, *this};
    Structs structs{body, *this};
    Cases cases{body, *this};
    Defaults defaults{body, *this};
    Coercions coercions{body, *this};
    Operators operators{body, *this};

    Lookup lookup{body, *this};
    Members members{body, *this};
    Places places{body, *this};
    Narrowing narrowing{body, *this};

    Calls calls{body, *this};
    FunctionCalls function_calls{body, *this};
    Overloads overloads{body, *this};
    Methods methods{body, *this};
    FunctionValues function_values{body, *this};
    Closures closures{body, *this};
    LibraryCalls library_calls{body, *this};
    Intrinsics intrinsics{body, *this};

    Statements statements{body, *this};
    Branches branches{body, *this};
    Jumps jumps{body, *this};
    Errors errors{body, *this};
    WithChains with_chains{body, *this};
    Contracts contracts{body, *this};
    NestedDeclarations nested_declarations{body, *this};

    Patterns patterns{body, *this};
    CasePatterns case_patterns{body, *this};
    BorrowedPatterns borrowed{body, *this};

    Spawning spawning{body, *this};
    Messages messages{body, *this};
    OwnActor own_actor{body, *this};
    Receives receives{body, *this};
    SupervisorCalls supervisor_calls{body, *this};
    GroupCalls group_calls{body, *this};
    Queries queries{body, *this};
    Steps steps{body, *this};

    Tasks tasks{body, *this};
    Channels channels{body, *this};
    Contexts contexts{body, *this};
};

} // namespace janus::semantics
