#include "quarantine/attempt_queue.hpp"

#include <algorithm>
#include <array>
#include <iterator>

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
// Thousands of effects would take days one at a time, so suspects that have waited this long run in
// groups. Each process that ends beside a suspect moves it to the next size, and then to isolation.
constexpr Duration max_wait_for_isolation = minutes(1);
constexpr std::array<std::size_t, 2> effect_group_sizes{256, 16};
// If this many rows have ended processes, the code is at fault, and would do so for further rows.
constexpr std::ptrdiff_t max_quarantined_rows = 2;

bool is_backfill(LedgerEntry const& entry)
{
    return static_cast<WorkKind>(entry.kind) == WorkKind::backfill;
}

bool is_effect(AttemptRequest const& request)
{
    return static_cast<WorkKind>(request.entry.kind) == WorkKind::effect;
}

// Removes the suspicion from the first work of `done`, and from the earlier posts of its sequence.
void clear_suspicion(AttemptLedger& ledger, LedgerEntry const& done)
{
    for (LedgerEntry& entry : ledger) {
        if (entry.subject == done.subject && entry.state != LedgerEntry::quarantined) {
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
std::optional<LedgerEntry> match_entry(AttemptLedger const& ledger, LedgerEntry& work)
{
    std::optional<LedgerEntry> found;
    for (LedgerEntry const& entry : ledger) {
        if (entry.subject != work.subject || entry.last < work.first) {
            continue;
        }
        work.last = std::clamp(entry.first - 1, work.first, work.last);
        if (entry.first <= work.first && (!found || entry.state >= found->state)) {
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

// Returns whether two processes may have ended while they ran the work, one of them in isolation.
// A quarantined row counts as one of them, so that the rows of one page end only three processes.
bool has_ended_processes(AttemptLedger const& ledger, LedgerEntry const& work,
                         std::ptrdiff_t quarantined_rows)
{
    std::ptrdiff_t ended = quarantined_rows;
    bool was_isolated = false;
    for (LedgerEntry const& entry : ledger) {
        if (entry.subject == work.subject && entry.first <= work.first &&
            work.first <= entry.last && may_have_been_running(entry, work.first)) {
            ++ended;
            was_isolated |= entry.state == LedgerEntry::isolated;
        }
    }
    return was_isolated && ended >= 2;
}

// Returns the entries that count for a backfill. Living processes may compute the same row all the
// time, so an attempt that has begun later than this one counts only if it is isolated.
AttemptLedger entries_of_backfill(AttemptRequest& request, AttemptLedger const& ledger,
                                  Duration elapsed)
{
    AttemptLedger entries;
    std::ranges::copy_if(ledger, std::back_inserter(entries), [&](LedgerEntry const& entry) {
        return entry.subject == request.entry.subject;
    });
    auto const is_new = [&](LedgerEntry const& entry) {
        return std::ranges::count(request.seen, entry) == 0;
    };
    if (!request.seen_at || std::ranges::any_of(entries, [&](LedgerEntry const& entry) {
            return entry.state != LedgerEntry::recorded && is_new(entry);
        })) {
        request.seen = entries;
        request.seen_at = elapsed;
    }
    std::erase_if(entries, is_new);
    return entries;
}

bool is_within_backoff(AttemptRequest const& request, LedgerEntry const& found,
                       AttemptQueue::Times const& now)
{
    if (request.seen_at) {
        return now.elapsed < *request.seen_at + suspect_backoff;
    }
    Timestamp const lost_at = std::max(now.last_loss, Timestamp::from_milliseconds(found.at));
    return now.wall <
           std::min(lost_at, Timestamp::from_milliseconds(request.entry.at)) + suspect_backoff;
}

// Returns how many recovered effects may be running once this suspect has started.
std::size_t group_size_of(AttemptRequest const& suspect, AttemptLedger const& ledger,
                          Timestamp wall)
{
    if (!is_effect(suspect) ||
        wall - Timestamp::from_milliseconds(suspect.entry.at) < max_wait_for_isolation) {
        return 1;
    }
    auto const losses = static_cast<std::size_t>(
        std::ranges::count(ledger, suspect.entry.subject, &LedgerEntry::subject));
    return losses <= effect_group_sizes.size() ? effect_group_sizes.at(losses - 1) : 1;
}

void announce_verdict(AttemptRequest& request, AttemptVerdict verdict)
{
    if (request.verdict.exchange(verdict) != verdict && request.cell != nullptr) {
        wake(*request.cell);
    }
}

} // namespace

void AttemptRequest::show_running(std::int64_t number) const
{
    if (scoreboard != nullptr) {
        scoreboard->set_running(entry.slot, entry.subject, number);
    }
}

void AttemptRequest::show_idle() const
{
    if (scoreboard != nullptr) {
        scoreboard->set_idle(entry.slot);
    }
}

AttemptLedger AttemptQueue::plan(AttemptLedger ledger, Times const& now)
{
    std::erase_if(ledger, [this](LedgerEntry const& entry) { return is_own(entry); });
    if (requests_.empty()) {
        remove_stale_entries(ledger, now);
    }
    remove_ended(ledger);
    Load load = load_at(now.elapsed);
    // Effects come last, because a queue of suspects among them takes far longer than other work.
    for (bool const judges_effects : {false, true}) {
        for (AttemptRequest& request : requests_) {
            if (request.verdict < AttemptVerdict::run && is_effect(request) == judges_effects) {
                auto const kind = static_cast<WorkKind>(request.entry.kind);
                bool const must_wait = load.is_blocked ||
                                       (now.waits_for_main && !is_background_work(kind)) ||
                                       (judges_effects && load.are_effects_blocked) ||
                                       load.recent >= GrainThresholds::max_recent_attempts();
                request.planned =
                    must_wait ? AttemptVerdict::queued : judge(request, ledger, load, now);
            }
        }
    }
    add_own_entries(ledger);
    return ledger;
}

void AttemptQueue::remove_ended(AttemptLedger& ledger)
{
    for (auto next = requests_.begin(); next != requests_.end();) {
        if (auto const request = next++; request->cell == nullptr) {
            ended_.splice(ended_.end(), requests_, request);
        }
    }
    for (AttemptRequest const& request : ended_) {
        if (request.has_begun) {
            clear_suspicion(ledger, request.entry);
        }
    }
}

AttemptQueue::Load AttemptQueue::load_at(Duration elapsed) const
{
    Load load;
    for (AttemptRequest const& request : requests_) {
        if (request.verdict != AttemptVerdict::run || request.admits_others) {
            continue;
        }
        if (is_effect(request)) {
            ++load.running_effects;
            load.are_effects_blocked |= request.is_suspect;
        }
        if (Duration const age = elapsed - request.granted_at; age < max_isolation_time) {
            ++load.running;
            load.recent += age < recent_attempt_time ? 1 : 0;
            load.is_blocked |= request.is_suspect;
        }
    }
    return load;
}

// Another process that still lists the work after the backoff has not survived it.
AttemptVerdict AttemptQueue::judge(AttemptRequest& request, AttemptLedger& ledger, Load& load,
                                   Times const& now)
{
    // Nothing starts beside a suspect, so that the end of the process blames no innocent work.
    JANUS_ASSERT(!load.is_blocked);
    LedgerEntry& work = request.entry;
    std::ptrdiff_t const quarantined_rows =
        is_backfill(work) ? count_quarantined_rows(ledger, work) : 0;
    if (quarantined_rows >= max_quarantined_rows) {
        return AttemptVerdict::quarantined;
    }
    AttemptLedger const of_backfill =
        is_backfill(work) ? entries_of_backfill(request, ledger, now.elapsed) : AttemptLedger();
    AttemptLedger const& evidence = is_backfill(work) ? of_backfill : ledger;
    if (std::optional<LedgerEntry> const found = match_entry(evidence, work)) {
        if (found->state >= LedgerEntry::dropped) {
            return found->state == LedgerEntry::dropped ? AttemptVerdict::skip
                                                        : AttemptVerdict::quarantined;
        }
        if (is_within_backoff(request, *found, now)) {
            return AttemptVerdict::queued;
        }
        if (found->state == LedgerEntry::isolated &&
            has_ended_processes(evidence, work, quarantined_rows)) {
            clear_suspicion(ledger, work);
            ledger.emplace_back(work).state = LedgerEntry::quarantined;
            return AttemptVerdict::quarantined;
        }
        std::size_t const group_size = group_size_of(request, ledger, now.wall);
        load.is_blocked = group_size == 1;
        if ((group_size == 1 && load.running != 0) ||
            (is_effect(request) && load.running_effects >= group_size)) {
            load.are_effects_blocked |= load.running_effects >= effect_group_sizes.front();
            return AttemptVerdict::queued;
        }
        request.is_suspect = group_size == 1;
    } else if (now.wall < std::min(now.last_loss,
                                   Timestamp::from_milliseconds(work.at) + max_takeover_backoff)) {
        return AttemptVerdict::queued;
    }
    if (request.scoreboard == nullptr) {
        request.scoreboard = &scoreboard_;
        work.slot = scoreboard_.acquire_slot();
    }
    ++load.running;
    ++load.recent;
    load.running_effects += is_effect(request) ? 1 : 0;
    request.granted_at = now.elapsed;
    return AttemptVerdict::run;
}

// Several suspects run only if all but the latest admit others or have lasted for
// `max_isolation_time`.
void AttemptQueue::add_own_entries(AttemptLedger& ledger) const
{
    std::optional<std::size_t> latest_suspect;
    Duration latest_grant;
    for (AttemptRequest const& request : requests_) {
        if (request.planned != AttemptVerdict::run) {
            continue;
        }
        if (request.is_suspect && request.granted_at >= latest_grant) {
            latest_suspect = ledger.size();
            latest_grant = request.granted_at;
        }
        LedgerEntry& entry = ledger.emplace_back(request.entry);
        entry.process = process_;
        entry.text = String();
    }
    if (latest_suspect) {
        ledger[*latest_suspect].state = LedgerEntry::isolated;
    }
}

void AttemptQueue::confirm()
{
    waiting_count_ = 0;
    for (AttemptRequest const& request : std::exchange(ended_, {})) {
        if (request.scoreboard != nullptr) {
            scoreboard_.release_slot(request.entry.slot);
        }
    }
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
