// The timers, the batches and the scan follow each other in this file. DueQueue::Runner and DueScan
// both activate a batch of grains, and then call `wait_for_due_batch`.

#include "activation/due_work.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <span>
#include <utility>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/grain/grain_base.hpp>
#include <janus/spawn.hpp>

#include "activation/grain_activation.hpp"
#include "activation/grain_host.hpp"
#include "activation/part_kind.hpp"
#include "activation/row_reading.hpp"
#include "commit/expiry.hpp"
#include "commit/grain_bugs.hpp"
#include "message/signal.hpp"
#include "message/timer.hpp"
#include "seams/backoff.hpp"
#include "store/grain_thresholds.hpp"
#include "store/hashes.hpp"
#include "store/runtime_rows.hpp"
#include "store/store_call.hpp"
#include "task/until.hpp"

namespace janus::detail {

// -- Timers

namespace {

// An empty call is enough, because the grain's turn checks its own deadlines.
void resume_grain(WheelEntry& entry) noexcept
{
    auto& timer = static_cast<ResumeTimer&>(entry);
    if (timer.wheel == nullptr) {
        return; // the runtime is shutting down
    }
    timer.fired.store(true, std::memory_order_release);
    if (timer.purpose != ResumeTimer::Purpose::timeout &&
        timer.cell->runtime->get<DueQueue>().try_defer(timer.generation)) {
        return;
    }
    if (timer.purpose == ResumeTimer::Purpose::due_work_in_cell) {
        wake(*timer.cell);
    } else {
        post_call(present_address({timer.cell, timer.generation}), make_call([](Cell&) {}));
    }
}

} // namespace

void ResumeTimer::start(Cell& grain_cell, Duration time, Purpose its_purpose)
{
    purpose = its_purpose;
    generation = address_of(grain_cell).generation;
    action = &resume_grain;
    arm(*this, grain_cell, time.millis());
}

// -- Batches

namespace {

// Up to one batch of timers in this time wake their grains directly, even while others are queued.
constexpr Duration unpaced_interval = milliseconds(100);
// A grain that is busy with a message may not run a call for a long time.
constexpr Duration max_first_turn_delay = milliseconds(50);
// Work that is stuck, such as a failing hook, holds the next batch or page up for this long.
constexpr Duration max_time_without_progress = seconds(1);
// This is about the time that the fastest store needs for a batch.
constexpr Duration batch_poll_interval = milliseconds(1);
// StoreLoad does not notice the stall of a smaller backlog.
constexpr std::size_t min_batch_for_shard = 8;

std::uint64_t requests_in_line(StoreGate& gate)
{
    return gate.load().backlog() + gate.waiting_count();
}

// Waits for up to a second while a kind of part has more than two batches of work queued.
Task<> wait_for_parts(GrainHost& host)
{
    auto const is_full = [&host](PartKind const* kind) {
        return kind->queued_work(host.runtime()) > 2 * GrainThresholds::due_batch_size();
    };
    for (Duration waited; waited < max_time_without_progress && !host.is_stopping() &&
                          std::ranges::any_of(part_kinds(), is_full);
         waited = waited + batch_poll_interval) {
        auto sleeping = sleep(batch_poll_interval);
        co_await sleeping;
    }
}

// Waits until this node can take another batch, after one that has ended with the grain `last`.
// Only the requests that are in line now count, so that a steady load of calls cannot starve the
// due work. One batch of them may remain, which keeps the store busy.
Task<> wait_for_due_batch(GrainHost& host, Address last)
{
    Completion<bool> const first_turn;
    post_call(last, make_call([done = first_turn.callback()](Cell&) { done(true); }));
    auto starting = first_turn.wait(deadline_in(max_first_turn_delay.millis()), WaitsFor::work);
    co_await starting;

    // The shard of the last grain serves as a sample. If it does not work, waiting for it would
    // only delay the grains of the other shards.
    std::size_t const shard_count = host.store_gates().shard_count();
    std::size_t const shard =
        shard_count == 1 ? 0 : store_shard_of(host, host.name_of(last.generation).key);
    std::size_t const batch =
        std::max(GrainThresholds::due_batch_size() / shard_count, min_batch_for_shard);
    StoreGate& gate = host.store_gates()[shard];
    std::uint64_t completed = gate.load().last_completed();
    std::uint64_t const end = completed + requests_in_line(gate);
    for (Duration stalled; stalled < max_time_without_progress && !host.is_stopping();) {
        bool const is_away = host.outage().is_away(StoreAccess::write, shard);
        Duration const now = nanoseconds(host.runtime().elapsed_nanoseconds());
        bool const delays_other_shards =
            shard_count > 1 &&
            (is_away || gate.load().stalled_time(now) >= max_time_without_progress);
        if (delays_other_shards) {
            break;
        }
        // At most one batch is left of the requests that were in line, or of all requests.
        if (!is_away && (completed + batch >= end || requests_in_line(gate) <= batch)) {
            break;
        }
        auto sleeping = sleep(batch_poll_interval);
        co_await sleeping;
        std::uint64_t const before = std::exchange(completed, gate.load().last_completed());
        stalled = is_away || completed == before ? stalled + batch_poll_interval : Duration();
    }
    Task<> waiting = wait_for_parts(host);
    co_await waiting;
}

} // namespace

// The service that wakes the queued grains, one batch at a time.
class DueQueue::Runner final : public Body {
public:
    explicit Runner(DueQueue& queue) : queue_(queue), host_(queue.host_) {}
    ~Runner() override { set_cell(nullptr); }

    std::string_view name() const noexcept override { return "due work"; }
    Behaviour run() override
    {
        set_cell(&current_cell());
        while (!host_.is_stopping()) {
            auto idling = until([this] { return has_work(); }, no_deadline);
            co_await idling;
            if (Address const last = wake_grains(take_batch()); last.cell != nullptr) {
                Task<> waiting = wait_for_due_batch(host_, last);
                co_await waiting;
            }
        }
    }

private:
    void set_cell(Cell* cell)
    {
        LockGuard const guard(queue_.lock_);
        queue_.runner_ = cell;
    }
    bool has_work() const
    {
        LockGuard const guard(queue_.lock_);
        return !queue_.waiting_.empty();
    }

    std::vector<std::uint32_t> take_batch()
    {
        std::vector<std::uint32_t> batch;
        LockGuard const guard(queue_.lock_);
        for (auto& waiting = queue_.waiting_;
             batch.size() < GrainThresholds::due_batch_size() && !waiting.empty();
             waiting.pop_front()) {
            batch.push_back(waiting.front());
        }
        return batch;
    }

    // Returns the last grain that still needed its turn. Unlike a mere wake-up, a call also reaches
    // a grain that is releasing its cell.
    Address wake_grains(std::vector<std::uint32_t> const& batch)
    {
        Address last;
        auto const turn = make_call([](Cell&) {});
        for (std::uint32_t const generation : batch) {
            auto const is_waiting = [](NameRecord const& record) {
                IdleGrain const* const idle = record.idle_grain();
                return idle != nullptr ? idle->fired.load()
                                       : record.state_as<GrainActivation>() != nullptr;
            };
            if (host_.inspect(generation, is_waiting)) {
                last = host_.find(generation, /*for_message=*/false);
                post_call(last, turn);
            }
        }
        return last;
    }

    DueQueue& queue_;
    GrainHost& host_;
};

bool DueQueue::try_defer(std::uint32_t generation)
{
    Duration const now = milliseconds(host_.runtime().elapsed_milliseconds());
    LockGuard const guard(lock_);
    if (now >= interval_end_) {
        interval_end_ = now + unpaced_interval;
        fired_in_interval_ = 0;
    }
    if (++fired_in_interval_ <= GrainThresholds::due_batch_size()) {
        return false;
    }
    waiting_.push_back(generation);
    if (runner_ != nullptr) {
        wake(*runner_);
    } else if (!host_.is_stopping() && !std::exchange(is_started_, true)) {
        start_background_scan(host_, std::make_unique<Runner>(*this));
    }
    return true;
}

// -- The scan for overdue rows

ScanCursor::Query ScanCursor::next_query(std::int64_t until, std::size_t page_size) const
{
    return {from_, reported_.empty() ? until : from_, page_size + reported_.size()};
}

std::vector<StoreKey> ScanCursor::advance(ListResult const& page, std::size_t page_size)
{
    if (!reported_.empty()) {
        return advance_within_tie(page, page_size);
    }
    if (page.keys.size() < page_size) {
        from_ = 0;
    } else if (page.last_due > from_) {
        from_ = page.last_due;
    } else {
        reported_.insert(page.keys.begin(), page.keys.end());
    }
    return page.keys;
}

std::vector<StoreKey> ScanCursor::advance_within_tie(ListResult const& page, std::size_t page_size)
{
    std::set<StoreKey> const earlier = std::exchange(reported_, {});
    std::vector<StoreKey> rows;
    for (StoreKey const& row : page.keys) {
        if (earlier.contains(row)) {
            reported_.insert(row);
        } else if (rows.size() < page_size) {
            reported_.insert(row);
            rows.push_back(row);
        }
    }
    if (rows.size() < page_size) {
        reported_.clear();
        ++from_;
    }
    return rows;
}

namespace {

// The pause between two scans, which is also the shortest period of a reminder.
constexpr Duration scan_interval = seconds(1);
// A process that has a reminder in memory has usually fired and stored it within this time.
constexpr Duration scan_margin = milliseconds(200);
// The longest pause between two visits of the due times that have many dormant rows.
constexpr Duration max_backlog_interval = minutes(1);
// A row can stay overdue for this time only because the death of its owner is not yet known.
constexpr Duration min_backlog_age = seconds(30);
// Each poll of a sample reads a few rows.
constexpr Duration min_sample_interval = milliseconds(10);
constexpr Duration max_sample_interval = milliseconds(250);

using ScanShare = GrainRoutes::ScanShare;
using ScanShares = std::map<GrainType const*, ScanShare>;

ScanNeed scan_need_of(GrainType const* type)
{
    ScanNeed need = expires(*type) ? ScanNeed::always : ScanNeed::none;
    for (PartKind const* const kind : part_kinds()) {
        need = std::max(need, kind->scan_need(*type));
    }
    return type->persist == Persist::never ? ScanNeed::none : need;
}

// Returns whether an overdue row is dormant, which means that only another version of the program
// can do its work, and logs such work. The row stays stored, so that such a version finds it at
// once. A damaged row is not dormant, because its activation reports the damage.
bool check_dormancy(GrainHost& host, GrainType const& type, StoreRow& row)
{
    if (!StoredState().load(row)) {
        return false;
    }
    GrainState state;
    StateReader reader(std::string_view(row.bytes), Unknown::skip);
    read_hidden_fields(reader, state);
    if (reader.failed() || (expires(type) && !state.has_pending_work()) ||
        std::ranges::any_of(part_kinds(),
                            [&](PartKind const* kind) { return kind->has_work_in(type, state); })) {
        return false;
    }
    if (state.has_pending_work()) {
        host.report_once(
            LogLevel::warning,
            fmt::format("grains of the type {} have overdue work for which this version has no "
                        "hook, such as `on_reminder`. It stays stored for a version that has one",
                        type.name));
    }
    return true;
}

// Reads overdue rows of the type, and yields those that are not dormant. Logs once for each type
// that work is waiting for another version.
Task<std::vector<StoreKey>> without_dormant_rows(GrainHost& host, GrainType const& type,
                                                 std::span<StoreKey const> rows)
{
    std::vector<StoreKey> live;
    while (!rows.empty() && !host.is_stopping()) {
        auto const page = rows.first(std::min(rows.size(), GrainThresholds::max_dormancy_reads()));
        PageReader reader(LimitedReads(host), {page.begin(), page.end()});
        for (StoreKey const& key : page) {
            auto reading = reader.next(no_deadline, WaitsFor::work);
            LoadResult found = co_await reading;
            if (found.status != StoreStatus::done || !check_dormancy(host, type, found.row)) {
                live.push_back(key);
            }
        }
        rows = rows.subspan(page.size());
    }
    co_return live;
}

// Reads the rows, and yields those that are unreadable or still due at `time`.
Task<std::vector<StoreKey>> rows_still_due(Store& store, std::vector<StoreKey> rows,
                                           std::int64_t time)
{
    std::vector<Completion<LoadResult>> const reads(rows.size());
    for (std::size_t i = 0; i < rows.size(); ++i) {
        store.read({rows[i], 0}, reads[i].callback());
    }
    std::vector<StoreKey> due;
    for (std::size_t i = 0; i < rows.size(); ++i) {
        auto waiting = reads[i].wait(no_deadline, WaitsFor::work);
        co_await waiting;
        LoadResult const& found = reads[i].result();
        if (found.status != StoreStatus::done ||
            (found.row.next_reminder.is_set() && found.row.next_reminder <= RowTime(time))) {
            due.push_back(std::move(rows[i]));
        }
    }
    co_return due;
}

// Tells the scan how fast the rows that it reports are handled, by reading a sample of them. That
// works wherever the grains live, and whatever they wait for.
class ReportedRows {
public:
    // Forgets all rows but those of the last page.
    void begin_page() { of_earlier_page_ = std::exchange(of_page_, {}); }
    // Adds the last row of a batch.
    void add_sample(StoreKey row) { of_page_.push_back(std::move(row)); }
    bool has_samples() const { return !of_page_.empty(); }

    // Waits until only half a page of rows is still due at `time`, which is in milliseconds since
    // 1970, or until a second has brought no progress.
    Task<> wait_for_progress(GrainHost& host, std::int64_t time)
    {
        std::size_t const goal = of_page_.size() / 2;
        RetryBackoff backoff(min_sample_interval, max_sample_interval);
        for (Duration stalled; stalled < max_time_without_progress;) {
            std::size_t const before = of_earlier_page_.size() + of_page_.size();
            std::array const samples{&of_earlier_page_, &of_page_};
            for (std::vector<StoreKey>* const rows : samples) {
                if (host.is_stopping()) {
                    co_return;
                }
                auto reading = rows_still_due(host.store(), *rows, time);
                *rows = co_await reading;
            }
            std::size_t const remaining = of_earlier_page_.size() + of_page_.size();
            if (remaining <= goal) {
                co_return;
            }
            if (remaining < before) {
                backoff.reset();
                stalled = Duration();
            }
            auto sleeping = sleep(backoff.next_without_jitter());
            co_await sleeping;
            stalled = stalled + backoff.last();
        }
    }

private:
    std::vector<StoreKey> of_page_;
    std::vector<StoreKey> of_earlier_page_;
};

// Lets the grain that `request` names lend its row to the tool that has written the request.
Task<> hand_over_if_wanted(GrainHost& host, Store& store, StoreKey request)
{
    constexpr Duration max_request_age = seconds(10); // a tool that is killed leaves its request
    auto reading = call_store<LoadResult>([&](auto done) { store.read(request, done); });
    LoadResult const found = co_await reading;
    std::size_t const position = grain_key_position(request.key);
    if (found.status != StoreStatus::done || !found.row.has_state || position == 0 ||
        found.row.stored_at < RowTime(wall_milliseconds(current_cell())) - max_request_age) {
        co_return;
    }
    Address const grain =
        host.find(request.key.substr(0, position - 1), request.key.substr(position), {});
    if (grain.cell != nullptr) {
        post_call(grain, make_call([tool = found.row.owner](Cell& cell) {
                      activation_of(cell).request_handover(tool);
                  }));
    }
}

// Each shard of the store has its own scan, so that a slow or dead server delays no other shard.
class DueScan final : public Body {
public:
    DueScan(GrainHost& host, std::size_t shard) : host_(host), shard_(shard) {}

    std::string_view name() const noexcept override { return "reminder scan"; }
    Behaviour run() override
    {
        while (!host_.is_stopping()) {
            bool const was_starting = host_.runtime().is_starting;
            Store* const store = try_to_open_store();
            if (store != nullptr) {
                if (host_.routes == nullptr && !store->is_shared() && !always_needs_scan(host_)) {
                    co_return; // Every reminder in such a store was set by this process.
                }
                start_scan_of_next_shard(*store);
                std::int64_t const until = wall_milliseconds(current_cell()) - scan_margin.millis();
                Task<> scanned = scan_recent(*store, until);
                co_await scanned;
                if (backlog_ && !host_.is_stopping() && now() >= backlog_->next_page_at) {
                    Task<> revisited = scan_backlog(*store);
                    co_await revisited;
                }
                if (recent_.reported.has_samples()) {
                    Task<> waiting = recent_.reported.wait_for_progress(host_, until);
                    co_await waiting;
                    continue;
                }
            }
            if (was_starting && !host_.runtime().is_stopping()) {
                Task<> starting = wait_while_starting(host_.runtime(), scan_interval);
                co_await starting;
                continue;
            }
            auto sleeping = sleep(store != nullptr ? coalesced_pause(host_.runtime(), scan_interval)
                                                   : scan_interval);
            co_await sleeping;
        }
    }

private:
    // One walk through a range of due times.
    struct Pass {
        ScanCursor cursor;
        ReportedRows reported;
        std::size_t reported_rows = 0;
        std::size_t dormant_rows = 0;
        bool has_live_rows = false;
    };
    // The due times up to `until` have many dormant rows, and so they are visited less often.
    struct Backlog {
        std::int64_t until = 0;
        Duration next_page_at = {};
        Pass pass = {};
        RetryBackoff backoff{scan_interval, max_backlog_interval};
    };

    Duration now() const { return nanoseconds(host_.runtime().clock().boot_nanoseconds()); }

    Store* try_to_open_store()
    {
        try {
            return &host_.store();
        } catch (StoreError const& error) {
            // A program that cannot open its store usually ends at once, with its own message.
            if (std::exchange(has_failed_to_open_, true)) {
                host_.outage().report_permanent("the scan for reminders", {error.what()});
            }
            return nullptr;
        }
    }

    void start_scan_of_next_shard(Store const& store)
    {
        if (!std::exchange(has_started_next_, true) && shard_ + 1 < store.shard_count()) {
            start_background_scan(host_, std::make_unique<DueScan>(host_, shard_ + 1));
        }
    }

    Task<> scan_recent(Store& store, std::int64_t until)
    {
        Task<> scanning = scan_page(store, recent_, backlog_ ? backlog_->until + 1 : 0, until);
        co_await scanning;
        if (!recent_.cursor.is_at_start()) {
            co_return;
        }
        // A pass has ended. If it has met many dormant rows, its due times join the backlog.
        if (Pass const pass = std::exchange(recent_, {});
            pass.dormant_rows >= GrainThresholds::min_dormant_rows()) {
            if (!backlog_) {
                backlog_ = Backlog{};
                pause_backlog_after(pass);
            }
            backlog_->until = std::max(backlog_->until,
                                       until - (pass.has_live_rows ? min_backlog_age.millis() : 0));
        }
    }

    Task<> scan_backlog(Store& store)
    {
        Task<> scanning = scan_page(store, backlog_->pass, 0, backlog_->until);
        co_await scanning;
        if (!backlog_->pass.cursor.is_at_start()) {
            co_return;
        }
        if (backlog_->pass.dormant_rows < GrainThresholds::min_dormant_rows()) {
            backlog_.reset();
        } else {
            pause_backlog_after(std::exchange(backlog_->pass, {}));
        }
    }

    void pause_backlog_after(Pass const& pass)
    {
        backlog_->next_page_at =
            now() +
            (pass.has_live_rows ? backlog_->backoff.next_without_jitter() : max_backlog_interval);
    }

    // Returns the types that this node scans, each with its share of the rows in this shard. The
    // nodes divide the shards if there are any, and otherwise the rows of each page.
    ScanShares own_shares(Store const& store) const
    {
        ScanShares shares;
        for (GrainType const* const type : host_.types()) {
            if (!store.is_shared() && scan_need_of(type) == ScanNeed::none) {
                continue;
            }
            constexpr ScanShare all_rows{0, 1};
            ScanShare const share =
                host_.routes != nullptr ? host_.routes->share_of_scan(*type) : all_rows;
            if (share.count != 0 && store.shard_count() == 1) {
                shares[type] = share;
            } else if (share.count != 0 && shard_ % share.count == share.index) {
                shares[type] = all_rows;
            }
        }
        return shares;
    }

    std::size_t choose_page_size(Store const& store, ScanShares const& shares) const
    {
        std::size_t scanners = SIZE_MAX; // of each page
        for (auto const& [type, share] : shares) {
            scanners = std::min(scanners, share.count);
        }
        // The shards divide a page among them, but the pacing needs two batches in a page.
        return host_.store_gates()[shard_].is_congested()
                   ? GrainThresholds::congested_page_size()
                   : std::max(scanners * GrainThresholds::due_page_size() / store.shard_count(),
                              2 * GrainThresholds::due_batch_size());
    }

    Task<> scan_page(Store& store, Pass& pass, std::int64_t from, std::int64_t until)
    {
        pass.reported.begin_page();
        ScanShares const shares = own_shares(store);
        if (shares.empty() || host_.runtime().should_inject(bugs::forgets_reminder)) {
            co_return;
        }
        std::size_t const page_size = choose_page_size(store, shares);
        ScanCursor::Query const query = pass.cursor.next_query(until, page_size);
        auto listing = call_store<ListResult>([&](auto done) {
            store.due_in_shard(shard_, std::max(from, query.from), query.until, query.limit, done);
        });
        ListResult const page = co_await listing;
        Task<> reporting = report_page(store, pass, shares, pass.cursor.advance(page, page_size));
        co_await reporting;
    }

    Task<> report_page(Store& store, Pass& pass, ScanShares const& shares,
                       std::vector<StoreKey> page)
    {
        std::map<std::string, std::vector<StoreKey>> rows_by_name;
        for (StoreKey const& row : page) {
            rows_by_name[row.type].push_back(row);
            if (row.type == handover_row_type && host_.routes == nullptr) {
                Task<> handing = hand_over_if_wanted(host_, store, row);
                co_await handing;
            }
        }
        for (auto const& group : rows_by_name) {
            GrainType const* const type = find_grain_type(host_, group.first);
            if (type == nullptr) {
                pass.dormant_rows += group.second.size();
                continue;
            }
            // A starting node scans only for the requests of tools.
            if (!shares.contains(type) || host_.runtime().is_starting) {
                pass.has_live_rows = true; // this node may have to take over from their scanner
                continue;
            }
            std::vector<StoreKey> own = group.second;
            ScanShare const share = shares.at(type);
            std::erase_if(own, [&](StoreKey const& row) {
                return shard_of(row.key, share.count) != share.index;
            });
            pass.has_live_rows |= own.size() != group.second.size();
            if (own.empty()) {
                continue;
            }
            auto choosing = live_rows_among(store, *type, own);
            std::vector<StoreKey> const live = co_await choosing;
            pass.dormant_rows += own.size() - live.size();
            pass.has_live_rows |= !live.empty();
            Task<> reporting = report(pass, *type, live);
            co_await reporting;
        }
    }

    Task<> report(Pass& pass, GrainType const& type, std::vector<StoreKey> const& rows)
    {
        for (auto row = rows.begin(); row != rows.end() && !host_.is_stopping(); ++row) {
            // Waiting for the backlog would also delay the rows of other types.
            if (std::ranges::any_of(part_kinds(), [&](PartKind const* kind) {
                    return kind->has_backlog(host_.runtime(), type);
                })) {
                break;
            }
            Address const grain = host_.find(type.name, row->key, {});
            host_.note_overdue_row(grain);
            if (grain.cell != nullptr &&
                ++pass.reported_rows % GrainThresholds::due_batch_size() == 0) {
                pass.reported.add_sample(*row);
                Task<> waiting = wait_for_due_batch(host_, grain);
                co_await waiting;
            }
        }
    }

    // The rows have one type, and the earliest comes first. Dormant rows stay overdue, so if there
    // are any, the first row is soon one of them.
    Task<std::vector<StoreKey>> live_rows_among(Store& store, GrainType const& type,
                                                std::vector<StoreKey> rows)
    {
        if (type.persist == Persist::never) {
            host_.report_once(
                LogLevel::warning,
                fmt::format(
                    "grains of the type {} have overdue work in the store, but this "
                    "version does not store them; write `@persist(.turn)` before that grain",
                    type.name));
            co_return std::vector<StoreKey>();
        }
        if (host_.is_stopping() || !store.is_shared()) {
            co_return rows;
        }
        if (scan_need_of(&type) != ScanNeed::none) {
            auto sampling = without_dormant_rows(host_, type, std::span(rows).first(1));
            std::vector<StoreKey> const sample = co_await sampling;
            if (!sample.empty()) {
                co_return rows;
            }
        }
        auto checking = without_dormant_rows(host_, type, rows);
        std::vector<StoreKey> live = co_await checking;
        co_return live;
    }

    GrainHost& host_;
    std::size_t const shard_;
    Pass recent_; // covers the due times after those of the backlog
    std::optional<Backlog> backlog_;
    bool has_failed_to_open_ = false;
    bool has_started_next_ = false;
};

} // namespace

bool always_needs_scan(GrainHost const& host)
{
    return std::ranges::count(host.types(), ScanNeed::always, &scan_need_of) != 0;
}

bool needs_scan(GrainHost const& host)
{
    return std::ranges::any_of(
        host.types(), [](GrainType const* type) { return scan_need_of(type) != ScanNeed::none; });
}

void start_due_scan(GrainHost& host)
{
    start_background_scan(host, std::make_unique<DueScan>(host, 0));
}

void start_background_scan(GrainHost& host, std::unique_ptr<Body> scan)
{
    start_service(host.runtime(), std::move(scan));
}

} // namespace janus::detail
