//! A 128-bit hash of content, used to name cache entries. Equal content has the same hash on every
//! machine. The hash is not cryptographic, so it does not resist deliberate collisions.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

namespace janus::driver {

class ContentHash {
public:
    /// Adds a string together with its length, so that ("ab", "c") and ("a", "bc") differ.
    ContentHash& add(std::string_view piece);
    ContentHash& add(std::uint64_t number);
    /// Adds the path, size and modification time of a file, which stand for its content where
    /// reading it would take too long. Follows links. A missing file adds only its path.
    ContentHash& add_status(std::filesystem::path const& file);

    /// Returns the hash as 32 lower-case hexadecimal digits.
    [[nodiscard]] std::string text() const;

private:
    __extension__ using Wide = unsigned __int128;
    void mix(std::string_view bytes);

    Wide state_ = (Wide{0x6c62272e07bb0142} << 64) | 0x62b821756295c58d;
};

[[nodiscard]] std::string hash_of(std::string_view content);

} // namespace janus::driver
