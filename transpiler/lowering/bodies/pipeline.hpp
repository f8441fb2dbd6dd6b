//! Fuses chains such as `xs.map(f).filter(g).sum()` into one loop.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

class Pipelines : BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the fused form of the chain that ends in `last`, or nothing if it cannot be fused.
    std::optional<cpp::Expr> pipeline(semantics::Call& last);
};

} // namespace janus::lowering
