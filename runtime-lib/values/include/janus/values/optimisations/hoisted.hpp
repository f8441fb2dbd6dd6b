#pragma once
// Moves the bounds and sharing checks of a list out of a loop.

#include <cstdint>
#include <type_traits>

#include <janus/values/optimisations/indexed.hpp>
#include <janus/values/optimisations/unrolled.hpp>

namespace janus {

/// Used by generated code. Compiles the loop twice, once with and once without the knowledge that
/// its positions are in bounds (loop versioning).
template <class Loop> [[gnu::flatten]] inline void versioned(bool in_bounds, Loop loop)
{
    if (in_bounds) [[likely]] {
        loop(/*in_bounds=*/true);
    } else {
        loop(/*in_bounds=*/false);
    }
}

/// Used by generated code. Caches the address and the length of a list, or of its row `list[row]`,
/// for a loop that only reads and writes elements. Each access then needs at most one comparison.
/// If that fails, the access falls back to the list, so panics, copies and journal entries happen
/// as they would otherwise. `L` is const if the loop only reads.
template <class L, bool is_row> class Hoisted {
    using T = typename std::conditional_t<is_row, typename L::value_type, L>::value_type;

public:
    /// Looks up the elements of `list`, or those of `list[row]` if `is_row` is set.
    [[gnu::always_inline]] explicit Hoisted(L& list, Index row = 0) : list_(list), row_(row.value)
    {
        look_up();
    }

    /// Returns whether a position can be accessed directly.
    bool has(Index index) const { return static_cast<detail::Length>(index.value) < length_; }
    /// Returns whether `has` is true for all positions, which must be ascending.
    template <class Positions> bool has_all(Positions const& positions) const
    {
        auto const all = indexed(positions);
        return has(all.nth(0)) && has(all.nth(all.length - 1));
    }

    /// Returns an element for reading.
    [[gnu::always_inline]] T const& at(Index index, bool in_bounds = false) const
    {
        if (in_bounds || has(index)) [[likely]] {
            return first_[index.value];
        }
        if constexpr (std::is_const_v<L>) {
            ask(list_, row_, index);
            __builtin_unreachable(); // `ask` has panicked.
        } else if constexpr (is_row) {
            return list_.at(Index(row_, index.where))[index];
        } else {
            return list_.at(index);
        }
    }

    /// Returns an element for writing.
    [[gnu::always_inline]] T& own(Index index, bool in_bounds = false)
    {
        if (in_bounds || has(index)) [[likely]] {
            return first_[index.value];
        }
        T& element = ask(list_, row_, index);
        look_up();
        return element;
    }

private:
    [[gnu::noinline, gnu::cold]] static auto& ask(auto& list, std::int64_t row, Index index)
    {
        if constexpr (is_row) {
            return list[Index(row, index.where)][index];
        } else {
            return list[index];
        }
    }

    static bool stays(auto const& list) { return std::is_const_v<L> || list.elements_.is_own(); }

    [[gnu::always_inline]] void look_up()
    {
        if constexpr (!is_row) {
            take(list_);
        } else if (static_cast<detail::Length>(row_) < list_.elements_.size() && stays(list_)) {
            take(list_.begin()[row_]);
        }
    }

    [[gnu::always_inline]] void take(List<T> const& list)
    {
        first_ = list.elements_.data();
        length_ = stays(list) ? list.elements_.size() : 0;
    }

    L& list_;
    std::int64_t row_;
    T* first_ = nullptr;
    detail::Length length_ = 0; // 0 while a write would have to copy the elements
};

template <class L> Hoisted(L&) -> Hoisted<L, false>;
template <class L> Hoisted(L&, Index) -> Hoisted<L, true>;

} // namespace janus
