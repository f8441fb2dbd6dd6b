#pragma once
// BatchingStore is the base of the database stores. Its thread runs all queued requests in one
// transaction, so that many grains share one disk sync (group commit). A subclass implements `run`.

#include <optional>
#include <span>
#include <string>
#include <vector>

#include <janus/store.hpp>

#include "seams/busy_poll.hpp"
#include "seams/lock.hpp"
#include "seams/work_thread.hpp"
#include "store/purging.hpp"

namespace janus::detail {

class BatchingStore : public Store, public StorePurging {
public:
    void read(StoreKey key, Loaded done) final;
    void locate(StoreKey key, Loaded done) final;
    void claim(StoreClaim claim, Loaded done) final;
    void list(StoreKey from, std::size_t limit, Listed done) final;
    void due(std::int64_t from, std::int64_t until, std::size_t limit, Listed done) final;
    void load(StoreKey key, Loaded done) final;
    void commit(StoreWrite write, Committed done) final;
    void release(StoreKey key) final;
    void list_candidates(CandidateQuery query, CandidatesListed done) final;
    void edit(RowEdit change, Committed done) final;
    bool is_shared() const final { return true; }
    std::size_t max_value() const { return max_value_; }

    enum class Call : std::uint8_t {
        read,
        locate,
        claim,
        load,
        commit,
        release,
        list,
        due,
        candidates,
        edit
    };
    // Holds the large arguments and results of `candidates` and `edit`, so that requests stay
    // small.
    struct PurgeCall {
        RowEdit edit = {};
        CandidateQuery query = {};
        std::vector<PurgeCandidate> found = {};
    };
    // Holds the arguments of a call, and later its result.
    struct Request {
        Call call;
        // Every call keeps its key here. `claim` also uses `epoch`, and `due` uses `next_reminder`.
        StoreWrite write;
        std::uint64_t from = 0; // used by `due` and `claim`; the next two only by `claim`
        std::uint64_t to = 0;
        bool only_if_owner_dead = false;
        std::uint64_t limit = 0;
        Loaded loaded = {};
        Committed committed = {};
        Listed listed = {};
        LoadResult load_result = {};
        CommitResult commit_result = {};
        ListResult list_result = {};
        std::shared_ptr<PurgeCall> purge = {};

        bool only_reads() const { return call == Call::read || call == Call::locate || listed; }
    };
    using Requests = std::span<Request>;

protected:
    // `name` appears in messages. `max_value` is the size limit of one write, in bytes.
    BatchingStore(std::string name, std::size_t max_value)
        : name_(std::move(name)), max_value_(max_value)
    {}

    // Fills in the result of each request, as if they ran in order. It runs on the store's thread.
    // To defer a request, it takes the request and leaves one without a callback in its place.
    virtual void run(Requests requests) = 0;
    // A subclass calls `start` last in its constructor, and `stop` first in its destructor.
    void start();
    void stop() { thread_.reset(); }

    std::string const& name() const { return name_; }
    // Fails all requests. With `is_outcome_unknown`, their writes may have happened anyway.
    static void fail(Requests requests, StoreFailure const& failure, bool is_outcome_unknown);
    // Passes the results to the callers. A subclass calls it only for requests that it has
    // deferred.
    void report(Requests requests) const;

    static constexpr std::size_t max_batch = 256;

private:
    void enqueue(Request&& request);
    template <class Fill> void fill_next_slot(Fill fill);
    bool run_once();

    std::string const name_;
    std::size_t const max_value_;
    Lock lock_;
    std::vector<Request> queue_;
    std::size_t queued_ = 0;       // the later elements of queue_ are free slots
    std::vector<Request> running_; // swapped with queue_ to reuse memory
    std::atomic<bool> has_queued_{false};
    std::atomic<bool> is_polling_{false};
    BusyPoll polling_;
    std::optional<WorkThread> thread_;
    WorkThread* worker_ = nullptr; // points to thread_, and stays valid while that shuts down
};

} // namespace janus::detail
