#pragma once
// EffectGate bounds the effects that the workflows of each type run at a time on one node. The
// others wait in the order of their arrival, before their attempts are counted. A running effect
// may be waiting for one of them, so the bound is raised while a queue does not move. Any thread
// may use the gate.

#include <atomic>
#include <list>
#include <map>
#include <vector>

#include "commit/grain_context.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class EffectGate {
    struct Lane;

public:
    /// A place in the queue, and then the permission to run one effect until it is destroyed.
    class Permit {
    public:
        /// Wakes the grain if the permit is granted later.
        explicit Permit(GrainContext const& grain);
        Permit(Permit const&) = delete;
        Permit& operator=(Permit const&) = delete;
        ~Permit();

        bool is_granted() const { return is_granted_.load(); }
        /// Grants the permit beyond the bound, unless the gate is closed.
        void skip_queue();

    private:
        friend EffectGate;

        EffectGate& gate_;
        Cell& cell_;
        Lane* lane_ = nullptr;
        std::list<Permit*>::iterator place_; // valid until the permit is granted
        std::atomic<bool> is_granted_{false};
    };

    /// Grants no further permit, because the node is about to stop.
    void close();
    /// Returns the number of effects of all types that have a permit.
    std::size_t running_count();
    std::size_t waiting_count(GrainType const& type);

private:
    class Watch;

    // The effects of one type.
    struct Lane {
        std::list<Permit*> waiting;
        std::size_t running = 0;
        std::size_t extra_permits = 0; // raises the bound until the queue is empty
        bool has_moved = false;        // an effect has left the queue since the last inspection
        bool is_watched = false;
        Cell* watch = nullptr; // is set when the Watch first pauses
    };

    // The caller of these two holds the lock. It wakes the returned cells after releasing the lock.
    static void grant(Permit& permit);
    std::vector<Cell*> grant_free_permits(Lane& lane) const;

    Lock lock_; // guards the rest, and the lanes
    std::map<GrainType const*, Lane> lanes_;
    bool is_closed_ = false;
};

} // namespace janus::detail
