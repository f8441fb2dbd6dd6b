#pragma once
// Janus's lazy iterators: the type that `xs.iter()` returns, and the functions of `std.iter`.

#include <cstdint>
#include <memory>
#include <utility>

#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/string.hpp>
#include <janus/values/collections/sequence.hpp>
#include <janus/values/memory/deep_drop.hpp>

namespace janus {

namespace detail {

enum class Side : std::uint8_t { front, back };

/// What an iterator can do besides producing its first element. Each level includes those before
/// it.
enum class Traversal : std::uint8_t { forward, reversible, sized };

} // namespace detail

/// A lazy sequence. Adapters that produce elements do nothing until an element is requested, so
/// their functions must not wait. Copies share one position, so each element is returned only once.
/// An iterator belongs to one actor.
template <class T> class Iter : public Sequence<Iter<T>, T> {
    using Side = detail::Side;
    using Traversal = detail::Traversal;

public:
    /// A producer of elements. `next` returns null at the end.
    class Source {
    public:
        Source() = default;
        Source(Source const&) = delete;
        Source& operator=(Source const&) = delete;
        virtual ~Source() = default;
        /// Returns the next element, or null at the end.
        virtual Option<T> next() = 0;

    private:
        template <class> friend class Iter;

        // These two are called only if `traversal_` allows it.
        virtual Option<T> next_back() { return none; }
        virtual std::int64_t remaining() const { return 0; }

        Option<T> peeked_; // the first element, if `peek` has already produced it
        Traversal traversal_ = Traversal::forward;
        int unchecked_adapters_ = 0; // how many nest in a call of `next` without a stack check
    };

    /// Creates an iterator without elements.
    Iter() = default;
    /// Creates an iterator over the elements that `source` produces.
    explicit Iter(std::shared_ptr<Source> source) : source_(std::move(source)) {}
    /// Returns an iterator over the elements that a collection has now.
    template <class Items> static Iter over(Items const& items)
    {
        return two_sided(detail::Cursor(detail::as_sequence(items)), Traversal::sized,
                         [](auto& cursor, Side side) {
                             return side == Side::front ? cursor.next() : cursor.next_back();
                         });
    }
    static Iter over(Iter const& items) { return items; }

    /// Returns the next element, or null at the end.
    Option<T> next() const
    {
        detail::check_nesting();
        // An adapter's function may assign to the variable that holds this iterator.
        return source_ ? Iter(*this).pull() : Option<T>();
    }

    /// Returns the element that `next` will return, or null at the end.
    Option<T> peek() const
    {
        Iter const held(*this);
        Option<T> element = held.next();
        if (element.is_some()) {
            held.source_->peeked_ = element;
        }
        return element;
    }

    // The next four methods replace those of `Sequence`, so that `rev` stays lazy after them.

    /// Returns an iterator over `function(element)`.
    template <class F> auto map(F function) const
    {
        using U = detail::Returned<F, T const&>;
        return as_input().template derive<U>(
            traversal(), [function = std::move(function)](Iter& input, Side side) mutable {
                Option<T> const element = input.pull(side);
                return element.is_some() ? Option<U>(detail::value_of(function, *element))
                                         : Option<U>();
            });
    }
    /// Returns an iterator over the contents of the options that `function` returns.
    template <class F> auto filter_map(F function) const
    {
        using U = typename detail::Returned<F, T const&>::value_type;
        return as_input().template derive<U>(
            traversal() == Traversal::sized ? Traversal::reversible : traversal(),
            [function = std::move(function)](Iter& input, Side side) mutable {
                while (Option<T> const element = input.pull(side)) {
                    if (Option<U> found = function(*element)) {
                        return found;
                    }
                }
                return Option<U>();
            });
    }
    /// Returns an iterator over the elements for which `keep` is true.
    template <class F> Iter filter(F keep) const
    {
        return filter_map([keep = std::move(keep)](T const& element) mutable {
            return keep(element) ? Option<T>(element) : Option<T>();
        });
    }
    /// Returns an iterator over pairs of a position and its element.
    auto enumerate() const
    {
        using Pair = std::tuple<std::int64_t, T>;
        return as_input().template derive<Pair>(
            traversal() == Traversal::sized ? Traversal::sized : Traversal::forward,
            [index = std::int64_t{0}](Iter& input, Side side) mutable {
                Option<T> element = input.pull(side);
                if (element.is_none()) {
                    return Option<Pair>();
                }
                std::int64_t const at = side == Side::front ? index++ : index + input.remaining();
                return Option<Pair>(Pair(at, *std::move(element)));
            });
    }

    /// Returns an iterator over these elements followed by the elements of `other`.
    template <class Items> Iter chain(Items const& other) const
    {
        return Iter<Iter>::over(List<Iter>{*this, over(other)}).flatten();
    }

    /// Returns the elements in reverse order. If they can only be produced from the front, as after
    /// `take_while`, requesting the first one reads all of them.
    Iter rev() const
    {
        if (traversal() != Traversal::forward) {
            return as_input().template derive<T>(traversal(), [](Iter& input, Side side) {
                return input.pull(side == Side::front ? Side::back : Side::front);
            });
        }
        return Iter<Iter>::over(List<Iter>::filled(*this, 1)).flat_map([](Iter const& all) {
            return all.reversed();
        });
    }

    /// Replaces `Sequence::adapt`: runs the steps only as far as is needed for the next element.
    template <class Out, bool = false, class F, class Step> auto adapt(F function, Step step) const
    {
        using U = typename Out::value_type;
        Iter from = as_input();
        int const adapters = from.source_ ? from.source_->unchecked_adapters_ + 1 : 1;
        auto produce = [input = std::move(from), function = std::move(function), step,
                        rest = Iter<U>(), wants_more = true]() mutable {
            if (rest.source_) {
                if (Option<U> queued = rest.next()) {
                    return queued;
                }
            }
            while (wants_more) {
                Option<T> const element = input.pull();
                if (element.is_none()) {
                    break;
                }
                typename Iter<U>::Output out{{}, rest};
                wants_more = step(out, *element, detail::value_of(function, *element));
                if (out.first.is_some()) {
                    return Option<U>(*std::move(out.first));
                }
            }
            return Option<U>();
        };
        Iter<U> adapted = Iter<U>::calling(std::move(produce));
        adapted.source_->unchecked_adapters_ = adapters;
        return adapted;
    }

    /// The sentinel of a range-based `for` loop.
    struct End {};
    /// The iterator of a range-based `for` loop. It consumes the elements.
    class Position {
    public:
        /// Takes the first element from `from`.
        explicit Position(Iter from) : from_(std::move(from)), element_(from_.pull()) {}
        T const& operator*() const { return *element_; }
        Position& operator++()
        {
            element_ = from_.pull();
            return *this;
        }
        friend bool operator==(Position const& at, End) { return at.element_.is_none(); }

    private:
        Iter from_;
        Option<T> element_;
    };
    Position begin() const { return Position(*this); }
    End end() const { return {}; }

    String to_text() const { return "Iter"; }
    friend bool operator==(Iter const& a, Iter const& b) { return a.source_ == b.source_; }

private:
    template <class> friend class Iter;

    // Does what `next` does, for a handle that the program cannot reach.
    Option<T> pull(Side side = Side::front) const
    {
        if (!source_) {
            return none;
        }
        if (side == Side::front) {
            return source_->peeked_.is_some() ? source_->peeked_.take() : source_->next();
        }
        Option<T> element = source_->next_back();
        return element.is_some() ? std::move(element) : source_->peeked_.take();
    }
    Traversal traversal() const { return source_ ? source_->traversal_ : Traversal::forward; }
    // The iterator must be `sized`.
    std::int64_t remaining() const
    {
        detail::check_nesting();
        return source_->remaining() + (source_->peeked_.is_some() ? 1 : 0);
    }

    // Returns an adapter whose elements come from `produce(*this, side)`.
    template <class U, class Produce> Iter<U> derive(Traversal level, Produce produce) const
    {
        Iter<U> adapted = Iter<U>::two_sided(*this, level, std::move(produce));
        adapted.source_->unchecked_adapters_ = source_ ? source_->unchecked_adapters_ + 1 : 1;
        return adapted;
    }
    template <class Input, class Produce> class TwoSided final : public Source {
    public:
        TwoSided(Input input, Produce produce)
            : input_(std::move(input)), produce_(std::move(produce))
        {}
        Option<T> next() override { return produce_(input_, Side::front); }

    private:
        Option<T> next_back() override { return produce_(input_, Side::back); }
        std::int64_t remaining() const override { return input_.remaining(); }

        Input input_;
        Produce produce_;
    };
    template <class Input, class Produce>
    static Iter two_sided(Input input, Traversal level, Produce produce)
    {
        Iter made(std::make_shared<TwoSided<Input, Produce>>(std::move(input), std::move(produce)));
        made.source_->traversal_ = level;
        return made;
    }

    // A loop can stack any number of adapters. Only a long chain pays for checks of the stack.
    Iter as_input() const
    {
        constexpr int max_unchecked_adapters = 16;
        if (source_ && source_->unchecked_adapters_ >= max_unchecked_adapters) {
            return two_sided(*this, traversal(), [](Iter& input, Side side) {
                detail::check_nesting();
                return input.pull(side);
            });
        }
        return *this;
    }

    // What one step of an adapter has produced: at most one element, or an iterator.
    struct Output {
        Option<T> first;
        Iter& rest;

        void push(T element) { first.emplace(std::move(element)); }
        template <class Items> void push_lazily(Items const& items)
        {
            rest = over(items);
            first = rest.next();
        }
    };

    // Returns an iterator whose elements come from calls of `produce`.
    template <class Produce> static Iter calling(Produce produce)
    {
        class Calling final : public Source {
        public:
            explicit Calling(Produce from) : produce_(std::move(from)) {}
            Option<T> next() override { return produce_(); }

        private:
            Produce produce_;
        };
        return Iter(std::make_shared<Calling>(std::move(produce)));
    }

    detail::ChainedPtr<Source> source_;
};

// The functions of `std.iter`. Each accepts any collection.

/// Returns an iterator over the elements.
template <class Items> auto iter_from(Items const& items)
{
    return Iter<typename Items::value_type>::over(items);
}
/// Returns an iterator over `function(element)`.
template <class Items, class F> auto iter_map(Items const& items, F function)
{
    return iter_from(items).map(std::move(function));
}
/// Returns an iterator over the elements for which `keep` is true.
template <class Items, class F> auto iter_filter(Items const& items, F keep)
{
    return iter_from(items).filter(std::move(keep));
}
/// Returns an iterator over the first `count` elements.
template <class Items> auto iter_take(Items const& items, std::int64_t count)
{
    return iter_from(items).take(count);
}
/// Returns an iterator over the elements after the first `count`.
template <class Items> auto iter_skip(Items const& items, std::int64_t count)
{
    return iter_from(items).skip(count);
}
/// Combines the elements from left to right, beginning with `start`.
template <class Items, class A, class F> A iter_fold(Items const& items, A start, F&& function)
{
    return iter_from(items).fold(std::move(start), function);
}

} // namespace janus
