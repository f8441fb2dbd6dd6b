#pragma once
// CompletionQueue hands finished commits from the store's thread to a worker. This pays off under
// load, because the store's thread limits the node's write rate, and the effects to release are
// already in the workers' CPU caches.

#include <memory>
#include <vector>

#include <janus/detail/message/cell.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class CommitQueue;

class CompletionQueue {
public:
    explicit CompletionQueue(Runtime& runtime) : runtime_(runtime) {}

    // Returns true if the node is busy enough for the handover to pay off.
    bool is_worthwhile() const;
    // Completes the stored write of `commits` on a worker. Any thread may call it.
    void add(CommitQueue& commits);
    // Call this after the workers have stopped. `add` then completes commits on the calling thread.
    void close();

private:
    class Runner;

    bool has_work();
    void swap_with(std::vector<CommitQueue*>& empty);
    static void complete(std::vector<CommitQueue*>& all);

    Runtime& runtime_;
    Lock lock_;
    Cell* runner_ = nullptr; // created on first use
    bool is_closed_ = false;
    std::vector<CommitQueue*> waiting_;
};

} // namespace janus::detail
