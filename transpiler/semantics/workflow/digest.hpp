//! A 64-bit hash of code, which is equal on every machine. It does not resist deliberate
//! collisions. Instances store these hashes, so a change here makes all of them need a review.
#pragma once

#include <cstdint>
#include <string_view>

namespace janus::semantics::workflow {

using Digest = std::uint64_t;

/// Appends a number to a hash. The mixing is the finaliser of SplitMix64.
constexpr Digest extended(Digest digest, std::uint64_t number)
{
    constexpr auto mix = [](std::uint64_t value) {
        value += 0x9e3779b97f4a7c15;
        value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9;
        value = (value ^ (value >> 27)) * 0x94d049bb133111eb;
        return value ^ (value >> 31);
    };
    return mix(mix(digest) ^ number);
}

constexpr Digest extended(Digest digest, std::string_view text)
{
    for (char const byte : text) {
        digest = extended(digest, static_cast<unsigned char>(byte));
    }
    return extended(digest, text.size());
}

/// Returns the hash of a sequence of unsigned numbers and strings.
template <class... Parts> constexpr Digest digest_of(Parts const&... parts)
{
    Digest digest = 0;
    ((digest = extended(digest, parts)), ...);
    return digest;
}

} // namespace janus::semantics::workflow
