#pragma once
// WorkCounter counts pieces of work that are in flight, such as the migrations that a drain must
// wait for. Each piece holds a token until it ends. It is thread-safe, and must outlive its tokens.

#include <atomic>
#include <cstddef>

#include "values/assertion.hpp"

namespace janus::detail {

class WorkCounter {
public:
    /// Counts as one piece of work for as long as it exists. A copy counts as another piece.
    class Token {
    public:
        explicit Token(WorkCounter& counter) : counter_(counter) { ++counter_.count_; }
        Token(Token const& other) : Token(other.counter_) {}
        Token& operator=(Token const&) = delete;
        ~Token()
        {
            std::size_t const before = counter_.count_--;
            JANUS_ASSERT(before != 0);
        }

    private:
        WorkCounter& counter_;
    };

    /// Returns the number of tokens that exist.
    std::size_t count() const noexcept { return count_.load(); }

private:
    std::atomic<std::size_t> count_{0};
};

} // namespace janus::detail
