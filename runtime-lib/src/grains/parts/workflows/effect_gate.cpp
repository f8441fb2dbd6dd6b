#include "parts/workflows/effect_gate.hpp"

#include "message/runtime.hpp"
#include "store/grain_thresholds.hpp"

namespace janus::detail {

EffectGate::Permit::Permit(EffectGate& gate, Cell& cell) : gate_(gate), cell_(cell)
{
    LockGuard const guard(gate.lock_);
    if (gate.running_ < GrainThresholds::max_running_effects() && !gate.is_closed_) {
        ++gate.running_;
        is_granted_ = true;
    } else {
        place_ = gate.waiting_.insert(gate.waiting_.end(), this);
    }
}

EffectGate::Permit::~Permit()
{
    Cell* successor = nullptr;
    {
        LockGuard const guard(gate_.lock_);
        if (!is_granted()) {
            gate_.waiting_.erase(place_);
        } else if (gate_.waiting_.empty() || gate_.is_closed_) {
            --gate_.running_;
        } else {
            successor = &gate_.waiting_.front()->cell_;
            gate_.waiting_.front()->is_granted_ = true;
            gate_.waiting_.pop_front();
        }
    }
    if (successor != nullptr) {
        wake(*successor);
    }
}

void EffectGate::close()
{
    LockGuard const guard(lock_);
    is_closed_ = true;
}

std::size_t EffectGate::running_count()
{
    LockGuard const guard(lock_);
    return running_;
}

std::size_t EffectGate::waiting_count()
{
    LockGuard const guard(lock_);
    return waiting_.size();
}

} // namespace janus::detail
