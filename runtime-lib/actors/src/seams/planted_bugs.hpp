#pragma once
// Planted bugs are deliberate mistakes in the runtime. Tests enable one at a time, to prove that
// the simulator detects it. They are compiled only with the CMake option JANUS_PLANTED_BUGS, which
// the presets for testing set, so an installed library does not contain them.

#include <cstdint>
#include <string_view>

namespace janus::detail {

inline constexpr bool has_planted_bugs = JANUS_PLANTED_BUGS;

/// Each component declares its bugs as constants in the namespace `bugs`.
struct PlantedBug {
    /// A bug takes effect at every opportunity if a retry would otherwise hide it.
    enum Frequency : std::uint8_t { sometimes, always };

    std::string_view name; ///< Identifies the bug.
    Frequency frequency = sometimes;

    friend constexpr bool operator==(PlantedBug a, PlantedBug b) { return a.name == b.name; }
};

namespace bugs {
inline constexpr PlantedBug restarts_wrongly{"restarts_wrongly"};
inline constexpr PlantedBug denies_execution{"denies_execution", PlantedBug::always};
inline constexpr PlantedBug hides_lost_message{"hides_lost_message", PlantedBug::always};
inline constexpr PlantedBug ends_main_before_drain{"ends_main_before_drain", PlantedBug::always};
} // namespace bugs

// The simulator's implementation of `Faults` also implements this interface.
class PlantedBugs {
public:
    // Returns whether the bug should take effect now.
    virtual bool should_inject(PlantedBug bug) noexcept = 0;
    virtual bool has_bug() const noexcept = 0;

protected:
    ~PlantedBugs() = default;
};

} // namespace janus::detail
