#pragma once
// SqliteStore keeps grains in an SQLite file, in WAL mode with synchronous=FULL.

#include "sqlite/clock_record.hpp"
#include "sqlite/grain_rows.hpp"
#include "sqlite/restore_watch.hpp"
#include "sqlite/row_purging.hpp"
#include "sqlite/sqlite_restore_mark.hpp"
#include "sqlite/sqlite_views.hpp"
#include "sqlite/store_file.hpp"
#include "store/batching_store.hpp"

namespace janus::detail {

class SqliteStore final : public BatchingStore, public StoreViews, public StoreDiagnosis {
public:
    SqliteStore(std::string const& path, StoreFile::Mode mode);
    ~SqliteStore() override;

    StoreFeatures features() override
    {
        return {.views = this, .diagnosis = this, .purging = this, .marking = &marking_};
    }
    void use_view(ViewRequest const& request, ViewUsed done) override
    {
        views_.submit(request, std::move(done));
    }
    std::vector<StoredType> types(StoreUser const& user) override;
    std::uint64_t owner() const override { return static_cast<std::uint64_t>(file_.own_number()); }
    void renew_owner() override { file_.renew_number(); }
    void read_from_snapshot() override { wants_snapshot_ = true; }
    void exit_when_replaced(Log& log) override;
    void watch_clock(NodeClock& clock) override;
    Timestamp deleted_logical_time() const override { return file_.deleted_logical_time(); }
    std::unique_ptr<MemberTable> open_members() override;

private:
    enum class Stage : std::uint8_t { begin, requests, commit }; // how far a transaction got

    void enqueue(Request&& request) override { queue_.add(std::move(request)); }
    void enqueue_commit(StoreWrite&& write, Committed&& done) override
    {
        queue_.add_commit(std::move(write), std::move(done));
    }
    void run(Requests requests);
    void run_in_snapshot(Requests requests);
    void run_each(Requests requests, bool was_outcome_unknown);
    void begin(Requests requests);
    void run_one(Request& request);
    void commit_transaction(Requests requests);
    void roll_back();
    void before_connecting();
    RowPurging& ensure_purging() { return purging_ ? *purging_ : purging_.emplace(file_, tables_); }

    StoreFile file_;
    std::optional<ClockRecord> clock_record_;
    RowTables tables_{file_.connection()};
    GrainRows rows_;
    std::optional<RowPurging> purging_;
    SqliteStatement begin_reading_{file_.connection(), "BEGIN"};
    SqliteStatement begin_writing_{file_.connection(), "BEGIN IMMEDIATE"};
    SqliteStatement commit_{file_.connection(), "COMMIT"};
    SqliteMarking marking_{name()};
    std::string log_buffer_;
    std::optional<bool> syncs_ = true; // whether commits sync; empty if unknown
    std::atomic<bool> wants_snapshot_{false};
    bool has_begun_snapshot_ = false;
    std::optional<RestoreWatch> watch_;
    ViewThreads views_{
        [this] { return make_sqlite_views(name(), [this] { before_connecting(); }); }};
    BatchQueue queue_{[this](Requests batch) {
        run(batch);
        report(batch);
    }};
};

/// Implements `StoreEngine::open_for_reading`.
std::unique_ptr<Store> open_sqlite_for_reading(std::string const& path);
/// Implements `StoreEngine::open_for_restore`.
std::unique_ptr<Store> open_sqlite_for_restore(std::string const& path);

} // namespace janus::detail
