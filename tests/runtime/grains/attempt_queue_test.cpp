#include <catch2.hpp>

#include <algorithm>
#include <set>

#include <janus/detail/message/cell.hpp>

#include "quarantine/quarantine.hpp"

using namespace janus;

namespace {

using detail::AttemptVerdict;
using detail::LedgerEntry;
using detail::WorkKind;

// Runs one process after another on the same ledger. A round takes two seconds, which is the
// backoff for a suspect. Healthy work takes one round, and a culprit ends its process at once.
struct Recovery {
    static constexpr int enough_rounds = 500;

    Recovery(WorkKind work_kind, std::uint64_t count, std::set<std::uint64_t> fatal = {})
        : kind(work_kind), culprits(std::move(fatal))
    {
        for (std::uint64_t subject = 1; subject <= count; ++subject) {
            pending.insert(subject);
        }
    }

    // Returns false if a culprit has ended the process. It is killed after `max_groups` have begun.
    bool run_process(int max_groups = enough_rounds, bool is_told_to_stop = false)
    {
        detail::AttemptQueue queue(++processes);
        std::vector<detail::AttemptRequest*> requests;
        for (std::uint64_t const subject : pending) {
            requests.push_back(&queue.add(grain, {.subject = subject,
                                                  .last = last_post,
                                                  .kind = static_cast<std::uint8_t>(kind),
                                                  .at = now.millis()}));
        }
        Timestamp const start = now;
        groups.clear();
        quarantined.clear();
        for (int round = 0; round < enough_rounds && !queue.is_empty(); ++round) {
            now = now + seconds(2);
            ledger = queue.plan(ledger, {now - start, now, start});
            std::vector<detail::AttemptRequest*> const running = accept_verdicts(requests);
            queue.confirm();
            if (std::ranges::any_of(running, [&](auto const* one) {
                    return culprits.contains(one->entry.subject);
                })) {
                return false;
            }
            if (!running.empty()) {
                groups.push_back(running.size());
            }
            if (std::ssize(groups) == max_groups) {
                if (is_told_to_stop) {
                    queue.note_stop_request();
                    ledger = queue.plan(ledger, {now - start, now, start});
                }
                break;
            }
            for (detail::AttemptRequest* const request : running) {
                pending.erase(request->entry.subject);
                request->has_begun = true;
                request->cell = nullptr;
            }
        }
        return true;
    }

    // Returns how many processes the culprits end. The first attempt of most work is not among
    // them, because it is not recovered work.
    int count_ended_processes()
    {
        int ended = 0;
        while (!run_process() && ended < 100) {
            ++ended;
        }
        return ended;
    }

    // Returns the attempts that may run. Setting the verdicts here keeps `confirm` from waking.
    std::vector<detail::AttemptRequest*> accept_verdicts(
        std::vector<detail::AttemptRequest*>& waiting)
    {
        std::vector<detail::AttemptRequest*> running;
        for (detail::AttemptRequest* const request : std::exchange(waiting, {})) {
            request->verdict = request->planned;
            if (request->planned == AttemptVerdict::quarantined) {
                quarantined.insert(request->entry.subject);
                request->cell = nullptr;
            } else {
                (request->planned == AttemptVerdict::run ? running : waiting).push_back(request);
            }
        }
        return running;
    }

    WorkKind kind;
    std::set<std::uint64_t> culprits;
    std::int64_t last_post = 0;
    std::set<std::uint64_t> pending;
    std::set<std::uint64_t> quarantined; // in the last process
    std::vector<std::size_t> groups;     // the sizes of those that the last process has begun
    detail::AttemptLedger ledger;
    Timestamp now = Timestamp() + days(1);
    std::uint64_t processes = 0;
    detail::Cell grain{};
};

} // namespace

TEST_CASE("halving the suspects finds a culprit, and all other work finishes", "[grain]")
{
    auto const [kind, count, ended] = GENERATE(table<WorkKind, std::uint64_t, int>({
        {WorkKind::reminder, 1, 2},
        {WorkKind::reminder, 2, 2},
        {WorkKind::reminder, 3, 3},
        {WorkKind::reminder, 200, 9},
        {WorkKind::backfill, 128, 8},
        {WorkKind::effect, 200, 5},
    }));
    for (std::uint64_t const culprit : {std::uint64_t{1}, count / 2 + 1, count}) {
        Recovery recovery(kind, count, {culprit});
        CHECK(recovery.count_ended_processes() <= ended);
        CHECK(recovery.quarantined == std::set{culprit});
        CHECK(recovery.pending == std::set{culprit});
        CHECK(recovery.ledger.size() == 1);
    }
}

TEST_CASE("healthy work runs in large groups after kills", "[grain]")
{
    Recovery recovery(WorkKind::reminder, 200);
    for (std::size_t const size : {200U, 100U, 50U, 25U}) {
        recovery.run_process(1);
        CHECK(recovery.groups == std::vector{size});
    }
    recovery.run_process();
    CHECK(recovery.groups.size() <= 6);
    CHECK(recovery.pending.empty());
    CHECK(recovery.ledger.empty());
}

TEST_CASE("a post is isolated only after it has run without the rest of its range", "[grain]")
{
    Recovery recovery(WorkKind::post, 1, {1});
    recovery.last_post = GENERATE(0, 31);
    CHECK(recovery.count_ended_processes() == (recovery.last_post == 0 ? 2 : 3));
    recovery.now = recovery.now + days(1);
    CHECK(recovery.count_ended_processes() == 0); // it has been returned
}

TEST_CASE("a kill that follows a request to stop is no evidence", "[grain]")
{
    bool const is_told_to_stop = GENERATE(true, false);
    Recovery recovery(WorkKind::effect, 1);
    for (int kills = 0; kills < 5; ++kills) {
        recovery.run_process(1, is_told_to_stop);
    }
    recovery.run_process();
    CHECK(recovery.pending.empty() == is_told_to_stop);
}

TEST_CASE("quarantined work is tried once in each hour", "[grain]")
{
    Recovery recovery(WorkKind::reminder, 1, {1});
    CHECK(recovery.count_ended_processes() == 2);
    recovery.now = recovery.now + minutes(59);
    CHECK(recovery.count_ended_processes() == 0);
    recovery.now = recovery.now + minutes(1);
    CHECK(recovery.count_ended_processes() == 1);
    REQUIRE(recovery.ledger.size() == 1);
    CHECK(recovery.ledger[0].state_at(recovery.now) == LedgerEntry::quarantined);

    recovery.culprits.clear();
    recovery.now = recovery.now + minutes(60);
    recovery.run_process();
    CHECK(recovery.pending.empty());
    CHECK(recovery.ledger.empty());
}

TEST_CASE("code that has ended processes for two rows computes no further row", "[grain]")
{
    Recovery recovery(WorkKind::backfill, 128);
    recovery.culprits = recovery.pending;
    CHECK(recovery.count_ended_processes() == 9);
    CHECK(recovery.quarantined.size() == 128);
    recovery.now = recovery.now + minutes(60);
    CHECK(recovery.count_ended_processes() == 2);

    for (LedgerEntry& entry : recovery.ledger) {
        entry.first = entry.last = 7; // these are the numbers of another version
    }
    recovery.culprits.clear();
    recovery.run_process();
    CHECK(recovery.pending.empty());
}

TEST_CASE("an isolated attempt of a living process does not convict a backfill", "[grain]")
{
    detail::Cell grain{};
    detail::AttemptQueue queue(1);
    LedgerEntry entry{.subject = 7, .kind = static_cast<std::uint8_t>(WorkKind::backfill)};
    auto const& request = queue.add(grain, entry);
    entry.state = LedgerEntry::isolated;
    entry.process = 2;
    entry.at = seconds(60).millis();
    queue.plan({entry}, {seconds(61), Timestamp() + seconds(61), Timestamp()});
    CHECK(request.planned == AttemptVerdict::queued);
    queue.plan({entry}, {seconds(62), Timestamp() + seconds(62), Timestamp()});
    CHECK(request.planned == AttemptVerdict::quarantined);
}

TEST_CASE("suspects from a ledger of store format 7 run", "[grain]")
{
    Recovery recovery(WorkKind::reminder, 3);
    recovery.run_process(1);
    REQUIRE(recovery.ledger.size() == 3);
    for (LedgerEntry& entry : recovery.ledger) {
        entry.group_size = 0; // that format has another number in this field
    }
    recovery.run_process();
    CHECK(recovery.pending.empty());
}
