#pragma once
// Janus's lazy iterators, `xs.iter()`.

#include <cstdint>
#include <memory>
#include <utility>

#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/string.hpp>
#include <janus/values/deep_drop.hpp>
#include <janus/values/sequence.hpp>

namespace janus {

/// A lazy sequence. Adapters that produce elements do nothing until an element is requested, so
/// their functions must not wait. Copies share one position, so each element is returned only once.
/// An iterator belongs to one actor.
template <class T> class Iter : public Sequence<Iter<T>, T> {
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

        int unchecked_adapters_ = 0; // how many nest in a call of `next` without a stack check
    };

    /// Creates an iterator without elements.
    Iter() = default;
    /// Creates an iterator over the elements that `source` produces.
    explicit Iter(std::shared_ptr<Source> source) : source_(std::move(source)) {}
    /// Returns an iterator over the elements that a collection has now.
    template <class Items> static Iter over(Items const& items)
    {
        return calling([cursor = detail::cursor_of(items)]() mutable { return cursor.next(); });
    }
    static Iter over(Iter const& items) { return items; }

    /// Returns the next element, or null at the end.
    Option<T> next() const
    {
        detail::check_nesting();
        // An adapter's function may assign to the variable that holds this iterator.
        return source_ ? Iter(*this).pull() : Option<T>();
    }

    /// Returns an iterator over these elements followed by the elements of `other`.
    template <class Items> Iter chain(Items const& other) const
    {
        return Iter<Iter>::over(List<Iter>{*this, over(other)}).flatten();
    }

    /// Returns the elements in reverse order. Requesting the first one reads all of them.
    Iter rev() const
    {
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
    Option<T> pull() const { return source_ ? source_->next() : Option<T>(); }

    // A loop can stack any number of adapters. Only a long chain pays for checks of the stack.
    Iter as_input() const
    {
        constexpr int max_unchecked_adapters = 16;
        if (source_ && source_->unchecked_adapters_ >= max_unchecked_adapters) {
            return calling([input = *this] { return input.next(); });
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
