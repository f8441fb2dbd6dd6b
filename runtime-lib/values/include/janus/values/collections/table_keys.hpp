#pragma once
// The handling of keys that HashTable, OrderedTable and their collections share.

#include <string_view>
#include <type_traits>

#include <janus/string.hpp>
#include <janus/values/comparison/hashers.hpp>
#include <janus/values/panic.hpp>

namespace janus::detail {

/// The result of a table's `insert`.
template <class Entry> struct Inserted {
    Entry* entry;
    bool is_new;
};

/// Returns `stored == key`. Short strings, the most common keys, are compared without a call.
template <class Key>
[[gnu::always_inline]] inline bool is_same_key(Key const& stored, Key const& key)
{
    if constexpr (std::is_same_v<Key, String>) {
        if (std::string_view const text = key.view(); text.size() <= ShortText::max_size) {
            std::string_view const other = stored.view();
            return other.size() == text.size() && ShortText(other) == ShortText(text);
        }
    }
    return stored == key;
}

/// Panics with P004 if a key is unequal to itself. `retain` calls it for a rejected key that it has
/// not found.
template <class Key> void require_findable(Key const& key)
{
    if (!detail::is_same_key(key, key)) {
        panic("P004", "`retain` cannot remove a key that is unequal to itself, such as NaN; "
                      "put the other entries into a new collection");
    }
}

} // namespace janus::detail
