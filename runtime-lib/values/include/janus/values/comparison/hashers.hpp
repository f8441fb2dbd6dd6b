#pragma once
// The two hash functions: a seeded one for tables, and a fixed one whose results programs can see.
// Both take a value as a sequence of words and strings. Decision 220 explains the choices.

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include <janus/values/arithmetic/integer_types.hpp>

namespace janus::detail {

/// 2^64 divided by the golden ratio. Its multiples are spread evenly.
inline constexpr std::uint64_t golden_multiplier = 0x9E37'79B9'7F4A'7C15;

/// Two numbers that, together with the size, identify a text of at most `max_size` bytes.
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

/// Hashes the keys of tables with a secret seed, so that a client cannot choose keys that collide.
/// No result may be stored, sent or shown, or decide the order in which anything happens.
///
/// Each step is the folded multiplication of wyhash (Wang Yi) and foldhash (Orson Peters). Both of
/// its factors contain a secret, because a factor of zero would erase all earlier input.
class SeededHasher {
public:
    /// Returns a hasher without input that has the random seed of this process. Any thread may call
    /// it, also during static initialisation.
    static SeededHasher of_process() noexcept;

    SeededHasher(std::uint64_t state, std::uint64_t factor) : state_(state), factor_(factor) {}

    [[gnu::always_inline]] void add(std::uint64_t word) { state_ = fold(state_ ^ word, factor_); }
    [[gnu::always_inline]] void add_bytes(std::string_view bytes)
    {
        add(bytes.size());
        if (bytes.size() <= ShortText::max_size) {
            add_block(ShortText(bytes));
        } else {
            state_ = state_after_long_text(*this, bytes);
        }
    }
    /// Multiplies once more, because some random factors would leave consecutive keys in clusters.
    [[gnu::always_inline]] std::uint64_t finish() const { return fold(state_, golden_multiplier); }

private:
    [[gnu::always_inline]] static std::uint64_t fold(std::uint64_t a, std::uint64_t b)
    {
        u128 const product = u128{a} * b;
        return static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64);
    }
    [[gnu::always_inline]] void add_block(ShortText block)
    {
        state_ = fold(state_ ^ block.head, factor_ ^ block.tail);
    }
    // Takes a copy, so that the caller's hasher can stay in registers.
    static std::uint64_t state_after_long_text(SeededHasher hasher,
                                               std::string_view bytes) noexcept;

    std::uint64_t state_;
    std::uint64_t factor_;
};

/// Computes SipHash-2-4 (Aumasson and Bernstein, 2012) of whole words, with a fixed key.
class FixedHasher {
public:
    FixedHasher() noexcept;

    void add(std::uint64_t word) noexcept;
    void add_bytes(std::string_view bytes) noexcept;
    std::uint64_t finish() const noexcept;

private:
    std::array<std::uint64_t, 4> state_;
    std::uint64_t byte_count_ = 0;
};

} // namespace janus::detail
