#include "quarantine/quarantine.hpp"

#include <fmt/format.h>

#include <janus/spawn.hpp>

#include "activation/due/due_scan.hpp"
#include "activation/grain_host.hpp"
#include "message/runtime.hpp"
#include "seams/backoff.hpp"
#include "store/store_call.hpp"

namespace janus::detail {

namespace {

// The clock that has dated a post may be ahead of this node's.
constexpr Duration loss_clock_margin = seconds(1);
// Backoffs end, and attempts grow old, without an event.
constexpr Duration attempt_poll_interval = milliseconds(250);
// An operator's command takes effect within this time.
constexpr Duration ledger_poll_interval = seconds(2);
// Most failures are conflicts with another node, whose write takes a few milliseconds.
constexpr Duration min_ledger_backoff = milliseconds(2);
constexpr Duration max_ledger_backoff = milliseconds(250);
constexpr Duration ledger_flush_time = seconds(1);

} // namespace

class Quarantine::Recorder final : public Body {
public:
    explicit Recorder(Quarantine& owner) : owner_(owner) {}
    ~Recorder() override { set_cell(nullptr); }

    std::string_view name() const noexcept override { return "quarantine"; }
    Behaviour run() override
    {
        set_cell(&current_cell());
        Runtime& runtime = owner_.host_.runtime();
        for (RetryBackoff backoff(min_ledger_backoff, max_ledger_backoff);;) {
            owner_.needs_round_ = false;
            Task<StoreStatus> round = owner_.run_round();
            StoreStatus const status = co_await round;
            if (status == StoreStatus::done) {
                backoff.reset();
                auto waiting = until([this] { return owner_.needs_round_.load(); }, next_poll());
                co_await waiting;
                continue;
            }
            if (status != StoreStatus::conflict) {
                LockGuard const guard(owner_.lock_);
                owner_.queue_.postpone();
            }
            auto pause = sleep(backoff.next(runtime.random()));
            co_await pause;
        }
    }

private:
    void set_cell(Cell* cell)
    {
        LockGuard const guard(owner_.lock_);
        owner_.recorder_ = cell;
    }
    Deadline next_poll() const
    {
        if (owner_.has_attempts()) {
            return deadline_in(attempt_poll_interval.millis());
        }
        return owner_.has_entries() ? deadline_in(ledger_poll_interval.millis()) : no_deadline;
    }

    Quarantine& owner_;
};

Quarantine::Quarantine(GrainHost& host)
    : host_(host), gauge_(host.runtime().metrics.registry(), "janus_quarantined",
                          "Messages and grains that are quarantined for having ended processes."),
      last_loss_(host.runtime().clock().wall_time()), queue_(host.runtime().random().next() | 1)
{}

void Quarantine::note_loss()
{
    last_loss_ = host_.runtime().clock().wall_time() + loss_clock_margin;
    LockGuard const guard(lock_);
    request_round();
}

void Quarantine::note_stop_request()
{
    LockGuard const guard(lock_);
    queue_.note_stop_request();
    request_round();
}

void Quarantine::refresh()
{
    if (!is_started_.exchange(true)) {
        start_background_scan(host_, std::make_unique<Recorder>(*this));
    }
    LockGuard const guard(lock_);
    request_round();
}

void Quarantine::flush()
{
    Runtime& runtime = host_.runtime();
    Deadline const end = runtime.elapsed_milliseconds() + ledger_flush_time.millis();
    while (has_attempts() && runtime.elapsed_milliseconds() < end) {
        runtime.block_until([] { return false; }, runtime.elapsed_milliseconds() + 1);
    }
}

AttemptRequest& Quarantine::open(Cell& grain, LedgerEntry work)
{
    AttemptRequest* request = nullptr;
    {
        LockGuard const guard(lock_);
        request = &queue_.add(grain, std::move(work));
    }
    refresh();
    return *request;
}

void Quarantine::close(AttemptRequest& request)
{
    LockGuard const guard(lock_);
    request.cell = nullptr;
    request_round();
}

// The caller holds the lock.
void Quarantine::request_round()
{
    if (!needs_round_.exchange(true) && recorder_ != nullptr) {
        wake(*recorder_);
    }
}

std::size_t Quarantine::waiting_count()
{
    LockGuard const guard(lock_);
    return queue_.waiting_count();
}

bool Quarantine::has_attempts()
{
    LockGuard const guard(lock_);
    return !queue_.is_empty();
}

std::optional<LedgerEntry::State> Quarantine::state_of(std::uint64_t subject)
{
    LockGuard const guard(lock_);
    auto const found = states_.find(subject);
    return found != states_.end() ? std::optional(found->second) : std::nullopt;
}

std::vector<LedgerEntry> Quarantine::quarantined()
{
    LockGuard const guard(lock_);
    return quarantined_;
}

AttemptLedger Quarantine::plan(AttemptLedger const& stored)
{
    Runtime& runtime = host_.runtime();
    LockGuard const guard(lock_);
    return queue_.plan(stored, {milliseconds(runtime.elapsed_milliseconds()),
                                runtime.clock().wall_time(), last_loss()});
}

// If the row is unusable for good, the work runs without a record, because it would never run else.
Task<StoreStatus> Quarantine::run_round()
{
    Store& store = host_.store();
    auto reading = call_store<LoadResult>([&](auto done) { store.read(ledger_key(), done); });
    LoadResult const found = co_await reading;
    if (found.status != StoreStatus::done && !found.failure.is_row_specific) {
        co_return found.status;
    }
    AttemptLedger const stored = ledger_in(found.row);
    AttemptLedger const planned = plan(stored);
    CommitResult result{found.status, 0, found.failure};
    if (found.status == StoreStatus::done && !std::ranges::is_permutation(stored, planned)) {
        std::int64_t const now = wall_milliseconds(current_cell());
        auto writing = call_store<CommitResult>(
            [&](auto done) { replace_ledger(store, found.row, planned, now, done); });
        result = co_await writing;
    }
    // Any node may take the row, which must not look like a lost grain after a failover.
    if (host_.routes != nullptr && (result.etag != 0 || found.row.owner == store.owner())) {
        store.release(ledger_key());
    }
    if (result.status == StoreStatus::unavailable && result.failure.is_row_specific) {
        host_.report_once(LogLevel::error,
                          fmt::format("the quarantine does not work: {}", result.failure.text));
    } else if (result.status != StoreStatus::done) {
        co_return result.status;
    }
    publish(planned);
    co_return StoreStatus::done;
}

void Quarantine::publish(AttemptLedger const& ledger)
{
    std::vector<LedgerEntry> const known = quarantined();
    Timestamp const now = host_.runtime().clock().wall_time();
    std::vector<LedgerEntry> present;
    std::map<std::uint64_t, LedgerEntry::State> states;
    for (LedgerEntry const& entry : ledger) {
        if (!queue_.is_own(entry)) {
            LedgerEntry::State& state = states[entry.subject];
            bool const is_due_for_retry = entry.state_at(now) != entry.state;
            state = std::max(state, is_due_for_retry ? LedgerEntry::isolated : entry.state_at(now));
        }
        if (entry.state != LedgerEntry::quarantined) {
            continue;
        }
        present.push_back(entry);
        if (std::ranges::count(known, entry) == 0) {
            host_.runtime().log().write(
                LogLevel::error,
                fmt::format("{} is quarantined, because processes keep ending while it runs. {}",
                            entry.text.view(), entry.advice()));
        }
    }
    gauge_.set(static_cast<double>(present.size()));
    LockGuard const guard(lock_);
    has_entries_ = !states.empty();
    states_ = std::move(states);
    quarantined_ = std::move(present);
    queue_.confirm();
}

void note_process_loss(Runtime& runtime)
{
    if (Quarantine* const quarantine = runtime.find<Quarantine>()) {
        quarantine->note_loss();
    }
}

void note_stop_request(Runtime& runtime)
{
    if (Quarantine* const quarantine = runtime.find<Quarantine>()) {
        quarantine->note_stop_request();
    }
}

} // namespace janus::detail
