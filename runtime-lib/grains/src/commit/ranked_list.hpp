#pragma once
// RankedList owns at most one object of each class, in a fixed order. An empty list is one null
// pointer. It is not thread-safe.

#include <forward_list>
#include <functional>
#include <memory>
#include <utility>

namespace janus::detail {

/// Each class derived from `Base` has a constant `rank`, which is different from all others.
template <class Base> class RankedList {
    struct Entry {
        int rank;
        std::unique_ptr<Base> object;

        Base* operator->() const { return object.get(); }
    };

public:
    bool empty() const { return entries_.empty(); }
    /// Iterates from the lowest rank. Adding an object does not invalidate an iterator.
    auto begin() const { return entries_.begin(); }
    auto end() const { return entries_.end(); }

    /// Returns the object of class `T`, or null.
    template <class T> T* find() const
    {
        for (Entry const& entry : entries_) {
            if (entry.rank == T::rank) {
                return static_cast<T*>(entry.object.get());
            }
        }
        return nullptr;
    }

    /// Returns the object of class `T`, which is made from `arguments` on first use.
    template <class T, class... Arguments> T& ensure(Arguments&... arguments)
    {
        if (T* const found = find<T>()) {
            return *found;
        }
        auto made = std::make_unique<T>(arguments...);
        T& object = *made;
        auto before = entries_.before_begin();
        for (auto next = entries_.begin(); next != entries_.end() && next->rank < T::rank;) {
            before = next++;
        }
        entries_.insert_after(before, Entry{T::rank, std::move(made)});
        return object;
    }

    template <class Predicate> void remove_if(Predicate predicate)
    {
        entries_.remove_if(
            [&](Entry const& entry) { return std::invoke(predicate, *entry.object); });
    }

    /// Returns the first object for which `predicate` is true, or null.
    template <class Predicate> Base* first(Predicate predicate) const
    {
        for (Entry const& entry : entries_) {
            if (std::invoke(predicate, *entry.object)) {
                return entry.object.get();
            }
        }
        return nullptr;
    }
    template <class Predicate> bool any(Predicate predicate) const
    {
        return first(predicate) != nullptr;
    }

private:
    std::forward_list<Entry> entries_;
};

} // namespace janus::detail
