//! Proves that integer arithmetic cannot overflow, so that it needs no check at run time. Facts
//! about immutable integers come from loop ranges, enclosing conditions and products that were
//! already computed, and hold until the end of the block. A counter is a 64-bit variable that
//! starts small and only grows by one, so no program runs long enough to overflow it.
#pragma once

#include "semantics/program/program.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

namespace janus::lowering {

class IntegerFacts {
public:
    using Mark = std::size_t;
    Mark mark() const { return facts_.size(); }
    void forget(Mark mark) { facts_.resize(mark); }

    /// Finds the counters of a body.
    void learn_counters(semantics::Expr& body);
    /// Records that `condition` has the value `holds` from here on.
    void learn(semantics::Expr const& condition, bool holds);
    /// Records that the statement has been executed.
    void learn(semantics::Stmt const& statement);
    /// Records that `counter` is the variable of a loop over this range.
    void learn(semantics::Local const& counter, semantics::RangeValue const& range);

    /// Returns whether this `+`, `-` or `*` cannot overflow.
    bool exact(semantics::Binary const& operation) const;
    /// Returns whether the assignment is `+= 1` on a counter.
    bool counts(semantics::Assign const& assignment) const;

private:
    struct Fact {
        semantics::Local const* local = nullptr;
        std::optional<std::int64_t> low;         // the local is at least this value
        semantics::Local const* below = nullptr; // the local is less than this other local
        bool not_largest = false;                // the local is below the maximum of its type
        bool square = false;                     // its square fits the type
    };
    void learn_order(semantics::Binary const& test, bool holds);
    void learn_products(semantics::Expr const& expression);
    std::optional<std::int64_t> low(semantics::Expr const& expression) const;
    bool counts_below(semantics::Expr const& number, semantics::Local const* bound) const;
    bool is_product(semantics::Expr const& expression, semantics::Local const*& side) const;

    bool is_counter(semantics::Expr const& expression) const;

    std::vector<Fact> facts_;
    std::set<semantics::Local const*> counters_;
};

} // namespace janus::lowering
