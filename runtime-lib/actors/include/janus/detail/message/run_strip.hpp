#pragma once
// Runs one strip of a strip-mined loop (see strips.hpp), with the loop's body given as a lambda:
//
//     for (auto strips = Strips(turn, range_until(0, n)); strips.remain();) {
//         co_await turn;
//         run_strip(strips, [&](std::int64_t i, auto& xs_elements, auto& total, bool in_bounds) {
//             total += xs_elements.at(i, in_bounds);
//         }, hoist(xs, loop_counter), promote(sum));
//     }
//
// This header holds the optimisations of tight loops, so that generated code need not repeat them.

#include <cstddef>
#include <tuple>
#include <type_traits>
#include <utility>

#include <janus/detail/message/strips.hpp>
#include <janus/values/optimisations/hoisted.hpp>
#include <janus/values/optimisations/unrolled.hpp>

namespace janus {

namespace detail {

struct LoopCounter {};
struct WholeList {};

// `load` turns each argument of `run_strip` into a local, whose `value` the body receives.
template <class Number> struct LocalNumber {
    static constexpr bool checks_bounds = false;
    static constexpr bool in_bounds = true;

    Number& variable;
    Number value;

    void store() const { variable = value; }
};

template <class Elements, bool has_indices> struct LocalList {
    static constexpr bool checks_bounds = has_indices;

    Elements value;
    bool in_bounds;

    void store() const {}
};

template <class Number> struct NumberToPromote {
    Number& variable;

    LocalNumber<Number> load(auto const&) const { return {variable, variable}; }
};

[[gnu::always_inline]] inline bool is_in_bounds(auto const& list, auto const& strips, auto index)
{
    if constexpr (std::is_same_v<decltype(index), LoopCounter>) {
        return list.has_all(strips.items());
    } else {
        return list.has(index);
    }
}

template <class L, class Row, class... Indices> struct ListToHoist {
    static constexpr bool is_row = !std::is_same_v<Row, WholeList>;

    L& list;
    Row row;
    std::tuple<Indices...> indices;

    [[gnu::always_inline]] auto load(auto const& strips) const
    {
        LocalList<Hoisted<L, is_row>, sizeof...(Indices) != 0> local{look_up(),
                                                                     /*in_bounds=*/false};
        local.in_bounds = has_indices(local.value, strips, std::index_sequence_for<Indices...>());
        return local;
    }

private:
    [[gnu::always_inline]] Hoisted<L, is_row> look_up() const
    {
        if constexpr (is_row) {
            return Hoisted<L, true>(list, row);
        } else {
            return Hoisted<L, false>(list);
        }
    }

    template <std::size_t... at>
    [[gnu::always_inline]] bool has_indices([[maybe_unused]] auto const& hoisted,
                                            [[maybe_unused]] auto const& strips,
                                            std::index_sequence<at...>) const
    {
        return (is_in_bounds(hoisted, strips, std::get<at>(indices)) && ...);
    }
};

template <class View, class Body, class... Locals>
[[gnu::always_inline, gnu::flatten]] inline void iterate_strip(Strips<View>& strips,
                                                               Body const& body, Locals&&... locals)
{
    JANUS_UNROLLED
    for (auto&& item : strips.next()) {
        if constexpr (std::is_void_v<decltype(body(item, locals...))>) {
            body(item, locals...);
        } else if (!body(item, locals...)) {
            break;
        }
    }
}

// Takes the body and the locals by value, so that the compiler can keep them in registers.
template <class View, class Body, class... Locals>
[[gnu::always_inline]] inline void run_strip_with(Strips<View>& strips, Body const body,
                                                  Locals... locals)
{
    if constexpr (!(Locals::checks_bounds || ...)) {
        iterate_strip(strips, body, locals.value...);
    } else if ((locals.in_bounds && ...)) [[likely]] {
        iterate_strip(strips, body, locals.value..., /*in_bounds=*/true);
    } else {
        iterate_strip(strips, body, locals.value..., /*in_bounds=*/false);
    }
    (locals.store(), ...);
}

} // namespace detail

/// Stands for all values of the loop's variable among the indices of `hoist` and `hoist_row`.
inline constexpr detail::LoopCounter loop_counter;

/// Makes `run_strip` pass a copy of `variable`, and write it back after the strip. A panic skips
/// the write (scalar promotion).
template <class Number> detail::NumberToPromote<Number> promote(Number& variable)
{
    return {variable};
}

/// Makes `run_strip` pass `list` as a `Hoisted`, and check `indices` once before the strip.
template <class L, class... Indices>
detail::ListToHoist<L, detail::WholeList, Indices...> hoist(L& list, Indices... indices)
{
    return {list, {}, {indices...}};
}

/// Works like `hoist`, for the inner list `list[row]`.
template <class L, class Row, class... Indices>
detail::ListToHoist<L, Row, Indices...> hoist_row(L& list, Row row, Indices... indices)
{
    return {list, row, {indices...}};
}

/// Calls `body` for each item of the next strip. A body that returns `false` ends the whole loop.
///
/// The body receives the item and one argument for each of `variables`. If any of those has indices
/// to check, the loop is compiled twice, and a last argument says whether all are in bounds.
/// The function is never inlined, because g++ keeps all variables of a coroutine in memory.
template <class View, class Body, class... Variables>
[[gnu::noinline, gnu::flatten]] void run_strip(Strips<View>& strips, Body const& body,
                                               Variables const&... variables)
{
    detail::run_strip_with(strips, body, variables.load(strips)...);
}

} // namespace janus
