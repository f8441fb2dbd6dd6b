#pragma once
// HashMap<K, V>: Janus's `HashMap[K, V]` and `Map[K, V]`. Iterates in insertion order over
// `std::tuple<K, V>`; setting an existing key keeps its place. A value: copies are independent and
// share their entries until one changes. `m[k]` of an absent key panics with P001. Changing a map
// ends the validity of references into it. Copies may live in different threads.

#include <initializer_list>
#include <tuple>
#include <utility>

#include <janus/list.hpp>
#include <janus/values/basic_map.hpp>
#include <janus/values/hash_table.hpp>

namespace janus {

template <class K, class V>
class HashMap
    : public BasicMap<HashMap, K, V, detail::HashTable<std::tuple<K, V>, detail::FirstOfTuple>> {
    using Entry = std::tuple<K, V>;

public:
    HashMap() = default;
    HashMap(std::initializer_list<Entry> initial)
    {
        for (auto const& [key, value] : initial) {
            this->set(key, value);
        }
    }

    // Allocators are accepted and ignored.
    template <class Allocator> static HashMap with_allocator(Allocator const&) { return {}; }

    // The entries with first <= key < end, ordered by key.
    List<Entry> range(K const& first, K const& end) const
    {
        List<Entry> made;
        for (auto const& entry : *this) {
            if (!(std::get<0>(entry) < first) && std::get<0>(entry) < end) {
                made.push(entry);
            }
        }
        return made.sorted_by(
            [](Entry const& a, Entry const& b) { return std::get<0>(a) < std::get<0>(b); });
    }
};

} // namespace janus
