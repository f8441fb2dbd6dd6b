// Each slot of the timer wheel is a doubly linked list of timers. When the time reaches a slot of a
// higher level, its timers cascade to the lower levels, and those of level 0 fire.

#include "scheduler/timer_wheel.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// The longest delay in milliseconds, about 35 years. Seven levels of six bits cover 2^42 ms.
constexpr std::int64_t furthest = std::int64_t{1} << 40;
// Reading this many timers costs less than waking a thread only to cascade them.
constexpr std::size_t max_searched_timers = 64;

// The first timer of a slot stores the slot's number, tagged with bit 0, in `previous`.
WheelEntry* slot_marker(std::size_t level, std::size_t slot)
{
    return reinterpret_cast<WheelEntry*>(((level * 64 + slot) << 1) | 1);
}

bool is_marker(WheelEntry const* timer)
{
    return (reinterpret_cast<std::uintptr_t>(timer) & 1) != 0;
}

} // namespace

void TimerWheel::insert(WheelEntry& timer, std::int64_t due) noexcept
{
    LockGuard guard(lock_);
    JANUS_DEBUG_ASSERT(timer.previous == nullptr); // the timer is not armed already
    timer.due = std::clamp(due, now_ + 1, now_ + furthest);
    timer.wheel = this;
    place(timer);
}

void TimerWheel::remove(WheelEntry& timer) noexcept
{
    LockGuard guard(lock_);
    if (timer.previous != nullptr) {
        unlink(timer);
    }
}

void TimerWheel::place(WheelEntry& timer) noexcept
{
    // The level is that of the highest digit, base 64, in which `due` differs from `now_`.
    auto const difference = static_cast<std::uint64_t>(timer.due ^ now_);
    std::size_t const level =
        difference == 0 ? 0 : static_cast<std::size_t>(std::bit_width(difference) - 1) / bits;
    JANUS_DEBUG_ASSERT(timer.due >= now_ && level < levels);
    auto const slot =
        static_cast<std::size_t>(timer.due >> (bits * static_cast<int>(level))) % slots;
    WheelEntry*& head = heads_[level][slot];
    timer.previous = slot_marker(level, slot);
    timer.next = head;
    if (head != nullptr) {
        head->previous = &timer;
    }
    head = &timer;
    occupied_[level] |= std::uint64_t{1} << slot;
}

void TimerWheel::unlink(WheelEntry& timer) noexcept
{
    if (is_marker(timer.previous)) {
        std::size_t const place = reinterpret_cast<std::uintptr_t>(timer.previous) >> 1;
        JANUS_DEBUG_ASSERT(heads_[place / slots][place % slots] == &timer);
        heads_[place / slots][place % slots] = timer.next;
        if (timer.next == nullptr) {
            occupied_[place / slots] &= ~(std::uint64_t{1} << (place % slots));
        }
    } else {
        JANUS_DEBUG_ASSERT(timer.previous->next == &timer);
        timer.previous->next = timer.next;
    }
    if (timer.next != nullptr) {
        timer.next->previous = timer.previous;
    }
    timer.previous = nullptr;
    timer.next = nullptr;
}

std::int64_t TimerWheel::next_event() const noexcept
{
    for (std::size_t level = 0; level < levels; ++level) {
        if (occupied_[level] != 0) {
            int const shift = bits * static_cast<int>(level);
            auto const slot = static_cast<std::int64_t>(std::countr_zero(occupied_[level]));
            std::int64_t const above = now_ >> (shift + bits) << (shift + bits);
            return std::max(now_, above + (slot << shift));
        }
    }
    return never;
}

void TimerWheel::cascade(std::size_t level, std::size_t slot) noexcept
{
    WheelEntry* timer = std::exchange(heads_[level][slot], nullptr);
    occupied_[level] &= ~(std::uint64_t{1} << slot);
    while (timer != nullptr) {
        WheelEntry* const following = timer->next;
        place(*timer);
        timer = following;
    }
}

void TimerWheel::advance(std::int64_t now) noexcept
{
    LockGuard guard(lock_);
    for (;;) {
        std::int64_t const event = next_event();
        if (event > now) {
            break;
        }
        now_ = event;
        for (std::size_t level = levels; level-- > 1;) {
            auto const slot =
                static_cast<std::size_t>(now_ >> (bits * static_cast<int>(level))) % slots;
            if ((occupied_[level] & (std::uint64_t{1} << slot)) != 0) {
                cascade(level, slot);
            }
        }
        auto const slot = static_cast<std::size_t>(now_) % slots;
        while (WheelEntry* timer = heads_[0][slot]) {
            JANUS_ASSERT(timer->due == now_); // no timer fires early or is passed over
            unlink(*timer);
            timer->action(*timer);
        }
    }
    now_ = std::max(now_, now);
}

void TimerWheel::close() noexcept
{
    for (auto& slots_of_level : heads_) {
        for (WheelEntry*& head : slots_of_level) {
            while (WheelEntry* const timer = head) {
                unlink(*timer);
                timer->wheel = nullptr;
                timer->action(*timer);
            }
        }
    }
}

void TimerWheel::for_each(std::function<void(WheelEntry const&)> const& visit)
{
    LockGuard guard(lock_);
    for (auto const& slots_of_level : heads_) {
        for (WheelEntry const* timer : slots_of_level) {
            for (; timer != nullptr; timer = timer->next) {
                visit(*timer);
            }
        }
    }
}

std::int64_t TimerWheel::next_due() noexcept
{
    LockGuard guard(lock_);
    return next_event();
}

// The earliest timer is in the first occupied slot of the lowest occupied level.
std::int64_t TimerWheel::next_firing() noexcept
{
    LockGuard guard(lock_);
    for (std::size_t level = 1; level < levels && occupied_[level - 1] == 0; ++level) {
        if (occupied_[level] == 0) {
            continue;
        }
        WheelEntry const* timer =
            heads_[level][static_cast<std::size_t>(std::countr_zero(occupied_[level]))];
        std::int64_t earliest = never;
        for (std::size_t left = max_searched_timers; timer != nullptr && left > 0; --left) {
            earliest = std::min(earliest, std::exchange(timer, timer->next)->due);
        }
        return timer == nullptr ? earliest : next_event();
    }
    return next_event();
}

} // namespace janus::detail
