//! Tracks which optional locals are known not to be null at the current point, for example inside
//! `if o != null do … end`. For a `var`, that knowledge ends when the variable may have changed.
#pragma once

#include "semantics/program/program.hpp"

#include <set>
#include <string_view>
#include <vector>

namespace janus::semantics {

class NullTests {
public:
    std::size_t mark() const { return tests_.size(); }
    void forget(std::size_t mark) { tests_.resize(mark); }
    void record_non_null(Local* local) { tests_.push_back({local, true, {}, {}}); }
    bool is_non_null(Local const* local) const;

    /// Invalidates the tests of `local` because of the code at `span`. `reason` is shown in
    /// diagnostics.
    void invalidate(Local const* local, Span span, std::string_view reason);
    /// Marks a local that a closure or a reference may change at any time, so that no test narrows
    /// it.
    void share(Local const* local) { shared_.insert(local); }
    bool shared(Local const* local) const { return shared_.count(local) != 0; }
    /// Invalidates the tests of the variables that the loop assigns to.
    void enter_loop(ast::Block const& body);
    /// Invalidates the tests of all `var`s, because the closure may run after they have changed.
    /// Returns the state to pass to `leave_closure`.
    std::vector<bool> enter_closure(Span span);
    void leave_closure(std::vector<bool> const& known);

    struct Test {
        Local const* local = nullptr;
        bool is_valid = false;
        Span span;
        std::string_view reason;
    };
    /// Returns the latest test of this local if it has been invalidated, and null otherwise.
    Test const* invalidated_test(Local const* local) const;

private:
    std::vector<Test> tests_;
    std::set<Local const*> shared_;
};

} // namespace janus::semantics
