#pragma once
// Lists every kind of fault that the simulator can inject. To add a kind, append a row to the table
// in fault_table.cpp and, if the kind is scheduled, write the function that injects one fault.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace janus::detail {

class SeededRandom;
class World;

/// Describes one kind of fault. A scheduled kind has an `inject` function, which is called at the
/// times that the fault schedule lists. A continuous kind has none, because the simulated part that
/// it affects injects it throughout the run.
struct FaultKind {
    enum Severity {
        mild,  ///< only delays work, so that no program sees an error
        harsh, ///< may cause errors that a program must be written to handle
    };

    std::string_view name; ///< as written after `--faults`
    Severity severity;
    std::string_view effect; ///< a sentence without a full stop, for reports
    /// Injects one fault and returns a sentence that says what happened, such as "node-2 crashes".
    /// Returns an empty string if the fault is impossible at this moment. All choices must come
    /// from `random`, which belongs to this fault alone.
    std::string (*inject)(World& world, SeededRandom& random) = nullptr;
    std::size_t max_count = 0; ///< of scheduled faults in one run
};

/// Returns all kinds of fault.
std::span<FaultKind const> fault_table() noexcept;

/// Returns the kind with this name, or null if there is none.
FaultKind const* find_fault_kind(std::string_view name) noexcept;

} // namespace janus::detail
