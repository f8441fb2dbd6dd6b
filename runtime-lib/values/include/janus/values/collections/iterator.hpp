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

    // A producer of elements.
    struct Source {
        Source() = default;
        Source(Source const&) = delete;
        Source& operator=(Source const&) = delete;
        virtual ~Source() = default;
        // Returns the next element, or null at the end. The element is either made in `slot`, which
        // is empty, or lent by a collection that this source keeps alive, so that an adapter which
        // only passes an element on does not copy it.
        virtual T const* lend(Option<T>& slot, Side side) = 0;
        virtual std::int64_t remaining() const = 0; // is called only if `traversal` allows it

        Option<T> peeked; // the first element, if `peek` has already produced it
        Traversal traversal = Traversal::forward;
        int unchecked_adapters = 0; // how many nest in a call of `lend` without a stack check
    };

public:
    /// Creates an iterator without elements.
    Iter() = default;
    /// Returns an iterator over the contents of the options that `produce` returns.
    template <class Produce> static Iter calling(Produce produce)
    {
        return Iter().template derive<T>(
            Traversal::forward,
            [produce = std::move(produce)](Iter&, Option<T>& slot, Side) mutable {
                return hold(slot, produce());
            });
    }
    /// Returns an iterator over the elements that a collection has now.
    template <class Items> static Iter over(Items const& items)
    {
        return two_sided(
            detail::Cursor(detail::as_sequence(items)), Traversal::sized,
            [](auto& cursor, Option<T>& slot, Side side) { return cursor.lend(slot, side); });
    }
    static Iter over(Iter const& items) { return items; }

    /// Returns the next element, or null at the end.
    Option<T> next() const
    {
        detail::check_nesting();
        Iter const held(
            *this); // An adapter's function may assign to the variable of this iterator.
        Option<T> slot;
        if constexpr (T const* const element = held.pull(slot); detail::Copyable<T>) {
            if (element != nullptr && slot.is_none()) {
                slot.emplace(*element);
            }
        }
        return slot;
    }

    /// Returns the element that `next` will return, or null at the end.
    Option<T> peek() const
    {
        Iter const held(*this);
        Option<T> element = held.next();
        if (element.is_some()) {
            held.source_->peeked = element;
        }
        return element;
    }

    // The next four methods replace those of `Sequence`, so that `rev` stays lazy after them.

    /// Returns an iterator over `function(element)`.
    template <class F> auto map(F function) const
    {
        using U = detail::Returned<F, T const&>;
        return as_input().template derive<U>(
            traversal(),
            [function = std::move(function)](Iter& input, Option<U>& slot, Side side) mutable {
                Option<T> own;
                T const* const element = input.pull(own, side);
                return element ? &slot.emplace(detail::value_of(function, *element)) : nullptr;
            });
    }
    /// Returns an iterator over the contents of the options that `function` returns.
    template <class F> auto filter_map(F function) const
    {
        using U = typename detail::Returned<F, T const&>::value_type;
        return select<U>(
            [function = std::move(function)](Iter& input, Option<U>& slot, Side side) mutable {
                Option<T> own;
                while (T const* const element = input.pull(own, side)) {
                    if (Iter<U>::hold(slot, function(*element)) != nullptr) {
                        break;
                    }
                }
                return slot.is_some() ? &*slot : nullptr;
            });
    }
    /// Returns an iterator over the elements for which `keep` is true.
    template <class F> Iter filter(F keep) const
    {
        return select<T>([keep = std::move(keep)](Iter& input, Option<T>& slot, Side side) mutable {
            T const* element = input.pull(slot, side);
            while (element != nullptr && !keep(*element)) {
                element = input.pull(slot, side);
            }
            return element;
        });
    }
    /// Returns an iterator over pairs of a position and its element.
    auto enumerate() const
    {
        using Pair = std::tuple<std::int64_t, T>;
        return as_input().template derive<Pair>(
            traversal() == Traversal::sized ? Traversal::sized : Traversal::forward,
            [index = std::int64_t{0}](Iter& input, Option<Pair>& slot, Side side) mutable -> Pair* {
                Option<T> own;
                T const* const element = input.pull(own, side);
                if (element == nullptr) {
                    return nullptr;
                }
                std::int64_t const at = side == Side::front ? index++ : index + input.remaining();
                return own.is_some() ? &slot.emplace(at, *std::move(own))
                                     : &slot.emplace(at, *element);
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
            return as_input().template derive<T>(
                traversal(), [](Iter& input, Option<T>& slot, Side side) {
                    return input.pull(slot, side == Side::front ? Side::back : Side::front);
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
        return as_input().template derive<U>(
            Traversal::forward, [function = std::move(function), step, rest = Iter<U>(),
                                 wants_more = true](Iter& input, Option<U>& slot, Side) mutable {
                typename Iter<U>::Output out{slot, rest};
                if (rest.source_) {
                    out.first = Iter<U>::hold(slot, rest.next());
                }
                for (Option<T> own; out.first == nullptr && wants_more;) {
                    T const* const element = input.pull(own);
                    if (element == nullptr) {
                        break;
                    }
                    out.lent = own.is_none() ? element : nullptr;
                    wants_more = step(out, *element, detail::value_of(function, *element));
                }
                return out.first;
            });
    }

    /// The sentinel of a range-based `for` loop.
    struct End {};
    /// The iterator of a range-based `for` loop. It consumes the elements.
    class Position {
    public:
        /// Takes the first element from `from`.
        explicit Position(Iter from) : from_(std::move(from)), element_(from_.pull(slot_)) {}
        T const& operator*() const { return slot_.is_some() ? *slot_ : *element_; }
        Position& operator++()
        {
            element_ = from_.pull(slot_);
            return *this;
        }
        friend bool operator==(Position const& at, End) { return at.element_ == nullptr; }

    private:
        Iter from_;
        Option<T> slot_;
        T const* element_; // is read only if lent, because a move does not adjust it
    };
    Position begin() const { return Position(*this); }
    End end() const { return {}; }

    String to_text() const { return "Iter"; }
    friend bool operator==(Iter const& a, Iter const& b) { return a.source_ == b.source_; }

private:
    template <class> friend class Iter;

    explicit Iter(std::shared_ptr<Source> source) : source_(std::move(source)) {}

    // Works like `Source::lend`, for a handle that the program cannot reach.
    T const* pull(Option<T>& slot, Side side = Side::front) const
    {
        slot.reset();
        if (!source_) {
            return nullptr;
        }
        if (side == Side::back || source_->peeked.is_none()) [[likely]] {
            if (T const* const element = source_->lend(slot, side);
                element || side == Side::front) {
                return element;
            }
        }
        return hold(slot, source_->peeked.take());
    }
    static T const* hold(Option<T>& slot, Option<T> element)
    {
        return element.is_some() ? &slot.emplace(*std::move(element)) : nullptr;
    }
    Traversal traversal() const { return source_ ? source_->traversal : Traversal::forward; }
    // The iterator must be `sized`.
    std::int64_t remaining() const
    {
        detail::check_nesting();
        return source_->remaining() + (source_->peeked.is_some() ? 1 : 0);
    }

    // Returns an adapter whose elements come from `produce(*this, slot, side)`.
    template <class U, class Produce> Iter<U> derive(Traversal level, Produce produce) const
    {
        Iter<U> adapted = Iter<U>::two_sided(*this, level, std::move(produce));
        adapted.source_->unchecked_adapters = source_ ? source_->unchecked_adapters + 1 : 1;
        return adapted;
    }
    // Works like `derive`, for an adapter that may skip elements.
    template <class U, class Produce> Iter<U> select(Produce produce) const
    {
        auto const level = traversal() == Traversal::sized ? Traversal::reversible : traversal();
        return as_input().template derive<U>(level, std::move(produce));
    }
    template <class Input, class Produce> class TwoSided final : public Source {
    public:
        TwoSided(Input input, Produce produce)
            : input_(std::move(input)), produce_(std::move(produce))
        {}

    private:
        T const* lend(Option<T>& slot, Side side) override { return produce_(input_, slot, side); }
        std::int64_t remaining() const override { return input_.remaining(); }

        Input input_;
        Produce produce_;
    };
    template <class Input, class Produce>
    static Iter two_sided(Input input, Traversal level, Produce produce)
    {
        Iter made(std::make_shared<TwoSided<Input, Produce>>(std::move(input), std::move(produce)));
        made.source_->traversal = level;
        return made;
    }

    // A loop can stack any number of adapters. Only a long chain pays for checks of the stack.
    Iter as_input() const
    {
        constexpr int max_unchecked_adapters = 16;
        if (source_ && source_->unchecked_adapters >= max_unchecked_adapters) {
            return two_sided(*this, traversal(), [](Iter& input, Option<T>& slot, Side side) {
                detail::check_nesting();
                return input.pull(slot, side);
            });
        }
        return *this;
    }

    // What one step of an adapter has produced: at most one element, or an iterator.
    struct Output {
        Option<T>& slot;
        Iter& rest;
        T const* first = nullptr;
        void const* lent = nullptr; // the element of the input, if a collection has lent it

        void push(T&& element) { first = &slot.emplace(std::move(element)); }
        void push(T const& element)
        {
            first = &element == lent ? &element : &slot.emplace(element);
        }
        template <class Items> void push_lazily(Items const& items)
        {
            rest = over(items);
            first = hold(slot, rest.next());
        }
    };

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
