//! Effects: what code may do besides accessing variables. Plain values.
#pragma once

#include <cstdint>
#include <initializer_list>

namespace janus::semantics {

enum class EffectKind : std::uint8_t {
    clock,         ///< Reads a clock.
    random,        ///< Draws random numbers.
    io,            ///< Reads or changes something outside, such as a file, a channel or the node.
    output,        ///< Prints, logs or updates a metric, and learns nothing from that.
    panics,        ///< Panics or exits on purpose. An overflow or a bad index does not count.
    sends,         ///< Sends a message or a reply.
    starts_actor,  ///< Starts an actor or a supervisor, or activates a grain.
    starts_task,   ///< Starts a task.
    names_grain,   ///< Creates a reference to a grain, which needs a running node.
    creates_reply, ///< Creates a `Reply`, which needs a running node.
    uses_self,     ///< Needs the running actor.
    watches,       ///< Has the running actor notified when other actors end.
    changes_grain, ///< Affects the grain's row other than by writing to a field.
    saves,         ///< Commits the grain's state.
    erases,        ///< Resets the grain's state, and deletes its row.
    dispatches,    ///< Calls a method of a trait through a bound or a `&dyn`.
    runs_defaults, ///< Creates a value whose fields get their defaults implicitly.
    unknown,       ///< Runs code that the compiler cannot see, which may do anything.
};

class EffectSet {
public:
    constexpr EffectSet() = default;
    constexpr EffectSet(std::initializer_list<EffectKind> kinds)
    {
        for (EffectKind const kind : kinds) {
            bits_ |= 1U << static_cast<unsigned>(kind);
        }
    }

    /// Adds the effects of `other`.
    void add(EffectSet other) { bits_ |= other.bits_; }
    /// Returns whether one of `wanted` is known to occur. Use `may_have` to prove an absence.
    bool has(EffectSet wanted) const { return (bits_ & wanted.bits_) != 0; }
    /// Returns whether one of `wanted` occurs, or may occur in unknown code.
    bool may_have(EffectSet wanted) const { return has(wanted) || has({EffectKind::unknown}); }
    /// Returns whether there are no effects other than `allowed`.
    bool is_within(EffectSet allowed) const { return (bits_ & ~allowed.bits_) == 0; }
    /// Returns whether there are no effects.
    bool empty() const { return bits_ == 0; }

    friend bool operator==(EffectSet, EffectSet) = default;

private:
    std::uint32_t bits_ = 0;
};

} // namespace janus::semantics
