#pragma once
// Strips cuts a loop with constant-time iterations into pieces that fit into the rest of the turn
// (strip mining). The inner loop is a plain loop, whose iterations are counted once at its end. The
// turn ends at the same iteration as if every iteration had awaited it:
//
//     for (Strips strips{turn, items}; strips.remain();) {
//         co_await turn;
//         for (auto item : strips.next()) { … }
//     }

#include <janus/detail/message/fair_turn.hpp>
#include <janus/values/optimisations/indexed.hpp>
#include <janus/values/optimisations/unrolled.hpp>

namespace janus {

/// Runs a loop outside its coroutine, because g++ keeps all variables of a coroutine in memory.
template <class Loop> [[gnu::noinline, gnu::flatten]] void outlined(Loop const& loop)
{
    Loop{loop}(); // the copy stays in registers, which avoids a store-forwarding stall
}

/// The range over which a `while` loop iterates.
inline constexpr Range<std::uint64_t> endless = range(std::uint64_t{1}, ~std::uint64_t{0});

/// Tracks the progress of one loop over `View`. Use it only in the turns of the loop's actor.
template <class View> class Strips {
    using Length = detail::Length;

public:
    template <class Items>
    Strips(FairTurn const& turn, Items const& items)
        : iterations_left_(turn.cell().iterations_left), items_(indexed(items))
    {}

    /// One piece of the loop, as a range. Its destructor charges the iterations to the turn.
    class Strip {
    public:
        explicit Strip(Strips& whole) : whole_(whole), items_(whole.items_), at_(whole.done_)
        {
            Length const allowed = whole.iterations_left_.load(std::memory_order_relaxed);
            if (items_.length - at_ > allowed) {
                items_.length = at_ + (allowed == 0 ? 1 : allowed);
            }
        }
        Strip(Strip const&) = delete;
        Strip& operator=(Strip const&) = delete;
        [[gnu::always_inline]] ~Strip()
        {
            bool const was_left = at_ != items_.length;
            // The first iteration was already counted when it awaited the turn.
            Length const spent = at_ - whole_.done_ - (was_left ? 0 : 1);
            Length const left = whole_.iterations_left_.load(std::memory_order_relaxed);
            whole_.iterations_left_.store(
                static_cast<std::uint16_t>(left > spent ? left - spent : 0),
                std::memory_order_relaxed);
            whole_.done_ = was_left ? whole_.items_.length : at_;
        }

        struct Iterator {
            Strip& strip;

            decltype(auto) operator*() const { return strip.items_.nth(strip.at_); }
            void operator++() { ++strip.at_; }
            bool operator==(Length end) const { return strip.at_ == end; }
        };
        Iterator begin() { return {*this}; }
        Length end() const { return items_.length; }

    private:
        Strips& whole_;
        View items_;
        Length at_;
    };

    View items() const { return items_; }
    bool remain() const { return done_ != items_.length; }
    /// Returns the next piece. Leaving a piece early ends the whole loop.
    Strip next() { return Strip(*this); }

private:
    std::atomic<std::uint16_t>& iterations_left_;
    View items_;
    Length done_ = 0;
};

template <class Items>
Strips(FairTurn const&, Items const& items) -> Strips<decltype(indexed(items))>;

} // namespace janus
