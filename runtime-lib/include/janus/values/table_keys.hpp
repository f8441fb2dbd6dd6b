#pragma once
// How a hash table hashes and compares its keys. Short strings, the most common keys, need no call.
// Programs never see these hashes, because a table iterates in insertion order.

#include <cstdint>
#include <cstring>
#include <string_view>
#include <type_traits>

#include <janus/string.hpp>
#include <janus/values/hash.hpp>

namespace janus::detail {

// Two numbers that, together with the size, identify a text of at most `max_size` bytes.
struct ShortText {
    static constexpr std::size_t max_size = 16;

    [[gnu::always_inline]] explicit ShortText(std::string_view text)
    {
        if (text.size() >= 8) {
            load<std::uint64_t>(text);
        } else if (text.size() >= 4) {
            load<std::uint32_t>(text);
        } else if (text.size() >= 2) {
            load<std::uint16_t>(text);
        } else if (!text.empty()) {
            load<std::uint8_t>(text);
        }
    }
    template <class Word> void load(std::string_view text)
    {
        Word word;
        std::memcpy(&word, text.data(), sizeof word);
        head = word;
        std::memcpy(&word, text.data() + text.size() - sizeof word, sizeof word);
        tail = word;
    }
    bool operator==(ShortText const&) const = default;

    std::uint64_t head = 0;
    std::uint64_t tail = 0;
};

template <class Key> [[gnu::always_inline]] inline std::uint32_t table_hash(Key const& key)
{
    if constexpr (std::is_same_v<Key, String>) {
        if (std::string_view const text = key.view(); text.size() <= ShortText::max_size) {
            ShortText const words(text);
            return static_cast<std::uint32_t>(mix(mix(words.head + text.size()) + words.tail));
        }
    }
    return static_cast<std::uint32_t>(janus::hash_of(key));
}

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

} // namespace janus::detail
