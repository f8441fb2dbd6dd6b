#pragma once
// EffectGate bounds the effects that the workflows of one node run at a time. The others wait in
// the order of their arrival, before their attempts are counted. Any thread may use the gate.

#include <atomic>
#include <list>

#include <janus/detail/message/cell.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class EffectGate {
public:
    /// A place in the queue, and then the permission to run one effect until it is destroyed.
    class Permit {
    public:
        /// Wakes `cell` if the permit is granted later.
        Permit(EffectGate& gate, Cell& cell);
        Permit(Permit const&) = delete;
        Permit& operator=(Permit const&) = delete;
        ~Permit();

        bool is_granted() const { return is_granted_.load(); }

    private:
        EffectGate& gate_;
        Cell& cell_;
        std::list<Permit*>::iterator place_; // valid until the permit is granted
        std::atomic<bool> is_granted_{false};
    };

    /// Grants no further permit, because the node is about to stop.
    void close();
    std::size_t running_count();
    std::size_t waiting_count();

private:
    Lock lock_;
    std::list<Permit*> waiting_;
    std::size_t running_ = 0;
    bool is_closed_ = false;
};

} // namespace janus::detail
