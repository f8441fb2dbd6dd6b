#include "activation/due/due_pacing.hpp"
#include "activation/due/due_scan.hpp"
#include "activation/grain_host.hpp"
#include "activation/part_kind.hpp"
#include "message/signal.hpp"
#include "seams/backoff.hpp"
#include "store/grain_thresholds.hpp"
#include "task/completion.hpp"
#include <algorithm>
#include <array>
#include <janus/spawn.hpp>

namespace janus::detail {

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
// Each poll of a sample reads a few rows.
constexpr Duration min_sample_interval = milliseconds(10);
constexpr Duration max_sample_interval = milliseconds(250);

std::uint64_t requests_in_line(StoreGate& gate)
{
    return gate.load().backlog() + gate.waiting_count();
}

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

Task<std::vector<StoreKey>> rows_still_due(Store& store, std::vector<StoreKey> rows,
                                           std::int64_t time)
{
    std::vector<Completion<LoadResult>> const reads(rows.size());
    for (std::size_t i = 0; i < rows.size(); ++i) {
        store.read(rows[i], reads[i].callback());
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

} // namespace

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
        if (shard_count > 1 &&
            (is_away || gate.load().stalled_time(now) >= max_time_without_progress)) {
            break;
        }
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
            if (Address const last = wake_grains(queue_.take_batch()); last.cell != nullptr) {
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

    // Returns the last grain that still needed its turn. Unlike a mere wake-up, a call also reaches
    // a grain that is releasing its cell.
    Address wake_grains(std::vector<std::uint32_t> const& batch)
    {
        Address last;
        auto const turn = make_call([](Cell&) {});
        for (std::uint32_t const generation : batch) {
            bool is_waiting = false;
            host_.inspect(generation, [&](NameRecord const& record) {
                IdleGrain const* const idle = record.idle_grain();
                is_waiting = idle != nullptr ? idle->fired.load()
                                             : record.state_as<GrainActivation>() != nullptr;
            });
            if (is_waiting) {
                last = host_.find(generation, false);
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

std::vector<std::uint32_t> DueQueue::take_batch()
{
    std::vector<std::uint32_t> batch;
    LockGuard const guard(lock_);
    for (; batch.size() < GrainThresholds::due_batch_size() && !waiting_.empty();
         waiting_.pop_front()) {
        batch.push_back(waiting_.front());
    }
    return batch;
}

void ReportedRows::begin_page()
{
    of_earlier_page_ = std::exchange(of_page_, {});
}

Task<> ReportedRows::wait_for_progress(GrainHost& host, std::int64_t time)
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

} // namespace janus::detail
