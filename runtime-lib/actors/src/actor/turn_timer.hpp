#pragma once
// TurnTimer measures one worker's turns for `janus_actor_turn_duration_seconds`. It times every
// turn while turns are slow or rare. Otherwise it times one in up to 256, which then stands for the
// turns since the previous one. Only the worker's thread uses it.

#include <cstdint>
#include <string_view>

#include <janus/values/time_values.hpp>

namespace janus::detail {

class Runtime;
struct ActorKind;
struct Cell;

/// Returns the value of the label `type` for the actors of this kind. Tasks have no name, and get
/// the value `other`.
std::string_view actor_type_label(ActorKind const& kind) noexcept;

class TurnTimer {
public:
    /// Times a turn from its construction to its destruction, if metrics are enabled.
    class Timing {
    public:
        /// `weight` is the number of turns since the previous timing, including this one.
        Timing(TurnTimer& timer, Cell const& cell, std::uint32_t weight) noexcept;
        Timing(Timing const&) = delete;
        Timing& operator=(Timing const&) = delete;
        ~Timing();

    private:
        TurnTimer* timer_ = nullptr; // null if metrics are not enabled
        std::string_view type_;      // copied, because the cell may be reused after the turn
        std::uint32_t const weight_;
    };

    explicit TurnTimer(Runtime& runtime) : runtime_(runtime) {}

    /// Returns after how many turns, at the latest, the next timing is due.
    std::uint32_t gap() const noexcept { return gap_; }

private:
    static constexpr std::uint32_t max_gap = 256;

    void begin(std::uint32_t weight) noexcept;

    Runtime& runtime_;
    std::uint32_t gap_ = max_gap;
    Duration begun_at_; // the start of the latest timed turn
    std::uint64_t random_ = 1;
};

} // namespace janus::detail
