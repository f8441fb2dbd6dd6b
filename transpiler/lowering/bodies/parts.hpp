//! The parts that lower one body, one for each area of the language. They call each other, because
//! any expression may appear inside any other.
#pragma once

#include "lowering/bodies/call.hpp"
#include "lowering/bodies/channel.hpp"
#include "lowering/bodies/closure.hpp"
#include "lowering/bodies/control.hpp"
#include "lowering/bodies/function_body.hpp"
#include "lowering/bodies/intrinsic.hpp"
#include "lowering/bodies/loans.hpp"
#include "lowering/bodies/loop.hpp"
#include "lowering/bodies/match.hpp"
#include "lowering/bodies/moves.hpp"
#include "lowering/bodies/operands.hpp"
#include "lowering/bodies/operators.hpp"
#include "lowering/bodies/pattern.hpp"
#include "lowering/bodies/pipeline.hpp"
#include "lowering/bodies/places.hpp"
#include "lowering/bodies/region.hpp"
#include "lowering/bodies/reuse.hpp"
#include "lowering/bodies/statement.hpp"
#include "lowering/bodies/target.hpp"
#include "lowering/bodies/tight_loop.hpp"
#include "lowering/bodies/value.hpp"

namespace janus::lowering {

struct Parts {
    explicit Parts(BodyState& state) : body(state) {}
    Parts(Parts const&) = delete;

    BodyState& body;

    FunctionBodies function_bodies{body, *this};
    Targets targets{body, *this};
    Values values{body, *this};
    Operators operators{body, *this};
    Calls calls{body, *this};
    Operands operands{body, *this};
    Places places{body, *this};
    Loans loans{body, *this};
    Moves moves{body, *this};
    Reuse reuse{body, *this};
    Closures closures{body, *this};
    Intrinsics intrinsics{body, *this};
    ControlFlow control_flow{body, *this};
    Matches matches{body, *this};
    Patterns patterns{body, *this};
    Statements statements{body, *this};
    Regions regions{body, *this};
    Channels channels{body, *this};
    Loops loops{body, *this};
    TightLoops tight_loops{body, *this};
    Pipelines pipelines{body, *this};
};

} // namespace janus::lowering
