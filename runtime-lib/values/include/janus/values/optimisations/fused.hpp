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
    /// Replaces `Sequence::adapt`: what a step produces goes straight to the next step.
    template <class Out, bool = false, class F, class Step> auto adapt(F function, Step step) const
    {
        using U = typename Out::value_type;
        auto source = [input = feed_, function, step](auto const& sink) {
            return input([&](T const& element) {
                Output<U, decltype(sink)> out{sink};
                return step(out, element, detail::value_of(function, element)) && out.wants_more;
            });
        };
        return Fused<U, decltype(source)>(std::move(source));
    }

private:
    template <class U, class Sink> struct Output {
        Sink sink;
        bool wants_more = true;

        void push(U const& element) { wants_more = wants_more && sink(element); }
    };

    Feed feed_;
};

/// Used by generated code. Starts a fused chain over `items`, which must outlive the chain.
template <class Items> auto fused(Items const& items)
{
    auto source = [&items](auto const& sink) { return items.feed(sink); };
    return Fused<typename Items::value_type, decltype(source)>(source);
}

} // namespace janus
