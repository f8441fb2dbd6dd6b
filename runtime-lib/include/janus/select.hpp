#pragma once
// Selecting: a `select`: waits until one of its cases can go on and does that one. Ready cases are
// chosen fairly. Awaiting it yields the number of the case, or one of the named outcomes. A closed
// channel's case is skipped while there is another one. Belongs to one task.

#include <coroutine>
#include <optional>
#include <source_location>
#include <vector>

#include <janus/channel.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/detail/task/channel_queue.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

class [[nodiscard]] Selecting : detail::Waiter {
public:
    static constexpr int timed_out = detail::Selection::timed_out;
    static constexpr int none_ready = detail::Selection::none_ready;
    static constexpr int all_closed = detail::Selection::all_closed;

    template <class... Cases>
    explicit Selecting(std::source_location where, Cases&... cases)
        : Waiter{.ready = &Selecting::is_ready,
                 .cancellable = true,
                 .waits_for = detail::WaitsFor::others},
          where_(where)
    {
        if constexpr (sizeof...(cases) <= few) {
            few_ = {&cases.operation...};
            operations_ = std::span(few_).first(sizeof...(cases));
        } else {
            operations_ = many_ = {&cases.operation...};
        }
        [[maybe_unused]] int index = 0;
        ((cases.operation.index = index++), ...);
    }
    Selecting(Selecting const&) = delete;
    Selecting& operator=(Selecting const&) = delete;
    ~Selecting() { selection_.withdraw(operations_); }

    // Chooses `timed_out` when nothing could go on for so long.
    void set_timeout(Duration time) { timeout_ = time; }
    // Chooses `none_ready` at once when nothing can go on.
    void set_default() { has_default_ = true; }

    bool await_ready();
    void await_suspend(std::coroutine_handle<> caller);
    int await_resume();

private:
    static bool is_ready(Waiter const& waiter) noexcept;
    bool closed_ends() const noexcept { return !timeout_ && !has_default_; }

    static constexpr std::size_t few = 4;
    std::array<detail::ChannelOperation*, few> few_;
    std::vector<detail::ChannelOperation*> many_;
    std::span<detail::ChannelOperation*> operations_; // one of the two
    detail::Selection selection_;
    std::optional<Duration> timeout_;
    bool has_default_ = false;
    detail::Timer timer_;
    std::source_location where_;
};

} // namespace janus
