//! The checkers of one body, one for each part of the language, in a good order for reading. They
//! call each other, because any expression can be nested in any other.
#pragma once

#include "semantics/check/body/function_bodies.hpp"
#include "semantics/check/calls/calls.hpp"
#include "semantics/check/control/control.hpp"
#include "semantics/check/expressions/expressions.hpp"
#include "semantics/check/messages/messages.hpp"
#include "semantics/check/names/names.hpp"
#include "semantics/check/names/stored_tables.hpp"
#include "semantics/check/patterns/patterns.hpp"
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
    StoredTables stored_tables{body, *this};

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
