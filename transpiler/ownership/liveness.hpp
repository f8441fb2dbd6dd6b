//! Finds the reads after which a value is dead, so that it may be moved. This is a backward
//! liveness analysis on the tree of one body; docs/internals/moves.md gives its rules. Pure; any
//! thread.
#pragma once

#include "ownership/consumption.hpp"

#include <span>
#include <unordered_map>

namespace janus::ownership {

/// Says whether a read may take the value out of its place.
enum class Finality : std::uint8_t {
    live,           ///< The value may be needed again.
    after_operands, ///< Only other operands of the same operation need it.
    last,
};

/// The results for one body, without its closures. They hold only for locals that the body owns.
class Liveness {
public:
    Liveness() = default;
    /// Analyses the body of a function, arm, hook or closure. `captures` stay alive throughout.
    explicit Liveness(semantics::Expr& body, std::span<semantics::Local* const> captures = {});

    /// Returns the result for the read of a place or an entry. A call of a map's `update` counts as
    /// the last read of the entry if no code can see the map after a panic in the call.
    /// A concatenation is `after_operands` if only the operands beside it need its left side.
    Finality finality(semantics::Expr const& read) const { return find(&read); }
    bool is_last(semantics::Expr const& read) const { return find(&read) == Finality::last; }
    /// Returns whether the matched place is dead once this pattern and its guard have succeeded.
    bool is_last(semantics::Pattern const& pattern) const
    {
        return find(&pattern) == Finality::last;
    }

    /// Returns the copies that share what a `Call` or an `Assign` changes.
    std::span<SharedCopy const> copies_at(void const* change) const;
    /// Returns whether one of `copies_at` is dead before its assignment, or after the operands of
    /// its call.
    bool is_dead(SharedCopy const& copy) const { return find(&copy) == Finality::last; }
    /// See `SharedCopies::outlived`.
    bool is_outlived(semantics::Expr const& value) const
    {
        return copies_.outlived.contains(&value);
    }

private:
    class Analysis;

    Finality find(void const* node) const;

    // By the address of an `Expr`, a `Pattern` or a `SharedCopy`. A missing entry means `live`.
    std::unordered_map<void const*, Finality> results_;
    SharedCopies copies_;
};

} // namespace janus::ownership
