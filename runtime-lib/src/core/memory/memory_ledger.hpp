#pragma once
// MemoryLedger records how much memory the values of each handler keep alive, and refuses a handler
// that takes too much. docs/internals/scheduler.md gives the rules. Any thread may use it.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string_view>
#include <utility>

#include "platform/system_memory.hpp"
#include "seams/lock.hpp"
#include "values/memory_sampling.hpp"

namespace janus::detail {

/// Describes the code that allocates.
struct MemoryUser {
    /// Later roles have stricter limits.
    enum class Role : std::uint8_t {
        runtime, ///< Is never refused, because it may be unable to handle a panic.
        main,    ///< Is refused only as a last resort, because its panic ends the program.
        loader,  ///< Restores state that many turns have built, so it has no fixed limit.
        handler,
    };

    Role role = Role::runtime;
    std::pair<std::uintptr_t, std::uint32_t> actor = {}; ///< Identifies the node and the actor.
    std::uint64_t handler = 0;    ///< Differs between the messages of the actor.
    std::int64_t limit_bytes = 0; ///< The limit of a handler, or 0 for the default.
    bool is_simulated = false;
};

class MemoryLedger {
public:
    explicit MemoryLedger(std::function<platform::SystemMemory()> measure)
        : measure_(std::move(measure))
    {}

    /// Adds `size` bytes to the user's account until the result is destroyed, or panics with P006.
    std::unique_ptr<MemoryCharge> charge(MemoryUser const& user, std::size_t size);

private:
    class Charge;

    struct Account {
        std::int64_t bytes = 0;
        std::uint64_t handler = 0; // the latest handler, which the next three fields describe
        std::int64_t handler_bytes = 0;
        std::int64_t bytes_before_handler = 0;
        std::int64_t granted_bytes =
            0; // what the handler may reach while it cleans up after a panic
        std::int64_t release_below_bytes = 0; // when free memory is next returned to the system
    };

    // The caller of these functions holds the lock. The first two release it for their slow work.
    void measure(std::unique_lock<Lock>& lock);
    [[noreturn]] static void refuse(std::unique_lock<Lock>& lock, Account& account,
                                    std::int64_t bytes, std::string_view reason);
    std::int64_t available_bytes() const;
    std::int64_t limit_of(MemoryUser const& user, Account const& account) const;
    bool is_short_of_memory(MemoryUser const& user, Account const& account,
                            std::int64_t bytes) const;

    std::function<platform::SystemMemory()> const measure_;
    Lock lock_;
    std::map<decltype(MemoryUser::actor), Account> accounts_; // only those that have charges
    platform::SystemMemory measured_;
    std::int64_t live_bytes_ = 0;
    std::int64_t pending_bytes_ = 0;   // charged, but not yet allocated
    std::int64_t allocated_bytes_ = 0; // never decreases
    std::int64_t allocated_bytes_when_measured_ = 0;
    std::int64_t settled_bytes_when_measured_ = 0; // live and not pending
};

} // namespace janus::detail
