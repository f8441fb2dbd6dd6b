// The out-of-line parts of the hash functions: long strings for SeededHasher, and SipHash for
// FixedHasher.
#include <janus/values/comparison/hashers.hpp>

#include <algorithm>
#include <bit>
#include <cstring>

namespace janus::detail {

namespace {

// SipHash-2-4 follows Aumasson and Bernstein (2012), which also gives its rotations and its initial
// state. The key is public anyway, so it is the one of the paper's test vectors.
constexpr std::uint64_t sip_key_low = 0x0706'0504'0302'0100;
constexpr std::uint64_t sip_key_high = 0x0F0E'0D0C'0B0A'0908;
constexpr int sip_rounds_per_word = 2;
constexpr int sip_final_rounds = 4;

template <int count> void run_sip_rounds(std::array<std::uint64_t, 4>& state)
{
    auto [v0, v1, v2, v3] = state;
    for (int i = 0; i < count; ++i) {
        v0 += v1;
        v2 += v3;
        v1 = std::rotl(v1, 13) ^ v0;
        v3 = std::rotl(v3, 16) ^ v2;
        v0 = std::rotl(v0, 32) + v3;
        v2 += v1;
        v1 = std::rotl(v1, 17) ^ v2;
        v3 = std::rotl(v3, 21) ^ v0;
        v2 = std::rotl(v2, 32);
    }
    state = {v0, v1, v2, v3};
}

} // namespace

std::uint64_t SeededHasher::state_after_long_text(SeededHasher hasher,
                                                  std::string_view bytes) noexcept
{
    constexpr std::size_t block_size = ShortText::max_size;
    char const* const last = bytes.data() + bytes.size() - block_size; // may overlap another block
    for (char const* block = bytes.data(); block < last; block += block_size) {
        hasher.add_block(ShortText({block, block_size}));
    }
    hasher.add_block(ShortText({last, block_size}));
    return hasher.state_;
}

FixedHasher::FixedHasher() noexcept
    : state_{sip_key_low ^ 0x736F'6D65'7073'6575, sip_key_high ^ 0x646F'7261'6E64'6F6D,
             sip_key_low ^ 0x6C79'6765'6E65'7261, sip_key_high ^ 0x7465'6462'7974'6573}
{}

void FixedHasher::add(std::uint64_t word) noexcept
{
    state_[3] ^= word;
    run_sip_rounds<sip_rounds_per_word>(state_);
    state_[0] ^= word;
    byte_count_ += sizeof word;
}

void FixedHasher::add_bytes(std::string_view bytes) noexcept
{
    add(bytes.size());
    while (!bytes.empty()) {
        std::uint64_t word = 0;
        std::size_t const size = std::min(bytes.size(), sizeof word);
        std::memcpy(&word, bytes.data(), size);
        add(word);
        bytes.remove_prefix(size);
    }
}

std::uint64_t FixedHasher::finish() const noexcept
{
    FixedHasher last = *this;
    last.add(byte_count_ << 56);
    last.state_[2] ^= 0xFF;
    run_sip_rounds<sip_final_rounds>(last.state_);
    return last.state_[0] ^ last.state_[1] ^ last.state_[2] ^ last.state_[3];
}

} // namespace janus::detail
