#include "parts/purge/purge_scan.hpp"

#include <list>
#include <map>

#include <janus/spawn.hpp>

#include "activation/due_work.hpp"
#include "message/coalesced_pause.hpp"
#include "parts/purge/row_purge.hpp"
#include "seams/backoff.hpp"
#include "store/grain_thresholds.hpp"
#include "store/runtime_rows.hpp"
#include "store/store_call.hpp"

namespace janus::detail {

namespace {

constexpr Duration min_purge_interval = seconds(1);
// A member keeps the remains of a grain for a whole period, so this much more does not matter.
constexpr Duration max_idle_purge_interval = seconds(16);
// Pages grow during a backlog, so that the purge keeps up with the scan that expires grains.
constexpr std::size_t max_purge_page_growth = 16;
// Each round lists the skipped rows again, so many of them make the rounds rarer.
constexpr Duration pause_per_skipped_row = milliseconds(2);
// A listing does not show how large the rows are. Each round therefore begins with a few rows at a
// time, and doubles their number while they fit into this much memory.
constexpr std::size_t first_rows_at_once = 16;
constexpr std::size_t max_row_bytes_at_once = std::size_t{32} << 20;
// A locked row must not hold up the other rows for long.
constexpr Duration purge_page_timeout = seconds(30);
// A process counts as dead while it reconnects to a server. The purge allows it this time.
constexpr Duration owner_reconnect_time = minutes(1);

class PurgeScan final : public Body {
public:
    PurgeScan(GrainHost& host, Store& store)
        : context_{host, store, host.runtime().get<PurgePeriod>()},
          purging_(*store.features().purging)
    {}

    std::string_view name() const noexcept override { return purge_scan_name; }
    Behaviour run() override
    {
        context_.notify = [is_notified = is_notified_, &cell = current_cell()] {
            *is_notified = true;
            wake(cell);
        };
        while (!context_.host.is_stopping()) {
            Completion<bool> const written;
            bool const is_polled =
                context_.host.routes != nullptr ||
                !purging_.try_notify_once([done = written.callback()] { done(true); });
            Task<> scanning = run_round(is_polled);
            co_await scanning;
            idle_rounds_ = round_.finished + round_.skipped == 0 ? idle_rounds_ + 1 : 0;
            auto sleeping =
                sleep(is_polled ? coalesced_pause(context_.host.runtime(), pause()) : pause());
            co_await sleeping;
            if (!is_polled && round_.finished == 0) {
                Task<bool> waiting = written.wait(next_deadline());
                co_await waiting;
            }
            quiet_rounds_ = written.is_done() ? 0 : quiet_rounds_ + 1;
        }
    }

private:
    // Holds the times at which owners were first seen dead.
    using DeadOwners = std::map<std::uint64_t, Timestamp>;
    struct Round {
        RowTime start;
        std::int64_t finished = 0; // rows that were edited or are soon due
        std::int64_t skipped = 0;  // also counts a listing that has failed
        std::optional<Timestamp> next_due;
        DeadOwners dead_owners;
        std::size_t rows_at_once = first_rows_at_once;
        std::size_t max_row_bytes = 1; // among the rows that were last read together
    };

    Duration max_pause() const
    {
        return std::max(milliseconds(context_.period.length().millis() / 4), min_purge_interval);
    }

    Duration pause() const
    {
        Duration const when_idle =
            context_.host.routes != nullptr
                ? exponential_delay(min_purge_interval, max_idle_purge_interval, idle_rounds_)
                : min_purge_interval;
        return std::min(std::max(pause_per_skipped_row * round_.skipped, when_idle), max_pause());
    }

    // A store that reports its writes needs no timer while it has no candidate. A simulation would
    // otherwise spend a turn on each second.
    Deadline next_deadline() const
    {
        Deadline deadline = no_deadline;
        if (round_.next_due) {
            deadline = deadline_in(
                std::max(*round_.next_due - context_.period.now(), Duration()).millis());
        }
        if (round_.skipped != 0) {
            Duration const retry =
                exponential_delay(min_purge_interval, max_pause(), quiet_rounds_);
            deadline = std::min(deadline, deadline_in(retry.millis()));
        }
        return deadline;
    }

    Task<> run_round(bool is_polled)
    {
        previous_start_ = round_.start;
        dead_owners_ = std::exchange(round_, Round()).dead_owners;
        RowTime const now = round_.start = RowTime(context_.period.now());
        CandidateQuery query{
            {}, is_polled ? now : max_row_time, GrainThresholds::purge_page_size()};
        while (!context_.host.is_stopping()) {
            auto listing = call_store<CandidatePage>(
                [&](auto done) { purging_.list_candidates(query, done); });
            CandidatePage page = co_await listing;
            round_.skipped += page.status == StoreStatus::done ? 0 : 1;
            for (; !page.rows.empty() && page.rows.back().position.purge_at > now;
                 page.rows.pop_back()) {
                round_.next_due = page.rows.back().position.purge_at.timestamp();
            }
            Task<> purging = purge_page(page.rows);
            co_await purging;
            if (page.rows.size() < query.limit) {
                break;
            }
            query.after = page.rows.back().position;
            bool const is_congested = context_.host.runtime().congested_store.load() != nullptr;
            bool const may_grow = !is_congested && round_.finished > round_.skipped;
            query.limit = may_grow
                              ? std::min(query.limit * 2,
                                         max_purge_page_growth * GrainThresholds::purge_page_size())
                              : GrainThresholds::purge_page_size();
            auto sleeping = sleep(is_congested ? min_purge_interval : milliseconds(1));
            co_await sleeping;
        }
    }

    Task<> purge_page(std::vector<PurgeCandidate> const& rows)
    {
        std::list<RowPurge> running;
        for (PurgeCandidate const& row : rows) {
            if (context_.host.is_stopping()) {
                break;
            }
            GrainOfRow grain = GrainOfRow::find(context_.host, row.key);
            if (row.key.type == handover_row_type
                    ? !row.is_owner_alive
                    : grain.type != nullptr && take_charge_of(row, *grain.type) &&
                          (is_time_for_active(row, *grain.type) ||
                           !grain.is_active_on(context_.host))) {
                running.emplace_back(context_, std::move(grain), row);
            } else {
                ++round_.skipped;
            }
            if (running.size() == round_.rows_at_once) {
                Task<> finishing = finish_rows(running);
                co_await finishing;
                round_.rows_at_once = std::clamp(max_row_bytes_at_once / round_.max_row_bytes,
                                                 std::size_t{1}, 2 * round_.rows_at_once);
            }
        }
        Task<> finishing = finish_rows(running);
        co_await finishing;
    }

    Task<> finish_rows(std::list<RowPurge>& running)
    {
        round_.max_row_bytes = 1;
        Deadline const deadline = deadline_in(purge_page_timeout.millis());
        for (bool has_time = true; has_time && poll_rows(running);) {
            auto waiting = until([this] { return is_notified_->load(); }, deadline, WaitsFor::work);
            has_time = co_await waiting;
        }
        round_.skipped += std::ssize(running);
        running.clear();
    }

    // Returns whether some rows are unfinished.
    bool poll_rows(std::list<RowPurge>& running)
    {
        is_notified_->exchange(false);
        running.remove_if([this](RowPurge& row) {
            bool const is_done = row.task().poll();
            round_.max_row_bytes = std::max(round_.max_row_bytes, row.row_bytes());
            if (is_done) {
                ++(row.task().take() == RowPurge::Outcome::skipped ? round_.skipped
                                                                   : round_.finished);
            }
            return is_done;
        });
        return !running.empty();
    }

    // An active grain removes its obsolete data itself when the attempt to edit its row wakes it.
    // The row of a busy grain is always due, and must not be read in each round.
    bool is_time_for_active(PurgeCandidate const& row, GrainType const& type) const
    {
        PurgePeriod const& period = context_.period;
        std::int64_t const step =
            std::min(trim_interval(type, period), period.cleanup_interval()).millis();
        return row.position.purge_at.is_set() &&
               round_.start.millis() / step != previous_start_.millis() / step;
    }

    // Each process purges its own rows. One member for each type purges those of dead processes.
    bool take_charge_of(PurgeCandidate const& row, GrainType const& type)
    {
        if (row.owner == context_.store.owner()) {
            return true;
        }
        if (GrainRoutes* const routes = context_.host.routes) {
            if (!routes->is_first_scanner_of(type)) {
                return false;
            }
            if (auto const kind = routes->kind_of_owner(row.owner);
                kind != GrainRoutes::OwnerKind::outsider) {
                return kind == GrainRoutes::OwnerKind::former_member;
            }
        }
        if (row.is_owner_alive || context_.store.features().timelines == nullptr) {
            return !row.is_owner_alive; // a store without a server is never wrong about that
        }
        // An old row needs no wait, so that programs which never run for long purge too.
        Timestamp const now = context_.period.now();
        Duration const period = context_.period.length();
        Timestamp const since = dead_owners_.try_emplace(row.owner, now).first->second;
        round_.dead_owners[row.owner] = since;
        return now - since >= std::min(period, owner_reconnect_time) ||
               (row.stored_at.is_set() && row.stored_at <= RowTime(now - period));
    }

    PurgeContext context_;
    StorePurging& purging_;
    std::shared_ptr<std::atomic<bool>> const is_notified_ = std::make_shared<std::atomic<bool>>();
    Round round_;
    RowTime previous_start_;
    DeadOwners dead_owners_;         // of the previous round and of this one
    std::uint32_t quiet_rounds_ = 0; // since the store last reported a write
    std::uint32_t idle_rounds_ = 0;  // since a round last found a due row
};

} // namespace

void start_purge(GrainHost& host, Store& store)
{
    if (!host.is_stopping()) {
        start_background_scan(host, std::make_unique<PurgeScan>(host, store));
    }
}

bool try_start_purge_on_demand(GrainHost& host, Store& store)
{
    auto const start_once = [&host, &store, has_started = std::make_shared<std::atomic<bool>>()] {
        if (!has_started->exchange(true)) {
            start_purge(host, store);
        }
    };
    StorePurging& purging = *store.features().purging;
    if (host.routes != nullptr || !purging.try_notify_once(start_once)) {
        return false;
    }
    purging.list_candidates({{}, max_row_time, 1}, [start_once](CandidatePage const& page) {
        if (!page.rows.empty()) {
            start_once();
        }
    });
    return true;
}

} // namespace janus::detail
