#pragma once
// InterleavedRuns holds one extra Mailbox object for each message that an actor handles while
// another message waits. It is empty for actors without `@reentrant` messages.

#include <memory>
#include <vector>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/behaviour.hpp>
#include <janus/mailbox.hpp>

namespace janus::detail {

template <class T, class M, bool possible = HasReentrantMessages<T>> class InterleavedRuns {
public:
    Behaviour begin(Cell&, T&) { return {}; }
    void end() noexcept {}
};

template <class T, class M> class InterleavedRuns<T, M, true> {
public:
    // Returns another run of the actor's behaviour. Call `end` after that run has been destroyed.
    Behaviour begin(Cell& cell, T& actor)
    {
        inboxes_.push_back(std::make_unique<Mailbox<M>>(cell));
        return actor.run(*inboxes_.back());
    }
    void end() noexcept { inboxes_.pop_back(); }

private:
    std::vector<std::unique_ptr<Mailbox<M>>> inboxes_;
};

} // namespace janus::detail
