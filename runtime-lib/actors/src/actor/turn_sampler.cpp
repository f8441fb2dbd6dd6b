// Chooses which turns a worker times for the metrics and which it samples for rebalancing and the
// dashboard, so that neither costs more than a small share of a core.

#include "actor/turn_sampler.hpp"

#include <algorithm>
#include <utility>

#include <janus/detail/message/actor_kind.hpp>

#include "message/runtime.hpp"
#include "seams/real_world.hpp"

namespace janus::detail {

TurnTimer::Timing::Timing(TurnTimer& timer, Cell const& cell, std::uint32_t weight) noexcept
    : weight_(weight)
{
    if (timer.runtime_.metrics.actor_turn_duration.is_enabled()) {
        timer_ = &timer;
        type_ = actor_type_label(cell.actor_kind());
    }
    timer.begin(weight); // the search for stuck handlers needs the gap even without metrics
}

TurnTimer::Timing::~Timing()
{
    if (timer_ != nullptr) {
        Runtime& runtime = timer_->runtime_;
        runtime.metrics.actor_turn_duration.observe_sample(
            nanoseconds(runtime.elapsed_nanoseconds()) - timer_->begun_at_, weight_, type_);
    }
}

// The gap varies at random, because turns often repeat in a fixed cycle. It at most doubles, so
// that a short burst does not hide the turns that follow it.
void TurnTimer::begin(std::uint32_t weight) noexcept
{
    // A timing costs a few tenths of a microsecond, so this interval keeps the cost below 0.1 %
    // of a core.
    constexpr std::int64_t interval_ns = 1'000'000;
    Duration const now = nanoseconds(runtime_.elapsed_nanoseconds());
    std::int64_t const passed_ns = (now - std::exchange(begun_at_, now)).nanoseconds();
    auto const limit = static_cast<std::uint32_t>(std::clamp<std::int64_t>(
        interval_ns * weight / (passed_ns + 1), 1, std::min(2 * weight, max_gap)));
    random_ = random_ * 6'364'136'223'846'793'005 + 1; // Knuth's linear congruential generator
    gap_ = limit - static_cast<std::uint32_t>(random_ >> 33) % (limit / 2 + 1);
}

std::string_view actor_type_label(ActorKind const& kind) noexcept
{
    return kind.name.empty() ? "other" : kind.name;
}

// -- samples

namespace {

// A sample costs about 1.5 µs and each of its receivers about 30 ns, so these two intervals keep
// the cost of sampling below 1 % of a core.
constexpr Duration sample_interval = microseconds(500);
constexpr Duration interval_per_receiver = microseconds(5);
// When turns suddenly become slow, the next sample is taken after this time instead of the gap. The
// sampler looks at the clock once in `max_step` turns.
constexpr Duration max_sample_interval = milliseconds(20);
constexpr std::uint32_t max_step = 256;
// The dashboard lists only the few busiest grains, so it needs fewer samples than rebalancing. All
// three intervals are this many times as long while only the dashboard takes samples.
constexpr std::int64_t dashboard_slowdown = 8;
// On a quiet node the usual intervals would cover nearly every turn.
constexpr std::int64_t quiet_slowdown = 64;
// A shorter turn cannot have been preempted, so its CPU time equals its duration.
constexpr Duration min_preempted_time = microseconds(20);
// One long turn among many short ones must not count as seconds of load.
constexpr Duration max_weighted_time = milliseconds(250);

// Returns null unless a dashboard is open.
TurnSamples* samples_for_dashboard(Runtime& runtime) noexcept
{
    TurnSamples* const samples = runtime.dashboard_samples.load(std::memory_order_acquire);
    return samples != nullptr && samples->is_wanted_at(milliseconds(runtime.coarse_milliseconds()))
               ? samples
               : nullptr;
}

} // namespace

TurnSample run_sampled_turn(Cell& cell, TurnLimits limits) noexcept
{
    TurnSample sample;
    sample.actor = address_of(cell);
    sampled_turn = &sample;
    run_turn(cell, limits);
    sampled_turn = nullptr;
    return sample;
}

TurnSampler::TurnSampler(Runtime& runtime, bool sees_every_turn)
    : runtime_(runtime), max_step_(sees_every_turn ? 1 : max_step)
{}

std::uint32_t TurnSampler::run_turn(Cell& cell) noexcept
{
    TurnLimits const limits{.watches_handler = true};
    TurnTimer::Timing const timing(timer_, cell, step_);
    TurnSamples* const for_rebalancing = runtime_.turn_samples.load(std::memory_order_acquire);
    TurnSamples* const for_dashboard = samples_for_dashboard(runtime_);
    if (for_rebalancing == nullptr && for_dashboard == nullptr) {
        detail::run_turn(cell, limits);
        turns_ = 0;
        is_sampling_ = false;
        return step_ = std::min(max_step_, timer_.gap());
    }
    bool const is_detailed = for_rebalancing != nullptr && for_rebalancing->wants_details();
    std::int64_t const slowdown = is_detailed                ? 1
                                  : for_dashboard != nullptr ? dashboard_slowdown
                                                             : quiet_slowdown;
    // The first sample does not stand for the turns that ran before sampling was switched on.
    turns_ += std::exchange(is_sampling_, true) ? step_ : 1;
    if (turns_ < gap_ && milliseconds(runtime_.coarse_milliseconds()) - sampled_at_ <
                             max_sample_interval * slowdown) {
        detail::run_turn(cell, limits);
    } else {
        TurnSample sample = measure(cell, limits);
        choose_gap(sample, slowdown);
        std::vector<MessageParty> receivers = std::exchange(sample.receivers, {});
        if (for_dashboard != nullptr) { // which has no use for the receivers
            for_dashboard->add(sample);
        }
        if (for_rebalancing != nullptr) {
            if (is_detailed) {
                sample.receivers = std::move(receivers);
            } else {
                sample.actor = {}; // the large weight would distort the history of a grain
            }
            for_rebalancing->add(std::move(sample));
        }
    }
    return step_ = std::min({gap_ - turns_, max_step_, timer_.gap()});
}

// The clock of the CPU time is too slow for a short turn, and the ordinary clock would charge a
// turn for the time in which its thread was preempted.
TurnSample TurnSampler::measure(Cell& cell, TurnLimits limits)
{
    Duration const cpu_time_before = thread_cpu_time();
    std::int64_t const begun_ns = runtime_.elapsed_nanoseconds();
    TurnSample sample = run_sampled_turn(cell, limits);
    Duration time = nanoseconds(runtime_.elapsed_nanoseconds() - begun_ns);
    if (time >= min_preempted_time) {
        time = std::min(time, thread_cpu_time() - cpu_time_before);
    }
    sample.weight = turns_;
    sample.cpu_time =
        std::min(time, nanoseconds(std::max(time, max_weighted_time).nanoseconds() / turns_));
    return sample;
}

// The gap varies at random, because turns often repeat in a fixed cycle.
void TurnSampler::choose_gap(TurnSample const& last, std::int64_t slowdown)
{
    constexpr double decay = 0.875; // the rate reflects about the last eight samples
    constexpr double max_mean_gap = 65'536;
    Duration const now = nanoseconds(runtime_.elapsed_nanoseconds());
    Duration const passed =
        std::min(now - std::exchange(sampled_at_, now), max_sample_interval * slowdown);
    recent_turns_ = recent_turns_ * decay + std::exchange(turns_, 0);
    recent_nanoseconds_ = recent_nanoseconds_ * decay + static_cast<double>(passed.nanoseconds());

    // One thread evaluates the samples of all workers, so many workers each take fewer.
    slowdown *= std::max<std::int64_t>(static_cast<std::int64_t>(runtime_.worker_count()) / 4, 1);
    Duration const interval =
        (sample_interval + interval_per_receiver * std::ssize(last.receivers)) * slowdown;
    double const turns_in_interval =
        static_cast<double>(interval.nanoseconds()) * recent_turns_ / (recent_nanoseconds_ + 1);
    auto const mean = static_cast<std::uint32_t>(std::clamp(turns_in_interval, 1.0, max_mean_gap));
    random_ = random_ * 6'364'136'223'846'793'005 + 1; // Knuth's linear congruential generator
    gap_ = mean - mean / 2 + static_cast<std::uint32_t>(random_ >> 33) % (mean / 2 * 2 + 1);
}

} // namespace janus::detail
