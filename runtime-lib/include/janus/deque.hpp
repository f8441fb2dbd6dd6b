#pragma once
// Deque<T>: Janus's `Deque[T]`, and `Queue[T]` and `Stack[T]` of which it is the one
// implementation. A value: copies are independent and share their elements until one changes.
// Positions are checked (P001). Copies may live in different threads.

#include <algorithm>
#include <cstdint>
#include <deque>
#include <initializer_list>
#include <utility>

#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/values/forward.hpp>
#include <janus/values/index.hpp>
#include <janus/values/shared.hpp>

namespace janus {

template <class T> class Deque : public Sequence<Deque<T>, T> {
public:
    Deque() = default;
    Deque(std::initializer_list<T> elements)
    {
        for (T const& element : elements) {
            push_back(element);
        }
    }

    // Allocators are accepted and ignored.
    template <class Allocator> static Deque with_allocator(Allocator const&) { return {}; }

    std::int64_t len() const { return static_cast<std::int64_t>(content().size()); }
    bool is_empty() const { return content().empty(); }
    auto begin() const { return content().begin(); }
    auto end() const { return content().end(); }
    T const& operator[](Index index) const { return content()[index.within(content().size())]; }
    T& operator[](Index index)
    {
        std::size_t const at = index.within(content().size());
        return change(at)[at];
    }
    T const& at(Index index) const { return (*this)[index]; }
    Option<T> get(std::int64_t index) const
    {
        return index >= 0 && index < len() ? Option<T>(begin()[index]) : Option<T>();
    }

    void push_back(T element) { change(content().size()).push_back(std::move(element)); }
    void push_front(T element)
    {
        Content& own = elements_.own();
        own.elements.push_front(std::move(element));
        own.journal.shift(-1);
        own.journal.note(0);
    }
    void push(T element) { push_back(std::move(element)); }
    void enqueue(T element) { push_back(std::move(element)); }
    Option<T> pop_back()
    {
        if (is_empty()) {
            return none;
        }
        std::deque<T>& elements = change(content().size() - 1);
        Option<T> taken(std::move(elements.back()));
        elements.pop_back();
        return taken;
    }
    Option<T> pop_front()
    {
        if (is_empty()) {
            return none;
        }
        std::deque<T>& elements = change(0);
        elements_.own().journal.shift(1);
        Option<T> taken(std::move(elements.front()));
        elements.pop_front();
        return taken;
    }
    Option<T> pop() { return pop_back(); }
    Option<T> dequeue() { return pop_front(); }
    Option<T> front() const { return get(0); }
    Option<T> back() const { return get(len() - 1); }
    Option<T> peek() const { return back(); }
    void clear() { elements_ = {}; }
    /// Removes the elements for which `keep` is false, under the same rules as `List::retain`.
    template <class F>
    auto retain(F keep, std::source_location where = std::source_location::current())
    {
        return detail::then(this->map(std::move(keep)), [this, where](List<bool> const& kept) {
            detail::require_length(len(), kept.len(), "retain", where);
            if (!kept.contains(false)) {
                return;
            }
            Deque rest;
            for (std::int64_t i = 0; i < len(); ++i) {
                if (kept[i]) {
                    rest.push_back(at(i));
                }
            }
            *this = std::move(rest);
        });
    }

    friend bool operator==(Deque const& a, Deque const& b)
    {
        return std::equal(a.begin(), a.end(), b.begin(), b.end());
    }

private:
    friend detail::JournalAccess;
    struct Content {
        std::deque<T> elements;
        detail::Journal journal;
    };

    // For who changes, adds or removes the element at this position.
    std::deque<T>& change(std::size_t at)
    {
        Content& own = elements_.own();
        own.journal.note(at);
        return own.elements;
    }
    std::deque<T> const& content() const
    {
        static std::deque<T> const empty;
        return elements_.get() ? elements_.get()->elements : empty;
    }

    detail::Shared<Content> elements_;
};

} // namespace janus
