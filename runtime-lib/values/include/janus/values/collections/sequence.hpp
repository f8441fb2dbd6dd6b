#pragma once
// The methods that all collections and iterators share.

#include <cstdint>
#include <source_location>
#include <tuple>
#include <type_traits>
#include <utility>

#include <janus/option.hpp>
#include <janus/values/arithmetic/checked.hpp>
#include <janus/values/collections/elements.hpp>
#include <janus/values/collections/index.hpp>
#include <janus/values/comparison/order.hpp>
#include <janus/values/forward.hpp>
#include <janus/values/language/callbacks.hpp>

namespace janus {

/// Provides adapters to a collection or iterator `Self`, which derives from this class and has
/// `begin()` and `end()`. A method that takes a function calls it in order for the elements as they
/// were when the method was called, so the function may change the collection. If the function
/// returns a `Task`, the method returns a `Task` of its result.
template <class Self, class T> class Sequence {
public:
    using value_type = T;

    // -- Adapters that produce elements: a list for a collection, an iterator for an iterator.

    /// Returns `function(element)` for each element.
    template <class F> auto map(F function) const
    {
        using U = detail::Returned<F, T const&>;
        return self().template adapt<List<U>, true>(std::move(function),
                                                    [](auto& out, T const&, U value) {
                                                        out.push(std::move(value));
                                                        return true;
                                                    });
    }
    /// Returns the elements for which `keep` is true. A set stays a set, and a map stays a map.
    template <class F> auto filter(F keep) const
    {
        constexpr bool has_keys = requires { typename Self::key_type; };
        return keep_if<std::conditional_t<has_keys, Self, List<T>>>(std::move(keep));
    }
    /// Returns the contents of the options that `function` returns, without the empty ones.
    template <class F> auto filter_map(F function) const { return flat_map(std::move(function)); }
    /// Concatenates the collections that `function` returns.
    template <class F> auto flat_map(F function) const
    {
        using Inner = detail::Returned<F, T const&>;
        using U = typename Inner::value_type;
        return self().template adapt<List<U>>(std::move(function),
                                              [](auto& out, T const&, Inner inner) {
                                                  if constexpr (!std::is_same_v<Inner, Option<U>>) {
                                                      detail::add_all(out, inner);
                                                  } else if (inner.is_some()) {
                                                      out.push(*std::move(inner));
                                                  }
                                                  return true;
                                              });
    }
    /// Concatenates elements that are collections or options.
    auto flatten() const
    {
        return flat_map([](T const& inner) { return inner; });
    }
    /// Returns at most the first `count` elements.
    auto take(std::int64_t count) const
    {
        return (count > 0 ? self() : Self())
            .template adapt<List<T>>([count](T const&) mutable { return --count > 0; },
                                     [](auto& out, T const& element, bool wants_more) {
                                         out.push(element);
                                         return wants_more;
                                     });
    }
    /// Returns the elements before the first one for which `holds` is false.
    template <class F> auto take_while(F holds) const
    {
        return self().template adapt<List<T>>(std::move(holds),
                                              [](auto& out, T const& element, bool held) {
                                                  if (held) {
                                                      out.push(element);
                                                  }
                                                  return held;
                                              });
    }
    /// Returns the elements after the first `count`.
    auto skip(std::int64_t count) const
    {
        return keep_if<List<T>>(
            [count, seen = std::int64_t{0}](T const&) mutable { return seen++ >= count; });
    }
    /// Returns the elements from the first one for which `holds` is false.
    template <class F> auto skip_while(F holds) const
    {
        return keep_if<List<T>>([holds, is_past = false](T const& element) mutable {
            auto const note = [&is_past](bool held) { return is_past = !held; };
            return is_past ? detail::without_call<F, T>(true)
                           : detail::call_then(holds, note, element);
        });
    }
    /// Returns the elements at 0, `step`, `2 * step` and so on. Panics with P001 if `step < 1`.
    auto step_by(Index step) const
    {
        return keep_if<List<T>>([every = step.at_least_one("step_by"), seen = std::int64_t{0}](
                                    T const&) mutable { return seen++ % every == 0; });
    }
    /// Returns pairs of a position and its element.
    auto enumerate() const
    {
        return map([index = std::int64_t{0}](T const& element) mutable {
            return std::tuple<std::int64_t, T>(index++, element);
        });
    }
    /// Returns pairs of elements at equal positions, until either side ends.
    template <class Items> auto zip(Items const& other) const
    {
        using U = typename Items::value_type;
        return self().template adapt<List<std::tuple<T, U>>>(
            [partners = detail::cursor_of(other)](T const&) mutable { return partners.next(); },
            [](auto& out, T const& element, Option<U> const& partner) {
                if (partner.is_some()) {
                    out.push(std::tuple<T, U>(element, *partner));
                }
                return partner.is_some();
            });
    }
    /// Returns these elements followed by the elements of `other`.
    template <class Items> List<T> chain(Items const& other) const
    {
        List<T> both = self().to_list();
        detail::add_all(both, other);
        return both;
    }
    /// Returns the elements in reverse order.
    List<T> rev() const { return reversed(); }

    // -- Searching and folding.

    /// Calls `function` for each element.
    template <class F> auto each(F function) const
    {
        return detail::then(
            scan(Unit{}, std::move(function), [](Unit, T const&, auto const&) { return true; }),
            [](Unit) {});
    }
    /// Computes `total = function(total, element)` for each element, beginning with `start`.
    template <class A, class F> auto fold(A start, F function) const
    {
        return detail::walk(
            self(), std::move(start),
            [function](A& total, T const& element) mutable {
                return function(std::move(total), element);
            },
            [](A& total, T const&, auto next) {
                total = std::move(next);
                return true;
            });
    }
    /// Returns whether `holds` is true for some element, and stops at the first such element.
    template <class F> auto any(F holds) const
    {
        return scan(false, std::move(holds), [](bool& found, T const&, bool held) {
            found = held;
            return !found;
        });
    }
    /// Returns whether `holds` is true for all elements, and stops at the first mismatch.
    template <class F> auto all(F holds) const
    {
        return scan(true, std::move(holds),
                    [](bool& so_far, T const&, bool held) { return so_far = held; });
    }
    /// Returns the first element for which `wanted` is true, or null.
    template <class F> auto find(F wanted) const
    {
        return scan(Option<T>(), std::move(wanted), [](auto& found, T const& element, bool held) {
            if (held) {
                found.emplace(element);
            }
            return !held;
        });
    }
    /// Returns the first result of `function` that is not null, or null.
    template <class F> auto find_map(F function) const
    {
        using Found = detail::Returned<F, T const&>;
        return scan(Found(), std::move(function), [](Found& found, T const&, Found value) {
            found = std::move(value);
            return found.is_none();
        });
    }
    /// Returns the position of the first element for which `wanted` is true, or null.
    template <class F> auto position(F wanted) const
    {
        return scan(Option<std::int64_t>(), std::move(wanted),
                    [index = std::int64_t{0}](auto& found, T const&, bool held) mutable {
                        if (held) {
                            found.emplace(index);
                        }
                        ++index;
                        return !held;
                    });
    }
    /// Returns the last element, or null if there is none.
    Option<T> last() const
    {
        Option<T> latest;
        self().feed([&latest](T const& element) {
            latest.emplace(element);
            return true;
        });
        return latest;
    }
    /// Returns whether some element equals `wanted`.
    bool contains(T const& wanted) const
    {
        return !self().feed([&wanted](T const& element) { return !(element == wanted); });
    }
    /// Returns the number of elements.
    std::int64_t count() const
    {
        if constexpr (detail::HasLength<Self>) {
            return self().len();
        } else {
            return count([](T const&) { return true; });
        }
    }
    /// Returns the number of elements for which `holds` is true.
    template <class F> auto count(F holds) const
    {
        return scan(std::int64_t{0}, std::move(holds), [](std::int64_t& seen, T const&, bool held) {
            seen += held ? 1 : 0;
            return true;
        });
    }
    /// Returns the sum of the elements. Panics with P002 if an integer overflows.
    T sum(std::source_location where = std::source_location::current()) const
    {
        T total{};
        self().feed([&total, where](T const& element) {
            total = janus::add(total, element, where);
            return true;
        });
        return total;
    }
    /// Returns the product of the elements, or 1 for none. Panics with P002 if an integer
    /// overflows.
    T product(std::source_location where = std::source_location::current()) const
    {
        return fold(T{1},
                    [where](T total, T element) { return janus::multiply(total, element, where); });
    }

    // -- Extremes. Each method returns null if there are no elements.

    /// Returns the first of the smallest elements.
    Option<T> min() const { return extreme<false>(); }
    /// Returns the first of the largest elements.
    Option<T> max() const { return extreme<true>(); }
    /// Returns the first of the smallest elements according to `order`; see `List::sort_by`.
    template <class F> auto min_by(F order) const { return extreme_by<false>(std::move(order)); }
    /// Returns the last of the largest elements according to `order`, as Rust does.
    template <class F> auto max_by(F order) const { return extreme_by<true>(std::move(order)); }
    /// Returns the first element with the smallest key.
    template <class F> auto min_by_key(F key) const { return extreme_by_key<false>(key); }
    /// Returns the last element with the largest key, as Rust does.
    template <class F> auto max_by_key(F key) const { return extreme_by_key<true>(key); }

    // -- Collecting.

    /// Returns the elements as a list.
    List<T> to_list() const { return collect<List<T>>(); }
    /// Returns the values of elements that are results, or the first error, at which it stops.
    auto try_collect() const
    {
        using Values = List<typename T::value_type>;
        Result<Values, typename T::error_type> all(Values{});
        self().feed([&all](T const& element) {
            if (element.is_ok()) {
                all->push(*element);
            } else {
                all = element.failure();
            }
            return element.is_ok();
        });
        return all;
    }
    /// Returns the elements as a set.
    auto to_set() const { return collect<Set<T>>(); }
    /// Returns a map of elements that are pairs. A repeated key has its last value.
    auto to_map() const
    {
        return collect<HashMap<std::tuple_element_t<0, T>, std::tuple_element_t<1, T>>>();
    }
    /// Returns two lists for elements that are pairs: their first parts, and their second parts.
    auto unzip() const
    {
        std::tuple<List<std::tuple_element_t<0, T>>, List<std::tuple_element_t<1, T>>> parts;
        self().feed([&parts](T const& pair) {
            std::get<0>(parts).push(std::get<0>(pair));
            std::get<1>(parts).push(std::get<1>(pair));
            return true;
        });
        return parts;
    }
    /// Returns two lists: the elements for which `holds` is true, and the others.
    template <class F> auto partition(F holds) const
    {
        return scan(std::tuple<List<T>, List<T>>(), std::move(holds),
                    [](auto& parts, T const& element, bool held) {
                        (held ? std::get<0>(parts) : std::get<1>(parts)).push(element);
                        return true;
                    });
    }
    /// Returns a map from each result of `key_of` to the list of elements with that key.
    template <class F> auto group_by(F key_of) const
    {
        using K = detail::Returned<F, T const&>;
        return scan(HashMap<K, List<T>>(), std::move(key_of),
                    [](auto& groups, T const& element, K const& key) {
                        groups.slot(key).push(element);
                        return true;
                    });
    }
    /// Returns a list of the elements in reverse order.
    List<T> reversed() const
    {
        List<T> elements = self().to_list();
        elements.reverse();
        return elements;
    }
    /// Returns a list of the elements, sorted as by `List::sort`.
    List<T> sorted() const
    {
        List<T> elements = self().to_list();
        elements.sort();
        return elements;
    }
    /// Returns a list of the elements, sorted as by `List::sort_by`.
    template <class F> auto sorted_by(F order) const
    {
        return List<T>::in_order(self().to_list(), std::move(order));
    }
    /// Returns a list that is sorted stably by `key_of`, which is called once for each element.
    template <class F> auto sorted_by_key(F key_of) const
    {
        using K = detail::Returned<F, T const&>;
        using Keyed = std::tuple<K, T>;
        auto keyed = scan(List<Keyed>(), std::move(key_of), [](auto& all, T const& element, K key) {
            all.push(Keyed(std::move(key), element));
            return true;
        });
        return detail::then(std::move(keyed), [](List<Keyed> all) {
            all.sort_with([](Keyed const& a, Keyed const& b) {
                return detail::comes_before(std::get<0>(a), std::get<0>(b));
            });
            return all.map([](Keyed const& one) { return std::get<1>(one); });
        });
    }
    /// Concatenates the texts of the elements with `separator` between them.
    String join(String const& separator) const; // defined in text.hpp
    /// Returns a lazy iterator over the elements.
    Iter<T> iter() const { return Iter<T>::over(self()); }

    // -- The primitives of the methods above. Iterators and fused chains replace them.

    /// Calls `sink` for each element until it returns false. Returns true if it never did.
    template <class Sink> bool feed(Sink const& sink) const
    {
        for (T const& element : self()) {
            if (!sink(element)) {
                return false;
            }
        }
        return true;
    }
    /// Returns the `Out` that `step(out, element, function(element))` fills until it returns false.
    template <class Out, bool keeps_length = false, class F, class Step>
    auto adapt(F function, Step step) const
    {
        Out out;
        if constexpr (keeps_length) {
            out.reserve(self().len());
        }
        return scan(std::move(out), std::move(function), std::move(step));
    }

protected:
    /// Returns the elements for which `keep` is false.
    template <class F> auto rejected_by(F keep) const
    {
        return scan(List<T>(), std::move(keep), [](auto& rejected, T const& element, bool kept) {
            if (!kept) {
                rejected.push(element);
            }
            return true;
        });
    }

private:
    constexpr Self const& self() const { return static_cast<Self const&>(*this); }

    template <class State, class F, class Step> auto scan(State state, F function, Step step) const
    {
        return detail::walk(self(), std::move(state), detail::OnElement<F>{std::move(function)},
                            std::move(step));
    }
    template <class Out, class F> auto keep_if(F keep) const
    {
        return self().template adapt<Out>(std::move(keep),
                                          [](auto& out, T const& element, bool kept) {
                                              if (kept) {
                                                  detail::add_element(out, element);
                                              }
                                              return true;
                                          });
    }
    template <class Out> Out collect() const
    {
        Out out;
        if constexpr (detail::HasLength<Self> && std::is_same_v<Out, List<T>>) {
            out.reserve(self().len());
        }
        self().feed([&out](T const& element) {
            detail::add_element(out, element);
            return true;
        });
        return out;
    }
    template <bool largest> Option<T> extreme() const
    {
        Option<T> best;
        self().feed([&best](T const& element) {
            if (best.is_none() || (largest ? detail::comes_before(*best, element)
                                           : detail::comes_before(element, *best))) {
                best.emplace(element);
            }
            return true;
        });
        return best;
    }
    template <bool largest, class F> auto extreme_by(F order) const
    {
        return detail::walk(
            self(), Option<T>(),
            [order](Option<T>& best, T const& element) mutable {
                return best.is_some()
                           ? detail::call_then(order, detail::MeansLess{}, element, *best)
                           : detail::without_call<F, T, T>(!largest);
            },
            [](Option<T>& best, T const& element, bool is_less) {
                if (is_less != largest) {
                    best.emplace(element);
                }
                return true;
            });
    }
    template <bool largest, class F> auto extreme_by_key(F key_of) const
    {
        using K = detail::Returned<F, T const&>;
        return scan(Option<T>(), std::move(key_of),
                    [best_key = Option<K>()](Option<T>& best, T const& element, K key) mutable {
                        if (best.is_none() || detail::comes_before(key, *best_key) != largest) {
                            best_key.emplace(std::move(key));
                            best.emplace(element);
                        }
                        return true;
                    });
    }
};

} // namespace janus
