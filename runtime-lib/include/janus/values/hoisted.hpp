#pragma once
// Hoisted: the elements of a list, or of its row `list[row]`, for a loop that does nothing to the
// list but read and write those. Where they are and whether they are shared is looked up before the
// loop; each access is left with one comparison at most. Where that fails the list itself is asked,
// so panics, copies and journals come exactly when they would have.

#include <cstdint>
#include <type_traits>
#include <utility>

#include <janus/values/indexed.hpp>
#include <janus/values/unrolled.hpp>

namespace janus {

// Has the loop compiled twice: told that its positions are in bounds, and not (loop versioning).
template <class Loop> [[gnu::flatten]] inline void versioned(bool in_bounds, Loop loop)
{
    if (in_bounds) [[likely]] {
        loop(true);
    } else {
        loop(false);
    }
}

// `L` is const if the loop only reads.
template <class L, bool is_row> class Hoisted {
    using T = typename std::conditional_t<is_row, typename L::value_type, L>::value_type;

public:
    [[gnu::always_inline]] explicit Hoisted(L& list, Index row = 0) : list_(list), row_(row.value)
    {
        look_up();
    }

    bool has(Index index) const { return static_cast<detail::Length>(index.value) < length_; }
    // Ascending ones.
    template <class Positions> bool has_all(Positions const& positions) const
    {
        auto const all = indexed(positions);
        return has(all.nth(0)) && has(all.nth(all.length - 1));
    }

    [[gnu::always_inline]] T const& at(Index index, bool in_bounds = false) const
    {
        if (in_bounds || has(index)) [[likely]] {
            return first_[index.value];
        }
        if constexpr (std::is_const_v<L>) {
            ask(list_, row_, index);
            __builtin_unreachable(); // it has panicked
        } else if constexpr (is_row) {
            return list_.at(Index(row_, index.where))[index];
        } else {
            return list_.at(index);
        }
    }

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
    detail::Length length_ = 0; // none while a write would move them
};

template <class L> Hoisted(L&) -> Hoisted<L, false>;
template <class L> Hoisted(L&, Index) -> Hoisted<L, true>;

} // namespace janus
