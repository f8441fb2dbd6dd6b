#pragma once
// EarlyEffects implements the planted bugs in which a message of the post protocol leaves before
// its commit. Unless the given bug is planted, it does nothing.

#include <janus/detail/scheduler/current.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

class EarlyEffects {
public:
    EarlyEffects(Runtime& runtime, PlantedBug bug)
    {
        if (runtime.should_inject(bug)) {
            current().effects = nullptr;
        }
    }
    EarlyEffects(EarlyEffects const&) = delete;
    EarlyEffects& operator=(EarlyEffects const&) = delete;
    ~EarlyEffects() { current().effects = effects_; }

private:
    EffectBuffer* const effects_ = current().effects;
};

} // namespace janus::detail
