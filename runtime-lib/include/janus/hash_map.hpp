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

// The value `m[k]`, borrowed for one call in which the map may change its entries: what is written
// comes back when the call is over, unless the key is gone by then.
template <class Map> class BorrowedEntry {
    using K = typename Map::key_type;
    using V = typename Map::mapped_type;

public:
    BorrowedEntry(Map& map, detail::KeyAt<K> wanted)
        : map_(map), key_(wanted.key), value_(map.at(wanted.key, wanted.where))
    {}
    BorrowedEntry(BorrowedEntry const&) = delete;
    BorrowedEntry& operator=(BorrowedEntry const&) = delete;
    ~BorrowedEntry()
    {
        if (map_.contains(key_)) {
            map_.set(std::move(key_), std::move(value_));
        }
    }

    V& value() { return value_; }

private:
    Map& map_;
    K key_;
    V value_;
};
template <class Map, class At> BorrowedEntry(Map&, At const&) -> BorrowedEntry<Map>;

} // namespace janus
