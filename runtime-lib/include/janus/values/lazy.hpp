#pragma once
// Lazy<T>: a module-level variable of a script, which is made while the program runs, where its
// `let` or `var` stands. Reading it before that panics. It is never destroyed: what it holds may
// speak of actors, which are gone when the process ends. Any thread may read it.

#include <atomic>
#include <memory>
#include <source_location>
#include <utility>

#include <janus/values/panic.hpp>

namespace janus {

template <class T> class Lazy {
public:
    Lazy() noexcept {}
    Lazy(Lazy const&) = delete;
    Lazy& operator=(Lazy const&) = delete;
    ~Lazy() {}

    // Again in a program that is run again, as in simulations.
    void make(T value)
    {
        if (is_made_.load(std::memory_order_relaxed)) {
            content_ = std::move(value);
            return;
        }
        std::construct_at(std::addressof(content_), std::move(value));
        is_made_.store(true, std::memory_order_release);
    }
    T& value(std::source_location where = std::source_location::current())
    {
        if (!is_made_.load(std::memory_order_acquire)) [[unlikely]] {
            panic("", "a module variable was used before its declaration had run", where);
        }
        return content_;
    }

private:
    union {
        T content_;
    };
    std::atomic<bool> is_made_{false};
};

} // namespace janus
