#pragma once
// The rules for each kind of turn of a grain. docs/reference/grain-guarantees.md shows the same
// table, and turn/turn_runner.cpp follows it.

#include <array>
#include <cstdint>

namespace janus::detail {

/// Says why a turn runs. Each value is an index into `turn_rules`.
enum class TurnCause : std::uint8_t {
    message,
    call, ///< An `ask` with a key, or an exposed call.
    post,
    returned, ///< The hook `on_returned`.
    reminder,
    segment, ///< The code of a workflow between two steps.
    probe,   ///< A workflow evaluates the condition or the closure of its present step.
    view,
    upkeep ///< The runtime's own bookkeeping, which is all that happens between other turns.
};

/// Says how the changes of a turn reach the store.
enum class TurnCommit : std::uint8_t {
    read_only, ///< The turn changes none of the grain's fields.
    staged,    ///< The turn may also commit before it waits.
    atomic     ///< The turn commits only at its end.
};

/// Says what an error in the handler's reply does to the turn; see `AskError::is_refusal`.
enum class OnTurnError : std::uint8_t { keep, undo_refusal, undo };

/// Says what a panic does to the grain. The uncommitted changes of a turn that panics are lost in
/// every case.
enum class OnTurnPanic : std::uint8_t {
    crash,
    crash_uncounted, ///< The runtime repeats the turn, so a supervisor does not count the crash.
    contain          ///< The grain stays active.
};

/// One row of the table `turn_rules`.
struct TurnRules {
    TurnCommit commit;
    OnTurnError on_error;
    OnTurnPanic on_panic;
    bool needs_hooks; ///< `on_activate` has run before the turn, and `on_deactivate` will follow.
    bool is_use;      ///< The turn postpones the grain's expiry.
};

inline constexpr auto turn_rules = [] {
    using enum TurnCommit;
    using enum OnTurnError;
    using enum OnTurnPanic;
    // clang-format off
    return std::to_array<TurnRules>({
    ///   commit     on_error              on_panic         hooks  use
        {staged,    keep,                 crash,           true,  true},  // message
        {atomic,    undo_refusal,         crash,           true,  true},  // call
        {atomic,    undo,                 crash_uncounted, true,  true},  // post
        {atomic,    keep,                 crash_uncounted, true,  true},  // returned
        {staged,    keep,                 crash_uncounted, true,  true},  // reminder
        {atomic,    keep,                 contain,         true,  true},  // segment
        {read_only, keep,                 contain,         true,  false}, // probe
        {read_only, keep,                 contain,         true,  true},  // view
        {read_only, keep,                 crash,           false, false}, // upkeep
    });
    // clang-format on
}();
static_assert(turn_rules.size() == static_cast<std::size_t>(TurnCause::upkeep) + 1);

constexpr TurnRules const& rules_of(TurnCause cause)
{
    return turn_rules[static_cast<std::size_t>(cause)];
}

} // namespace janus::detail
