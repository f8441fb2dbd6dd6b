#pragma once
// Set<T>: Janus's `Set[T]`, iterated in insertion order. A value: copies are independent and share
// their elements until one changes. Copies may live in different threads.

#include <cstdint>
#include <initializer_list>
#include <utility>

#include <janus/list.hpp>
#include <janus/values/forward.hpp>
#include <janus/values/hash_table.hpp>
#include <janus/values/shared.hpp>

namespace janus {

template <class T> class Set : public Sequence<Set<T>, T> {
public:
    using key_type = T;

    Set() = default;
    Set(std::initializer_list<T> elements)
    {
        for (T const& element : elements) {
            insert(element);
        }
    }

    /// Returns the set of the elements of any collection.
    template <class Items> static Set from(Items const& items)
    {
        return detail::as_sequence(items).to_set();
    }

    // Allocators are accepted and ignored.
    template <class Allocator> static Set with_allocator(Allocator const&) { return {}; }

    std::int64_t len() const
    {
        return table_.get() ? static_cast<std::int64_t>(table_.get()->size()) : 0;
    }
    bool is_empty() const { return len() == 0; }
    auto begin() const { return detail::table_begin(table_.get()); }
    auto end() const { return detail::table_end(table_.get()); }

    bool contains(T const& element) const
    {
        return table_.get() && table_.get()->find(element) != nullptr;
    }
    bool has(T const& element) const { return contains(element); }
    // Whether it was not there before.
    bool insert(T element)
    {
        return table_.own().insert(element, [&] { return std::move(element); }).second;
    }
    bool add(T element) { return insert(std::move(element)); }
    // Whether it was there.
    bool remove(T const& element)
    {
        if (!contains(element)) {
            return false;
        }
        T const held(element);
        return table_.own().remove(held).is_some();
    }
    void clear() { table_ = {}; }
    /// Asks `keep` about every element, and then removes those for which it was false. If `keep`
    /// waits, the set must stay where it is until the task has ended.
    template <class F> auto retain(F keep)
    {
        return detail::then(this->rejected_by(std::move(keep)), [this](List<T> const& rejected) {
            for (T const& element : rejected) {
                remove(element);
            }
        });
    }

    Set union_(Set const& other) const
    {
        Set made(*this);
        for (T const& element : other) {
            made.insert(element);
        }
        return made;
    }
    Set union_with(Set const& other) const { return union_(other); }
    Set intersect(Set const& other) const
    {
        return this->filter([&other](T const& element) { return other.contains(element); });
    }
    Set difference(Set const& other) const
    {
        return this->filter([&other](T const& element) { return !other.contains(element); });
    }
    bool is_subset(Set const& other) const { return intersect(other).len() == len(); }

    // Equal elements; their order does not matter.
    friend bool operator==(Set const& a, Set const& b)
    {
        return a.len() == b.len() && a.is_subset(b);
    }

private:
    friend detail::JournalAccess;

    detail::Shared<detail::HashTable<T, detail::Itself>> table_;
};

} // namespace janus
