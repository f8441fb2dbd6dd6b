#pragma once
// BatchingStore: a store whose one thread takes what has gathered meanwhile into one transaction,
// so that many grains share one sync (group commit). An engine says how a batch is run.

#include <optional>
#include <span>
#include <string>
#include <vector>

#include <janus/store.hpp>

#include "seams/busy_poll.hpp"
#include "seams/lock.hpp"
#include "seams/work_thread.hpp"

namespace janus::detail {

class BatchingStore : public Store {
public:
    void read(StoreKey key, Loaded done) final;
    void locate(StoreKey key, Loaded done) final;
    void claim(StoreClaim claim, Loaded done) final;
    void list(StoreKey from, std::size_t limit, Listed done) final;
    void due(std::int64_t from, std::int64_t until, std::size_t limit, Listed done) final;
    void load(StoreKey key, Loaded done) final;
    void commit(StoreWrite write, Committed done) final;
    void release(StoreKey key) final;
    bool is_shared() const final { return true; }
    std::size_t max_value() const { return max_value_; }

    enum class Call : std::uint8_t { read, locate, claim, load, commit, release, list, due };
    // A call, and then its result.
    struct Request {
        Call call;
        StoreWrite write;       // all have its key; `claim` its epoch, `due` its reminder too
        std::uint64_t from = 0; // of `due`; of `claim`, as are the next two
        std::uint64_t to = 0;
        bool only_if_owner_dead = false;
        std::uint64_t limit = 0;
        Loaded loaded = {};
        Committed committed = {};
        Listed listed = {};
        LoadResult load_result = {};
        CommitResult commit_result = {};
        ListResult list_result = {};
    };
    using Requests = std::span<Request>;

protected:
    // `name` is for messages.
    BatchingStore(std::string name, std::size_t max_value)
        : name_(std::move(name)), max_value_(max_value)
    {}

    // Gives each its result, as if they ran one after the other. On the store's thread.
    virtual void run(Requests requests) = 0;
    // Last in the engine's constructor, and first in its destructor.
    void start();
    void stop() { thread_.reset(); }

    std::string const& name() const { return name_; }
    // `is_outcome_unknown`: writes may have happened all the same.
    static void fail(Requests requests, StoreFailure const& failure, bool is_outcome_unknown);

private:
    static constexpr std::size_t max_batch = 256;

    void enqueue(Request&& request);
    bool run_once();
    void report(Requests requests) const;

    std::string const name_;
    std::size_t const max_value_;
    Lock lock_;
    std::vector<Request> queue_;
    std::vector<Request> running_; // they change places, and keep their memory
    std::atomic<bool> has_queued_{false};
    std::atomic<bool> is_polling_{false};
    BusyPoll polling_;
    std::optional<WorkThread> thread_;
    WorkThread* worker_ = nullptr; // the same; still good while it finishes what was asked
};

} // namespace janus::detail
