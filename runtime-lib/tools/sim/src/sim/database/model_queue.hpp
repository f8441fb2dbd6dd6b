#pragma once
// ModelQueue runs one node's requests for one part of the ModelStore. Like the PostgreSQL store, it
// runs them in order, sets those for locked rows aside, and fails them when the server is away.
// Without faults and service times, a request completes inside the call. It is not thread-safe.

#include <deque>

#include "sim/database/model_store.hpp"

namespace janus::detail {

/// The reason for which every request to the ModelStore fails.
inline constexpr char const* model_store_failure = "the simulated store does not answer.";

class ModelQueue {
public:
    struct Request {
        StoreKey key; ///< empty for a listing
        bool is_write = false;
        /// Runs the request, and passes the result to the caller only if `reports` is true.
        std::function<void(Store& rows, bool reports)> execute;
        std::function<void(StoreStatus)> fail;
        /// Updates `is_write`, if that depends on the row. Most requests lack it.
        std::function<bool()> would_write = {};
        Duration submitted{};

        void update_is_write() { is_write = would_write ? would_write() : is_write; }
    };

    ModelQueue(ModelSession& session, ModelShards::Part part);

    void submit(Request request);
    /// Discards all requests without calling back.
    void clear();
    /// Returns the number of requests that have not completed.
    std::size_t size() const { return queue_.size() + set_aside_.size(); }

private:
    void advance();
    void begin_batch();
    void run_first_request();
    void execute(Request const& request);
    void fail_set_aside();
    void set_aside(Request request);
    void pause(Duration time);
    Duration now() const { return nanoseconds(model_.timeline_.now()); }

    ModelSession& session_;
    ModelStore& model_;
    std::size_t const node_;
    ModelShards::Part const part_;
    std::deque<Request> queue_;
    std::vector<Request> set_aside_; // waiting for locked rows
    std::size_t left_in_batch_ = 0;  // requests at the front whose service time has been spent
    Duration batch_end_;
    bool is_advancing_ = false;
    bool is_paused_ = false;
    bool awaits_standby_ = false; // a commit was not replicated, so the next session must wait
};

} // namespace janus::detail
