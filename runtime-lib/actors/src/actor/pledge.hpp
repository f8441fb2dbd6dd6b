#pragma once
// Library functions call `require` before an operation that a pledge can forbid.

#include <janus/detail/message/pledge.hpp>
#include <janus/values/panic.hpp>

namespace janus::detail {

// A panic that ends the actor with the exit reason `pledge`.
class PledgeBroken : public Panic {
public:
    using Panic::Panic;
};

// Throws PledgeBroken if the running actor has renounced the ability. Threads that run no actor are
// not restricted.
void require(Pledge::Ability ability);

} // namespace janus::detail
