#include <catch2.hpp>

#include <algorithm>

#include <janus/detail/message/cell.hpp>

#include "quarantine/attempt_queue.hpp"
#include "seams/real_world.hpp"

using namespace janus;

namespace {

// Runs one process for each element, which recovers posts 1 to 9 and ends while the post with that
// number runs, or none for 0. Returns whether the next process quarantines post 1.
bool is_quarantined_after(std::vector<std::int64_t> running)
{
    detail::RealRandom random;
    detail::Cell grain{};
    detail::AttemptLedger ledger;
    std::vector<std::uint64_t> processes;
    running.push_back(0);
    for (std::int64_t const number : running) {
        detail::AttemptQueue queue(random);
        auto const& request = queue.add(grain, {.subject = 7, .first = 1, .last = 9});
        ledger = queue.plan(ledger, {seconds(60), Timestamp() + seconds(60), Timestamp()});
        processes.push_back(ledger.back().process);
        if (number != 0) {
            request.show_running(number);
        }
    }
    std::ranges::for_each(processes, detail::remove_scoreboard);
    return ledger.back().state == detail::LedgerEntry::quarantined;
}

// Returns how many of 1,000 effects start together. The ledger lists each of them `losses` times.
std::ptrdiff_t started_effects(std::uint64_t losses, Duration wait)
{
    detail::RealRandom random;
    detail::Cell grain{};
    detail::AttemptLedger ledger;
    detail::AttemptQueue queue(random);
    for (std::uint64_t subject = 1; subject <= 1'000; ++subject) {
        detail::LedgerEntry entry{.subject = subject,
                                  .kind = static_cast<std::uint8_t>(detail::WorkKind::effect)};
        queue.add(grain, entry);
        for (entry.process = 1; entry.process <= losses; ++entry.process) {
            ledger.push_back(entry);
        }
    }
    ledger = queue.plan(ledger, {wait, Timestamp() + wait, Timestamp()});
    detail::remove_scoreboard(ledger.back().process);
    return std::ranges::count_if(ledger, [&](auto const& entry) { return queue.is_own(entry); });
}

using State = detail::LedgerEntry::State;

detail::LedgerEntry backfill_of(std::uint64_t row, std::uint64_t process = 0,
                                State state = State::recorded, std::int64_t code = 5)
{
    return {row, code, code, static_cast<std::uint8_t>(detail::WorkKind::backfill), state, process};
}

// Returns the plan for the backfill of row 1, after it has seen the ledgers two seconds apart.
std::pair<detail::AttemptVerdict, bool> plan_backfill(std::vector<detail::AttemptLedger> ledgers)
{
    detail::RealRandom random;
    detail::Cell grain{};
    detail::AttemptQueue queue(random);
    auto const& request = queue.add(grain, backfill_of(1));
    Duration now = seconds(60);
    for (detail::AttemptLedger const& ledger : ledgers) {
        now = now + seconds(2);
        for (auto const& entry : queue.plan(ledger, {now, Timestamp() + now, Timestamp()})) {
            detail::remove_scoreboard(entry.process);
        }
    }
    return {request.planned, request.is_suspect};
}

} // namespace

TEST_CASE("a backfill suspects only the entries that last", "[grain]")
{
    using enum detail::AttemptVerdict;
    auto const first = backfill_of(1, 2);
    auto const isolated = backfill_of(1, 4, State::isolated);
    CHECK(plan_backfill({{first}}) == std::pair(queued, false));
    CHECK(plan_backfill({{first}, {backfill_of(1, 6)}}) == std::pair(run, false));
    CHECK(plan_backfill({{first}, {first}}) == std::pair(run, true));
    CHECK(plan_backfill({{first}, {first, isolated}}) == std::pair(queued, false));
    CHECK(plan_backfill({{first, isolated}, {first, isolated}}).first == quarantined);
}

TEST_CASE("code that has ended processes for two rows computes no further row", "[grain]")
{
    using enum detail::AttemptVerdict;
    auto const second = backfill_of(2, 0, State::quarantined);
    CHECK(plan_backfill({{second}}).first == run);
    CHECK(plan_backfill({{second, backfill_of(3, 0, State::quarantined, 6)}}).first == run);
    CHECK(plan_backfill({{second, backfill_of(3, 0, State::quarantined)}}).first == quarantined);
}

TEST_CASE("code that fails for every row ends three processes, or four in separate pages",
          "[grain]")
{
    bool const is_one_page = GENERATE(true, false);
    detail::RealRandom random;
    detail::Cell grain{};
    detail::AttemptLedger ledger;
    std::vector<std::uint64_t> ended;
    for (bool has_ended = true; has_ended && ended.size() < 9;) {
        detail::AttemptQueue queue(random);
        std::vector<detail::AttemptRequest const*> rows;
        for (std::uint64_t row = 1; row <= (is_one_page ? 5U : 1U); ++row) {
            rows.push_back(&queue.add(grain, backfill_of(row)));
        }
        has_ended = false;
        for (Duration now = seconds(60); !has_ended && now < seconds(90); now = now + seconds(2)) {
            ledger = queue.plan(ledger, {now, Timestamp() + now, Timestamp()});
            auto const first = std::ranges::find(rows, detail::AttemptVerdict::run,
                                                 &detail::AttemptRequest::planned);
            if (first != rows.end()) {
                (*first)->show_running((*first)->entry.first);
                ended.push_back(ledger.back().process);
                has_ended = true;
            } else if (rows.size() < 5 &&
                       rows.back()->planned == detail::AttemptVerdict::quarantined) {
                rows.push_back(&queue.add(grain, backfill_of(rows.size() + 1)));
            }
        }
    }
    std::ranges::for_each(ended, detail::remove_scoreboard);
    CHECK(ended.size() == (is_one_page ? 3U : 4U));
}

TEST_CASE("suspects among the effects run in groups that shrink with each loss", "[grain]")
{
    CHECK(started_effects(1, seconds(59)) == 1);
    CHECK(started_effects(1, seconds(60)) == 256);
    CHECK(started_effects(2, seconds(60)) == 16);
    CHECK(started_effects(3, seconds(60)) == 1);
}

TEST_CASE("only work that ran at the end of two processes is quarantined", "[grain]")
{
    CHECK(is_quarantined_after({1, 1}));
    CHECK(is_quarantined_after({5, 1, 0, 1}));
    CHECK_FALSE(is_quarantined_after({1}));
    CHECK_FALSE(is_quarantined_after({1, 0, 0}));
    CHECK_FALSE(is_quarantined_after({0, 1}));
    CHECK_FALSE(is_quarantined_after({5, 1}));
}
