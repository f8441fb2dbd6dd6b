#pragma once
// CompletionQueue: takes finished commits from the store's thread to a worker. That thread limits
// how many writes a node makes, and what waits for them lies in the workers' caches.

#include <memory>
#include <vector>

#include <janus/detail/message/cell.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class CommitQueue;

class CompletionQueue {
public:
    explicit CompletionQueue(Runtime& runtime) : runtime_(runtime) {}

    // So much is under way that the store's thread has better things to do.
    bool is_worthwhile() const;
    // Its write is stored. Any thread.
    void add(CommitQueue& commits);
    // Once the workers have stopped: from now on it all happens in `add`.
    void close();

private:
    class Runner;

    bool has_work();
    void swap_with(std::vector<CommitQueue*>& empty);
    static void complete(std::vector<CommitQueue*>& all);

    Runtime& runtime_;
    Lock lock_;
    Cell* runner_ = nullptr; // made when first needed
    bool is_closed_ = false;
    std::vector<CommitQueue*> waiting_;
};

} // namespace janus::detail
