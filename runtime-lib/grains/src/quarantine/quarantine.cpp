// An Attempt waits in the AttemptQueue, which decides what may run. The Quarantine records those
// decisions in the ledger before it announces them. The last section is the part that makes an
// Attempt for a grain's activation.

#include "quarantine/quarantine.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <janus/error.hpp>
#include <janus/spawn.hpp>

#include "activation/due_work.hpp"
#include "activation/grain_host.hpp"
#include "activation/incarnation.hpp"
#include "actor/failure.hpp"
#include "commit/store_gate.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "seams/backoff.hpp"
#include "store/grain_thresholds.hpp"
#include "store/store_call.hpp"
#include "store/store_engine.hpp"
#include "task/until.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// -- Attempts

bool is_recovered(GrainContext const& grain, Timestamp due)
{
    Quarantine const* const quarantine = grain.runtime().find<Quarantine>();
    return quarantine != nullptr && due <= quarantine->last_loss();
}

std::optional<LedgerEntry::State> listed_state(GrainContext const& grain, WorkKind kind,
                                               std::string_view name)
{
    Quarantine* const quarantine = grain.runtime().find<Quarantine>();
    if (quarantine == nullptr || !quarantine->has_entries()) {
        return std::nullopt;
    }
    return quarantine->state_of(subject_of(row_of(grain), kind, name));
}

Attempt::Attempt(GrainContext const& grain, RecoveredWork const& work)
{
    if (grain.runtime().find<Quarantine>() != nullptr && grain.type().persist != Persist::never &&
        (grain.route() != nullptr || grain.host().store().is_shared())) {
        open(grain.cell(), row_of(grain),
             {work.kind, work.name, work.text + ' ' + grain.text(), work.first, work.last});
    }
}

Attempt::Attempt(GrainHost& host, Cell& actor, StoreKey const& row, RecoveredWork const& work)
{
    if (host.runtime().find<Quarantine>() != nullptr &&
        (host.routes != nullptr || host.store().is_shared())) {
        open(actor, row, work);
    }
}

void Attempt::open(Cell& actor, StoreKey const& row, RecoveredWork const& work)
{
    if (!is_background_work(work.kind)) {
        actor.runtime->begin_pending();
    }
    LedgerEntry entry{.subject = subject_of(row, work.kind, work.name),
                      .first = work.first,
                      .last = work.last,
                      .kind = static_cast<std::uint8_t>(work.kind),
                      .at = wall_milliseconds(actor),
                      .text = String(work.text)};
    Quarantine& quarantine = actor.runtime->get<Quarantine>();
    {
        LockGuard const guard(quarantine.lock_);
        request_.reset(&quarantine.queue_.add(actor, std::move(entry)));
    }
    quarantine.refresh();
}

AttemptVerdict Attempt::verdict() const
{
    return request_ ? request_->verdict.load() : AttemptVerdict::run;
}

bool Attempt::covers(std::int64_t number) const
{
    return request_ && number >= request_->entry.first &&
           number <= (is_waiting() ? request_->entry.first : request_->entry.last);
}

void Attempt::begin()
{
    JANUS_ASSERT(!is_waiting());
    if (request_) {
        request_->has_begun = true;
    }
}

void Attempt::admit_others()
{
    if (request_) {
        request_->admits_others = true;
    }
}

void Attempt::abandon()
{
    if (request_) {
        request_->has_begun = false;
    }
    request_.reset();
}

void Attempt::End::operator()(AttemptRequest* request) const
{
    Runtime& runtime = *request->cell->runtime;
    bool const is_pending = !is_background_work(static_cast<WorkKind>(request->entry.kind));
    {
        Quarantine& quarantine = runtime.get<Quarantine>();
        LockGuard const guard(quarantine.lock_);
        request->cell = nullptr;
        quarantine.request_round();
    }
    if (is_pending) {
        runtime.end_pending();
    }
}

// -- Which attempts may run

namespace {

// Slow handlers stop counting as recent, because they would set the pace of the whole recovery.
constexpr Duration recent_attempt_time = milliseconds(250);
// The time of a node's loss is a little in the future. Recovered work waits for it, so that two
// nodes do not end at once. Further losses do not extend the wait beyond this.
constexpr Duration max_takeover_backoff = seconds(1);
// The service works for this time before it risks a suspect. A former host that is still alive has
// removed its entries by then.
constexpr Duration suspect_backoff = seconds(2);
// A handler may wait for work that is queued behind it, so it holds that up for only this long.
constexpr Duration max_isolation_time = minutes(1);
// Work that was committed just before its process ended never comes back to remove its entry.
constexpr Duration stale_entry_time = minutes(60);
// If this many rows have ended processes, the code is at fault, and would do so for further rows.
constexpr std::ptrdiff_t max_quarantined_rows = 2;
// Each loss costs an effect one of its attempts, of which it has ten by default. Halving the 4,096
// effects that may run together would use those up, so the groups of effects shrink faster.
constexpr std::size_t effect_group_divisor = 4;

bool is_backfill(LedgerEntry const& entry)
{
    return static_cast<WorkKind>(entry.kind) == WorkKind::backfill;
}

bool is_effect(AttemptRequest const& request)
{
    return static_cast<WorkKind>(request.entry.kind) == WorkKind::effect;
}

// Removes the suspicion from the work `done`. If that is a range of posts, this clears only its
// first post and the earlier posts of the same sequence.
void clear_suspicion(AttemptLedger& ledger, LedgerEntry const& done, Timestamp now)
{
    for (LedgerEntry& entry : ledger) {
        if (entry.subject == done.subject && entry.state_at(now) != LedgerEntry::quarantined) {
            entry.first = std::max(entry.first, done.first + 1);
        }
    }
    std::erase_if(ledger, [](LedgerEntry const& entry) { return entry.first > entry.last; });
}

// The time for which no process ran does not count, because the work could not come back in it.
void remove_stale_entries(AttemptLedger& ledger, AttemptQueue::Times const& now)
{
    bool const is_large = ledger.size() > GrainThresholds::max_stale_attempts();
    std::erase_if(ledger, [&](LedgerEntry const& entry) {
        Duration const age = now.wall - Timestamp::from_milliseconds(entry.at);
        return entry.state != LedgerEntry::quarantined && age > stale_entry_time &&
               (is_large || now.elapsed > stale_entry_time);
    });
}

// Returns the ledger's entry for `work`, or for its first post if it is a range of posts. That
// range is shortened to the posts for which the result holds. The ledger must be sorted by subject.
std::optional<LedgerEntry> match_entry(AttemptLedger const& ledger, LedgerEntry& work,
                                       Timestamp now)
{
    auto const outranks = [now](LedgerEntry const& one, LedgerEntry const& other) {
        return one.state_at(now) != other.state_at(now) ? one.state_at(now) > other.state_at(now)
                                                        : one.group_size < other.group_size;
    };
    std::optional<LedgerEntry> found;
    for (LedgerEntry const& entry :
         std::ranges::equal_range(ledger, work.subject, {}, &LedgerEntry::subject)) {
        if (entry.last < work.first) {
            continue;
        }
        work.last = std::clamp(entry.first - 1, work.first, work.last);
        if (entry.first <= work.first && (!found || outranks(entry, *found))) {
            found = entry;
        }
    }
    return found;
}

// Counts the quarantined rows for which a backfill has run the same code as for `work`.
std::ptrdiff_t count_quarantined_rows(AttemptLedger const& ledger, LedgerEntry const& work)
{
    return std::ranges::count_if(ledger, [&](LedgerEntry const& entry) {
        return is_backfill(entry) && entry.first == work.first &&
               entry.state == LedgerEntry::quarantined;
    });
}

// Another process that still lists the work after the backoff has not survived it.
bool is_within_backoff(LedgerEntry const& work, LedgerEntry const& found,
                       AttemptQueue::Times const& now)
{
    Timestamp const listed_at = Timestamp::from_milliseconds(found.at);
    // Living processes may compute the same row of a backfill in turn. The time that this work has
    // waited must therefore not count against an isolated attempt that has only just begun.
    if (found.state == LedgerEntry::isolated && now.wall > listed_at - suspect_backoff &&
        now.wall < listed_at + suspect_backoff) {
        return true;
    }
    Timestamp const lost_at = std::max(now.last_loss, listed_at);
    return now.wall < std::min(lost_at, Timestamp::from_milliseconds(work.at)) + suspect_backoff;
}

// Returns `run` if the work may run as soon as its group has capacity, and sets the size of that
// group. The ledger is sorted by subject, and stays so.
AttemptVerdict judge(AttemptRequest& request, AttemptLedger& ledger, AttemptQueue::Times const& now)
{
    LedgerEntry& work = request.entry;
    std::optional<LedgerEntry> const found = match_entry(ledger, work, now.wall);
    LedgerEntry::State const state = found ? found->state_at(now.wall) : LedgerEntry::recorded;
    if (state >= LedgerEntry::dropped) {
        return state == LedgerEntry::dropped ? AttemptVerdict::skip : AttemptVerdict::quarantined;
    }
    if (found && is_within_backoff(work, *found, now)) {
        return AttemptVerdict::queued;
    }
    // A process has ended while it ran no other suspect, so this work is the culprit.
    if (state == LedgerEntry::isolated) {
        clear_suspicion(ledger, work, now.wall);
        auto const place =
            std::ranges::upper_bound(ledger, work.subject, {}, &LedgerEntry::subject);
        ledger.insert(place, work)->state = LedgerEntry::quarantined;
        return AttemptVerdict::quarantined;
    }
    bool const is_retry = found && found->state == LedgerEntry::quarantined;
    if (is_backfill(work) && !is_retry &&
        count_quarantined_rows(ledger, work) >= max_quarantined_rows) {
        return AttemptVerdict::quarantined;
    }
    // A ledger of store format 7 may have 0 there, with which the work would never be admitted.
    request.group_size =
        found ? std::max<std::size_t>(found->group_size, 1) : AttemptRequest::unlimited;
    // Work that the ledger does not list waits only for `max_takeover_backoff`.
    Timestamp const takeover =
        std::min(now.last_loss, Timestamp::from_milliseconds(work.at) + max_takeover_backoff);
    return !found && now.wall < takeover ? AttemptVerdict::queued : AttemptVerdict::run;
}

// Attempts that run together. The smallest `group_size` among them limits their number.
struct Group {
    std::size_t size = 0;
    std::size_t limit = AttemptRequest::unlimited;

    bool admits(AttemptRequest const& request) const
    {
        return size < std::min(limit, request.group_size);
    }
    void add(AttemptRequest const& request)
    {
        ++size;
        limit = std::min(limit, request.group_size);
    }
};

// The running attempts that hold others up.
struct Load {
    std::size_t recent = 0;
    Group all;
    // An effect may run for hours, and end its process at any time. It therefore holds other
    // effects up for as long as it runs, which its timeout bounds.
    Group effects;

    bool admits(AttemptRequest const& request) const
    {
        return recent < GrainThresholds::max_recent_attempts() && all.admits(request) &&
               (!is_effect(request) || effects.admits(request));
    }
    void add(AttemptRequest const& request, Duration age)
    {
        recent += age < recent_attempt_time ? 1 : 0;
        if (age < max_isolation_time) {
            all.add(request);
        }
        if (is_effect(request)) {
            effects.add(request);
        }
    }
};

// Returns the size of the group for the next attempt, should the process end during this one.
std::size_t next_group_size(AttemptRequest const& request, std::size_t running)
{
    std::size_t const suspects = std::min(running, request.group_size);
    std::size_t const divisor = is_effect(request) ? effect_group_divisor : 2;
    // Only one post of a range can have been running, so none of them is isolated at once. The next
    // attempts take one post each.
    std::size_t const min_size = request.entry.first < request.entry.last ? 2 : 1;
    return std::max((suspects + divisor - 1) / divisor, min_size);
}

void announce_verdict(AttemptRequest& request, AttemptVerdict verdict)
{
    if (request.verdict.exchange(verdict) != verdict && request.cell != nullptr) {
        wake(*request.cell);
    }
}

} // namespace

AttemptLedger AttemptQueue::plan(AttemptLedger ledger, Times const& now)
{
    std::erase_if(ledger, [this](LedgerEntry const& entry) { return is_own(entry); });
    if (requests_.empty()) {
        remove_stale_entries(ledger, now);
    }
    for (auto next = requests_.begin(); next != requests_.end();) {
        if (auto const request = next++; request->cell == nullptr) {
            ended_.splice(ended_.end(), requests_, request);
        }
    }
    for (AttemptRequest const& request : ended_) {
        if (request.has_begun) {
            clear_suspicion(ledger, request.entry, now.wall);
        }
    }
    plan_waiting(ledger, now);
    if (!is_stop_requested_) {
        add_own_entries(ledger);
    }
    return ledger;
}

void AttemptQueue::plan_waiting(AttemptLedger& ledger, Times const& now)
{
    std::ranges::stable_sort(ledger, {}, &LedgerEntry::subject);
    Load load;
    std::vector<AttemptRequest*> ready;
    for (AttemptRequest& request : requests_) {
        if (request.verdict == AttemptVerdict::run && !request.admits_others) {
            load.add(request, now.elapsed - request.granted_at);
        } else if (request.verdict < AttemptVerdict::run) {
            request.planned = judge(request, ledger, now);
            if (request.planned == AttemptVerdict::run) {
                request.planned = AttemptVerdict::queued;
                ready.push_back(&request);
            }
        }
    }
    // The smallest groups go first, so that one culprit is found before the search for another
    // begins. Effects come last, because one may wait for hours, and nothing overtakes it.
    std::ranges::stable_sort(ready, {}, [](AttemptRequest const* request) {
        return std::pair(is_effect(*request), request->group_size);
    });
    for (AttemptRequest* const request : ready) {
        if (!load.admits(*request)) {
            break;
        }
        load.add(*request, Duration());
        request->planned = AttemptVerdict::run;
        request->granted_at = now.elapsed;
        request->entry.at = now.wall.millis();
    }
}

// Only the latest attempt that runs alone is isolated. Any earlier one admits others, or has lasted
// for `max_isolation_time`.
void AttemptQueue::add_own_entries(AttemptLedger& ledger) const
{
    auto const running = static_cast<std::size_t>(
        std::ranges::count(requests_, AttemptVerdict::run, &AttemptRequest::planned));
    std::optional<std::size_t> isolated;
    Duration latest_grant;
    for (AttemptRequest const& request : requests_) {
        if (request.planned != AttemptVerdict::run) {
            continue;
        }
        if (request.group_size == 1 && request.granted_at >= latest_grant) {
            isolated = ledger.size();
            latest_grant = request.granted_at;
        }
        LedgerEntry& entry = ledger.emplace_back(request.entry);
        entry.process = process_;
        entry.group_size = next_group_size(request, running);
        entry.text = String();
    }
    if (isolated) {
        ledger[*isolated].state = LedgerEntry::isolated;
    }
}

void AttemptQueue::confirm()
{
    waiting_count_ = 0;
    ended_.clear();
    for (AttemptRequest& request : requests_) {
        // Work that may already be running stays in the ledger.
        JANUS_ASSERT(request.verdict != AttemptVerdict::run ||
                     request.planned == AttemptVerdict::run);
        announce_verdict(request, request.planned);
        waiting_count_ += request.planned < AttemptVerdict::run ? 1 : 0;
    }
}

void AttemptQueue::postpone()
{
    for (AttemptRequest& request : requests_) {
        if (request.verdict == AttemptVerdict::recording) {
            announce_verdict(request, AttemptVerdict::queued);
        }
    }
}

// -- The rounds that write the ledger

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
// These limit the waits for the first reading and the last write of the ledger, because an
// unreachable shard of the store must not keep a node from starting or stopping.
constexpr Duration ledger_load_time = seconds(3);
constexpr Duration ledger_flush_time = seconds(1);

void poll_until(Runtime& runtime, Duration limit, auto holds)
{
    Deadline const end = runtime.elapsed_milliseconds() + limit.millis();
    while (!holds() && runtime.elapsed_milliseconds() < end) {
        runtime.block_until([] { return false; }, runtime.elapsed_milliseconds() + 1);
    }
}

} // namespace

// The service that runs the rounds, and repeats a failed one after a backoff.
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

void Quarantine::load()
{
    refresh();
    poll_until(host_.runtime(), ledger_load_time, [this] { return is_loaded(); });
    end_loading();
}

void Quarantine::wake_when_loaded(Address grain)
{
    refresh();
    LockGuard const guard(lock_);
    if (!is_loaded()) {
        awaiting_load_.push_back(grain);
    }
}

void Quarantine::end_loading()
{
    std::vector<Address> grains;
    {
        LockGuard const guard(lock_);
        is_loaded_ = true;
        grains.swap(awaiting_load_);
    }
    for (Address const grain : grains) {
        post_call(grain, make_call([](Cell&) {}));
    }
}

void Quarantine::flush()
{
    poll_until(host_.runtime(), ledger_flush_time, [this] { return !has_attempts(); });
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

// If the row is unusable for good, the work runs without a record, because it would otherwise never
// run.
Task<StoreStatus> Quarantine::run_round()
{
    Store& store = host_.store();
    auto reading = call_store<LoadResult>([&](auto done) { store.read(ledger_key(), done); });
    LoadResult const found = co_await reading;
    if (found.status != StoreStatus::done && !found.failure.is_row_specific) {
        co_return found.status;
    }
    AttemptLedger const stored = ledger_in(found.row);
    AttemptLedger planned;
    {
        Runtime& runtime = host_.runtime();
        LockGuard const guard(lock_);
        planned = queue_.plan(stored, {milliseconds(runtime.elapsed_milliseconds()),
                                       runtime.clock().wall_time(), last_loss()});
    }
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
    end_loading();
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

// -- The attempt at an activation

namespace {

// A message does not wake a grain that is loading.
constexpr Duration caller_poll_interval = milliseconds(200);

// Says why a grain is needed. If there are several causes, the highest value counts.
enum class ActivationCause : std::uint8_t { runtime, recovered_request, caller };

ActivationCause cause_in_mailbox(GrainContext const& grain)
{
    ActivationCause cause = ActivationCause::runtime;
    for (Envelope* message = grain.cell().queue; message != nullptr; message = message->next) {
        PartKind const* const kind = kind_for_request(*message);
        std::optional<Timestamp> const due = kind ? kind->repeated_since(*message) : std::nullopt;
        if (due && is_recovered(grain, *due)) {
            cause = ActivationCause::recovered_request;
        } else if (kind == nullptr || kind->role_of(*message) == RequestRole::call) {
            return ActivationCause::caller;
        }
    }
    return cause;
}

class QuarantinePart final : public GrainPart {
public:
    static constexpr int rank = part_rank::quarantine;

    explicit QuarantinePart(GrainActivation& grain) : grain_(grain) {}

    void set_cause(ActivationCause cause) { cause_ = cause; }
    void keep(Attempt attempt) { attempts_.push_back(std::move(attempt)); }

    std::optional<PolledTask<bool>> load(StoreRow& row) override
    {
        if (Quarantine& quarantine = grain_.runtime().get<Quarantine>(); !quarantine.is_loaded()) {
            return load_after_ledger(quarantine, row);
        }
        auto const state = listed_state(grain_, WorkKind::activation, {});
        if (state == LedgerEntry::quarantined) {
            refuse();
        }
        bool const is_overdue =
            row.next_reminder.is_set() && is_recovered(grain_, row.next_reminder.timestamp());
        bool const is_isolated = state == LedgerEntry::isolated;
        if (is_isolated || cause_ == ActivationCause::recovered_request ||
            (cause_ == ActivationCause::runtime && (state || is_overdue))) {
            return await_permission(is_isolated, row);
        }
        return std::nullopt;
    }
    Step next_step(bool) override
    {
        if (attempts_.empty() || grain_.phase() != Phase::running) {
            return Step::proceed;
        }
        Expiry const& expiry = grain_.incarnation().committer().expiry();
        // Two kinds of activation run no hook of an expiry, and so must not clear it of suspicion.
        // One has only denied a request. The other delivers a post that the hook committed before
        // it ended its process, and the hook runs again after that delivery.
        if (grain_.incarnation().is_screening() ||
            (!grain_.is_in_use() && expiry.is_past_deadline())) {
            std::ranges::for_each(attempts_, &Attempt::abandon);
        }
        if (!expiry.is_due()) {
            attempts_.clear();
        }
        return Step::proceed;
    }
    std::optional<Duration> on_end(IncarnationEnd const&) override
    {
        attempts_.clear();
        cause_ = ActivationCause::caller;
        return std::nullopt;
    }

private:
    [[noreturn]] static void refuse()
    {
        throw EscapedError(Error("Quarantined", "the activation of this grain has ended several "
                                                "processes; see `janusc state quarantine ls`"));
    }

    // A host that is written in C++ opens its store, and so the ledger, only for its first grain.
    PolledTask<bool> load_after_ledger(Quarantine& quarantine, StoreRow& row)
    {
        if (grain_.route() != nullptr || grain_.host().store().is_shared()) {
            quarantine.wake_when_loaded(address_of(grain_.cell()));
            Countdown const limit(grain_.cell(), ledger_load_time);
            co_await until([&] { return quarantine.is_loaded(); }, limit);
        }
        quarantine.end_loading();
        if (std::optional<PolledTask<bool>> task = load(row)) {
            PolledTask<bool> loading = *std::move(task);
            co_return co_await loading;
        }
        co_return true;
    }

    // A caller does not wait in the queue, because it may be the suspect that holds the queue up.
    // An isolated activation never runs without a record, because callers could then end any number
    // of processes with it.
    PolledTask<bool> await_permission(bool is_isolated, StoreRow& row)
    {
        if (row.bytes.size() > grain_.host().store_gates().small_row_bytes() &&
            !grain_.is_provisional()) {
            omit_state(row, row.bytes.size());
        }
        // Large rows are loaded a few at a time, so their attempts are recorded at that pace too.
        if (row.omitted_bytes != 0) {
            co_await until([&] { return grain_.try_hold_store_permit(); });
        } else {
            grain_.release_store_permit();
        }
        Attempt attempt(grain_, {WorkKind::activation, {}, "the activation or expiry of"});
        co_await until([&] { return attempt.verdict() != AttemptVerdict::recording; });
        while (attempt.is_waiting()) {
            grain_.release_store_permit();
            absorb(grain_.cell());
            if (cause_in_mailbox(grain_) == ActivationCause::caller) {
                if (is_isolated) {
                    refuse();
                }
                co_return true;
            }
            if (grain_.host().is_stopping()) {
                throw PropagatedExit{ExitReason{ExitReason::shutdown{}}};
            }
            Countdown const pause(grain_.cell(), caller_poll_interval);
            co_await until([&] { return !attempt.is_waiting(); }, pause);
        }
        if (attempt.verdict() == AttemptVerdict::quarantined) {
            refuse();
        }
        attempt.begin();
        keep(std::move(attempt));
        co_return true;
    }

    GrainActivation& grain_;
    std::vector<Attempt> attempts_;
    ActivationCause cause_ = ActivationCause::caller;
};

class QuarantineKind final : public PartKind {
public:
    QuarantinePart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<QuarantinePart>(grain);
    }
    std::size_t queued_work(Runtime& runtime) const override
    {
        Quarantine* const quarantine = runtime.find<Quarantine>();
        return quarantine != nullptr ? quarantine->waiting_count() : 0;
    }
    void before_activation(GrainActivation& grain) const override
    {
        Quarantine const* const quarantine = grain.runtime().find<Quarantine>();
        if (quarantine == nullptr || grain.type().persist == Persist::never) {
            return;
        }
        ActivationCause const cause = cause_in_mailbox(grain);
        if (cause != ActivationCause::caller || !quarantine->is_loaded() ||
            listed_state(grain, WorkKind::activation, {})) {
            ensure(grain).set_cause(cause);
        }
    }
};

} // namespace

PartKind const& quarantine_kind()
{
    static constexpr QuarantineKind kind{};
    return kind;
}

void end_with_turn(GrainContext const& grain, Attempt& attempt)
{
    if (!attempt.is_empty()) {
        GrainActivation& activation = activation_of(grain.cell());
        activation.parts.ensure<QuarantinePart>(activation).keep(std::move(attempt));
    }
}

} // namespace janus::detail
