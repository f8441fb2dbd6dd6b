#include "admin/actor_survey.hpp"

#include <algorithm>
#include <functional>

#include "message/mailbox/inbox_level.hpp"

namespace janus::detail {

namespace {

// A page refreshes once a second, so this survives a few refreshes that come late.
constexpr Duration sampling_time = seconds(5);
// Measuring this many mailboxes takes less than a millisecond, even if none is in the cache.
constexpr std::size_t cells_per_update = 4'096;
constexpr std::size_t max_listed_actors = 15;

// Sorts the largest items from `first` on to the front, and returns the end of those.
template <class Iterator, class Measure>
Iterator sort_largest(Iterator first, Iterator last, std::size_t count, Measure measure)
{
    Iterator const end = first + std::min(last - first, static_cast<std::ptrdiff_t>(count));
    std::ranges::partial_sort(first, end, last, std::greater(), measure);
    return end;
}

} // namespace

ActorSurvey::ActorSurvey(Runtime& runtime) : runtime_(runtime)
{
    runtime.dashboard_samples.store(&samples_, std::memory_order_release);
}

// An actor that is stuck takes no turns, so its mailbox is found only by the walk over all cells,
// of which each update does a part.
void ActorSurvey::update()
{
    Duration const now = nanoseconds(runtime_.elapsed_nanoseconds());
    bool const was_sampling = samples_.is_wanted_at(now);
    samples_.want_until(now + sampling_time);
    std::vector<TurnSample> taken = samples_.take();
    if (was_sampling) {
        history_.add(taken, now - updated_at_);
    } else {
        history_ = {};
    }
    updated_at_ = now;

    std::vector<Cell*> cells = runtime_.next_cells(next_cell_, cells_per_update);
    for (std::size_t i = 0; i < std::min(taken.size(), cells_per_update); ++i) {
        cells.push_back(taken[i].actor.cell);
    }
    for (LongMailbox const& known : mailboxes_) {
        cells.push_back(known.address.cell);
    }
    measure_mailboxes(std::move(cells));
}

void ActorSurvey::measure_mailboxes(std::vector<Cell*> cells)
{
    std::ranges::sort(cells);
    cells.erase(std::unique(cells.begin(), cells.end()), cells.end());
    mailboxes_.clear();
    for (Cell* const cell : cells) {
        ActorKind const* const kind = cell->kind.load(std::memory_order_relaxed);
        if (kind == nullptr || cell->phase.load(std::memory_order_relaxed) == Phase::dead) {
            continue;
        }
        // A single message may be the one that the actor is handling.
        if (Level const level = level_seen_from_outside(*cell); messages_of(level) > 1) {
            mailboxes_.push_back({address_of(*cell), kind, level});
        }
    }
    auto const length = [](LongMailbox const& mailbox) { return messages_of(mailbox.level); };
    mailboxes_.erase(sort_largest(mailboxes_.begin(), mailboxes_.end(), max_listed_actors, length),
                     mailboxes_.end());
}

std::vector<ActorSurvey::BusyGrain> ActorSurvey::busiest_grains() const
{
    double const per_second = history_.per_second();
    std::vector<BusyGrain> busy;
    for (auto const& [generation, grain] : history_.grains()) {
        if (grain.host == 0 && grain.taken.sum > 0) {
            busy.push_back(
                {generation, grain.taken.sum * per_second, grain.cpu_seconds * per_second});
        }
    }
    auto const rest =
        sort_largest(busy.begin(), busy.end(), max_listed_actors, &BusyGrain::messages_per_second);
    busy.erase(sort_largest(rest, busy.end(), max_listed_actors / 3, &BusyGrain::cores),
               busy.end());
    return busy;
}

} // namespace janus::detail
