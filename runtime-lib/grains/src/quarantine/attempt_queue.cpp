#include "quarantine/attempt_queue.hpp"

#include <algorithm>

#include "message/runtime.hpp"
#include "store/grain_thresholds.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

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

// Removes the suspicion from the first work of `done`, and from the earlier posts of its sequence.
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

// Returns the entry that counts for the first of `work`. Shortens `work` to what that applies to.
// The ledger must be sorted by subject.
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

// Returns `run` if the work may run as soon as its group has room, and sets the size of that group.
// The ledger is sorted by subject, and stays so.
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
    request.group_size = found ? found->group_size : AttemptRequest::unlimited;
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
    remove_ended(ledger, now.wall);
    plan_waiting(ledger, now);
    if (!is_stop_requested_) {
        add_own_entries(ledger);
    }
    return ledger;
}

void AttemptQueue::remove_ended(AttemptLedger& ledger, Timestamp now)
{
    for (auto next = requests_.begin(); next != requests_.end();) {
        if (auto const request = next++; request->cell == nullptr) {
            ended_.splice(ended_.end(), requests_, request);
        }
    }
    for (AttemptRequest const& request : ended_) {
        if (request.has_begun) {
            clear_suspicion(ledger, request.entry, now);
        }
    }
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

} // namespace janus::detail
