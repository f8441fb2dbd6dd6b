#pragma once
// Loop fusion for chains of adapters.

#include <cstdint>
#include <utility>

#include <janus/list.hpp>
#include <janus/values/collections/sequence.hpp>

namespace janus {

/// Used by generated code. Runs a chain such as `xs.map(f).filter(g).sum()` as one loop without
/// intermediate lists. It is a view that lives for one expression, and its functions must not wait.
/// `Feed` is a callable with the contract of `Sequence::feed`.
template <class T, class Feed> class Fused : public Sequence<Fused<T, Feed>, T> {
public:
    /// Creates a view of the elements that `source` produces.
    explicit Fused(Feed source) : feed_(std::move(source)) {}

    /// Runs the chain and returns the number of elements.
    std::int64_t len() const { return this->count(); }

    /// Runs the chain and passes its elements to `sink`; see `Sequence::feed`.
    template <class Sink> bool feed(Sink const& sink) const { return feed_(sink); }

    // These replace the methods of `Sequence`: what one produces goes straight to the next.

    template <class F> auto map(F function) const
    {
        return then<detail::Returned<F, T const&>>([function](auto& sink, auto const& element) {
            return sink(detail::value_of(function, element));
        });
    }
    template <class F> auto filter(F keep) const
    {
        return then<T>(
            [keep](auto& sink, auto const& element) { return !keep(element) || sink(element); });
    }
    /// A pair refers to its element, which is copied only for a function that takes the whole pair.
    auto enumerate() const
    {
        return then<std::tuple<std::int64_t, T>>(
            [index = std::int64_t{0}](auto& sink, auto const& element) mutable {
                return sink(std::tuple<std::int64_t, decltype(element)>(index++, element));
            });
    }

private:
    template <class U, class Step> auto then(Step step) const
    {
        auto source = [input = feed_, step](auto const& sink) {
            Step running = step;
            return input([&](auto const& element) -> bool { return running(sink, element); });
        };
        return Fused<U, decltype(source)>(std::move(source));
    }

    Feed feed_;
};

/// Used by generated code. Starts a fused chain over `items`, which must outlive the chain.
template <class Items> auto fused(Items const& items)
{
    auto source = [&items](auto const& sink) { return items.feed(sink); };
    return Fused<typename Items::value_type, decltype(source)>(source);
}

} // namespace janus
