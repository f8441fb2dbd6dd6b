#pragma once
// A Threshold is a size or a count at which the runtime takes another path. Simulated programs are
// too small to reach the real values, so a simulation draws lower ones from its seed. Each
// component gathers its thresholds in one struct. A limit that the manual promises is not a
// threshold.

#include <cstddef>
#include <cstdint>

namespace janus::detail {

/// Says which thresholds a simulation draws.
enum class DrawnThresholds : std::uint8_t {
    none,
    invisible, ///< Those that no correct program can notice.
    all,       ///< Also those that slow large amounts of work down. Only small workloads use this.
};

/// Selects the thresholds of the calling thread while it exists. All nodes of a simulation run on
/// one thread, so a real node in the same process keeps the real values.
class ThresholdScope {
public:
    struct Choice {
        DrawnThresholds drawn = DrawnThresholds::none;
        std::uint64_t seed = 0;
    };

    explicit ThresholdScope(Choice choice) noexcept;
    ThresholdScope(ThresholdScope const&) = delete;
    ThresholdScope& operator=(ThresholdScope const&) = delete;
    ~ThresholdScope();

    static Choice current() noexcept;

private:
    Choice const outer_;
};

/// One threshold. Declare it as a constant, and call it for its value.
class Threshold {
public:
    /// A lower value of a `pacing` threshold makes work take longer.
    enum Kind : std::uint8_t { invisible, pacing };

    /// `min` is the lowest value with which the code works. The source line makes equal thresholds
    /// vary independently.
    constexpr Threshold(std::size_t real, std::size_t min, Kind kind = invisible,
                        unsigned line = __builtin_LINE())
        : real_(real), min_(min), line_(line), kind_(kind)
    {}

    /// Returns the value, which stays the same during a run.
    std::size_t operator()() const noexcept;
    std::int64_t as_signed() const noexcept { return static_cast<std::int64_t>((*this)()); }

private:
    std::size_t real_;
    std::size_t min_;
    unsigned line_;
    Kind kind_;
};

// The thresholds of the component `core`, each with its real and its lowest value.
struct CoreThresholds {
    /// An actor with fewer timers and other resources keeps those that have ended.
    static constexpr Threshold min_resources_to_sweep{8, 1};
    /// Admission control keeps the measurements of this many unused mailboxes in each shard.
    static constexpr Threshold min_mailboxes_to_sweep{16, 1};
    /// The records of handlers that have ended are removed from this number on.
    static constexpr Threshold min_handlers_to_prune{64, 1};
};

} // namespace janus::detail
