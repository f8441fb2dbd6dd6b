//! The last step of checking a body. It gives every node its final type, and then runs the checks
//! that need final types.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class FinalTypes : public BodyPart {
public:
    using BodyPart::BodyPart;

    TypeRef finish_type(TypeRef type);
    /// Resolves the types of everything checked since the last call, and resets type inference.
    void finish();

private:
    void check_widening(Convert& made);
    void finish_index(FileIndex& index);
};

} // namespace janus::semantics
