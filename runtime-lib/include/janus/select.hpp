#pragma once
// Selecting: a `select`: waits until one of its cases can go on and does that one. Ready cases are
// chosen fairly. Awaiting it yields the number of the case, or one of the named outcomes. A closed
// channel's case is skipped while there is another one. Belongs to one task.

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

class [[nodiscard]] Selecting {
public:
    static constexpr int timed_out = detail::Selection::timed_out;
    static constexpr int none_ready = detail::Selection::none_ready;
    static constexpr int all_closed = detail::Selection::all_closed;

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

    // Chooses `timed_out` when nothing could go on for so long.
    void set_timeout(Duration time) { timeout_ = time; }
    // Chooses `none_ready` at once when nothing can go on.
    void set_default() { has_default_ = true; }

    bool await_ready();
    void await_suspend(std::coroutine_handle<> caller);
    int await_resume() { return wait_ ? finish_wait() : chosen_; }

private:
    // Most find a case that is ready, and need none.
    struct Wait : detail::Waiter {
        Wait();

        detail::Selection selection;
        detail::Timer timer;
    };

    static bool is_ready(detail::Waiter const& waiter) noexcept;
    bool closed_ends() const noexcept { return !timeout_ && !has_default_; }
    int end_wait() noexcept;
    int finish_wait();

    static constexpr std::size_t few = 4;
    std::array<detail::ChannelOperation*, few> few_;
    std::unique_ptr<detail::ChannelOperation*[]> many_;
    std::span<detail::ChannelOperation*> operations_; // one of the two
    std::optional<Duration> timeout_;
    bool has_default_ = false;
    int chosen_; // without a wait
    std::optional<Wait> wait_;
    std::source_location where_;
};

} // namespace janus
