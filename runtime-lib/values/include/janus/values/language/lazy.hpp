#pragma once
// Module-level variables of scripts.

#include <atomic>
#include <memory>
#include <source_location>
#include <utility>

#include <janus/values/panic.hpp>

namespace janus {

/// Used by generated code. Holds a script's module-level variable, which is initialized when the
/// program reaches its declaration. The content is never destroyed, because it may refer to actors
/// that no longer exist when the process exits. Any thread may read it.
template <class T> class Lazy {
public:
    Lazy() noexcept {}
    Lazy(Lazy const&) = delete;
    Lazy& operator=(Lazy const&) = delete;
    ~Lazy() {}

    /// Initializes the variable, or assigns to it when a simulation runs the program again.
    void make(T value)
    {
        if (is_made_.load(std::memory_order_relaxed)) {
            content_ = std::move(value);
            return;
        }
        std::construct_at(std::addressof(content_), std::move(value));
        is_made_.store(true, std::memory_order_release);
    }
    /// Returns the variable. Panics if it has not been initialized yet.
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
