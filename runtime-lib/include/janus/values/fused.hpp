#pragma once
// Fused: `xs.map(f).filter(g).sum()` as one loop, without the lists in between. Each element goes
// through all steps before the next one. A view for one expression.

#include <cstdint>
#include <source_location>
#include <type_traits>
#include <utility>

#include <janus/list.hpp>

namespace janus {

// `Feed` calls a function with each T.
template <class T, class Feed> class Fused {
public:
    explicit Fused(Feed feed) : feed_(std::move(feed)) {}

    template <class F> auto map(F const& function) const
    {
        return then<detail::ValueOf<F const&, T const&>>([&](auto const& next) {
            feed_([&](T const& element) { next(detail::value_of(function, element)); });
        });
    }
    template <class F> auto filter(F const& keep) const
    {
        return then<T>([&](auto const& next) {
            feed_([&](T const& element) {
                if (keep(element)) {
                    next(element);
                }
            });
        });
    }

    template <class A, class F> A fold(A total, F const& function) const
    {
        feed_([&](T const& element) { total = function(std::move(total), element); });
        return total;
    }
    T sum(std::source_location where = std::source_location::current()) const
    {
        return fold(T{}, [where](T total, T element) { return janus::add(total, element, where); });
    }
    std::int64_t len() const
    {
        return fold(std::int64_t{0}, [](std::int64_t seen, T const&) { return seen + 1; });
    }
    std::int64_t count() const { return len(); }
    List<T> to_list() const
    {
        List<T> made;
        feed_([&made](T const& element) { made.push(element); });
        return made;
    }

private:
    template <class U, class Next> static auto then(Next next) { return Fused<U, Next>(next); }

    Feed feed_;
};

template <class Items> auto fused(Items const& items)
{
    auto feed = [&items](auto const& next) {
        for (auto const& element : items) {
            next(element);
        }
    };
    return Fused<std::remove_cvref_t<decltype(*items.begin())>, decltype(feed)>(feed);
}

} // namespace janus
