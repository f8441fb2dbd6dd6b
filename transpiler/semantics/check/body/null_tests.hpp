//! Which `?T` locals are known not to be null at the place being checked: `if o != null do … end`.
//! A `var` is known until something changes it.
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

    /// `reason` is for the reader: the test does not count any more because of what is at `span`.
    void invalidate(Local const* local, Span span, std::string_view reason);
    /// Somebody else may change it at any time from now on.
    void share(Local const* local) { shared_.insert(local); }
    bool shared(Local const* local) const { return shared_.count(local) != 0; }
    /// Tests of variables that a loop changes do not count in it.
    void enter_loop(ast::Block const& body);
    /// A closure may run when a `var` has changed. Gives back what to restore after it.
    std::vector<bool> enter_closure(Span span);
    void leave_closure(std::vector<bool> const& known);

    struct Test {
        Local const* local = nullptr;
        bool is_valid = false;
        Span span;
        std::string_view reason;
    };
    /// The last test of this local, if it does not count any more.
    Test const* invalidated_test(Local const* local) const;

private:
    std::vector<Test> tests_;
    std::set<Local const*> shared_;
};

} // namespace janus::semantics
