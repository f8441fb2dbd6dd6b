#include "semantics/check/body/null_tests.hpp"

#include "semantics/environment/name_search.hpp"

#include <algorithm>

namespace janus::semantics {

bool NullTests::is_non_null(Local const* local) const
{
    return !shared(local) && std::any_of(tests_.begin(), tests_.end(), [&](Test const& test) {
        return test.local == local && test.is_valid;
    });
}

void NullTests::invalidate(Local const* local, Span span, std::string_view reason)
{
    for (Test& test : tests_) {
        if (test.local == local && test.is_valid) {
            test = {local, false, span, reason};
        }
    }
}

void NullTests::enter_loop(ast::Block const& body)
{
    for (Test& test : tests_) {
        if (test.is_valid && test.local->mutable_) {
            if (Span const span = assigned_in(body, test.local->name); !span.empty()) {
                test = {test.local, false, span, "the loop changes it here"};
            }
        }
    }
}

std::vector<bool> NullTests::enter_closure(Span span)
{
    std::vector<bool> known;
    for (Test& test : tests_) {
        known.push_back(test.is_valid);
        if (test.is_valid && test.local->mutable_) {
            test = {test.local, false, span, "this closure may run after the variable has changed"};
        }
    }
    return known;
}

void NullTests::leave_closure(std::vector<bool> const& known)
{
    for (std::size_t at = 0; at < known.size(); ++at) {
        tests_[at].is_valid = known[at];
    }
}

NullTests::Test const* NullTests::invalidated_test(Local const* local) const
{
    for (auto test = tests_.rbegin(); test != tests_.rend(); ++test) {
        if (test->local == local) {
            return test->reason.empty() ? nullptr : &*test;
        }
    }
    return nullptr;
}

} // namespace janus::semantics
