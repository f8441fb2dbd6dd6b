#pragma once
// Selecting, which implements the `select` statement over channels.

#include <array>
#include <coroutine>
#include <memory>
#include <optional>
#include <source_location>
#include <span>

#include <janus/channel.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/detail/task/channel_queue.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

/// Waits until one of several channel operations can proceed, and performs that operation.
///
/// Awaiting it yields the index of the chosen case, or one of the negative constants below. The
/// choice among ready cases is fair. Cases of closed channels are skipped. Only the task that
/// created the object may use it.
class [[nodiscard]] Selecting : detail::OwnAwaiter {
public:
    /// The result if the timeout has passed.
    static constexpr int timed_out = detail::Selection::timed_out;
    /// The result if no case was ready and `set_default` was called.
    static constexpr int none_ready = detail::Selection::none_ready;
    /// The result if all channels are closed and there is neither a timeout nor a default.
    static constexpr int all_closed = detail::Selection::all_closed;

    /// Selects among `SendCase` and `ReceiveCase` objects, which must outlive this object.
    template <class... Cases>
    explicit Selecting(std::source_location where, Cases&... cases) : where_(where)
    {
        if constexpr (sizeof...(cases) <= few) {
            operations_ = std::span(few_).first(sizeof...(cases));
        } else {
            many_ = std::make_unique<detail::ChannelOperation*[]>(sizeof...(cases));
            operations_ = std::span(many_.get(), sizeof...(cases));
        }
        [[maybe_unused]] int index = 0;
        ((operations_.data()[index] = &cases.operation, cases.operation.index = index++), ...);
    }
    Selecting(Selecting const&) = delete;
    Selecting& operator=(Selecting const&) = delete;
    ~Selecting()
    {
        if (wait_) {
            end_wait();
        }
    }

    /// Makes the select yield `timed_out` if no case becomes ready within `time`.
    void set_timeout(Duration time) { timeout_ = time; }
    /// Makes the select yield `none_ready` instead of waiting.
    void set_default() { has_default_ = true; }

    /// Tries the cases. Returns true if the select was decided without waiting.
    bool await_ready();
    /// Suspends the task until the select is decided.
    void await_suspend(std::coroutine_handle<> caller);
    /// Returns the outcome. Throws `Cancelled` if the task was cancelled first.
    int await_resume() { return wait_ ? finish_wait() : chosen_; }

private:
    // The state of a blocked select. Most selects find a ready case and never create it.
    struct Wait : detail::Waiter {
        Wait();

        detail::Selection selection;
        detail::Timer timer;
    };

    static bool is_ready(detail::Waiter const& waiter) noexcept;
    bool closed_ends() const noexcept { return !timeout_ && !has_default_; }
    int end_wait() noexcept;
    int finish_wait();

    static constexpr std::size_t few = 4; // this many cases need no allocation
    std::array<detail::ChannelOperation*, few> few_;
    std::unique_ptr<detail::ChannelOperation*[]> many_;
    std::span<detail::ChannelOperation*> operations_; // views few_ or many_
    std::optional<Duration> timeout_;
    bool has_default_ = false;
    int chosen_; // the outcome if there was no wait
    std::optional<Wait> wait_;
    std::source_location where_;
};

} // namespace janus
