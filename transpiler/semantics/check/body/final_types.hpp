//! The end of a body: every node gets its final type, and what needs final types is checked.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class FinalTypes : public BodyPart {
public:
    using BodyPart::BodyPart;

    TypeRef finish_type(TypeRef type);
    /// Resolves every type of what was checked since the last call. Must end each use.
    void finish();

private:
    void check_widening(Convert& made);
};

} // namespace janus::semantics
