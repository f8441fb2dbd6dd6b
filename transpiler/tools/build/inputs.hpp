//! What decides whether an output is up to date: its input files, the hashes of their content, and
//! the dependency files that list them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <iosfwd>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace janus::driver {

/// A 128-bit hash of content, used to name cache entries. Equal content has the same hash on every
/// machine. The hash is not cryptographic, so it does not resist deliberate collisions.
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

/// The input files of a build, each with the hash of its content at that time. Files that were
/// searched for and not found are recorded too, because creating one would change the result.
class Inputs {
public:
    /// Records a file, which was absent if `content` is nullopt. Adding a file again has no effect.
    void add(std::filesystem::path const& file, std::optional<std::string_view> content);
    /// Records the size, times and inode of a file, or its absence. They stand for the content of
    /// libraries and their headers, which would take too long to read in every run.
    void add_status(std::filesystem::path const& file);
    void add(Inputs const& others);

    /// Reads all files again, and returns whether each still has the recorded hash.
    [[nodiscard]] bool are_unchanged() const;

    [[nodiscard]] std::string text() const;
    /// Parses the output of `text()`, and leaves the rest of the stream unread.
    [[nodiscard]] static Inputs read(std::istream& text);

private:
    std::map<std::string, std::string> hashes_; // by absolute path
};

// -- The dependency files that tell make and ninja the sources of an output

/// Returns the rule `target: source source …`, with one source per line. Paths are used as given,
/// so the caller must make the sources absolute. Space, `$` and `#` are escaped in the way that
/// both make and ninja understand.
[[nodiscard]] std::string depfile_text(std::string_view target,
                                       std::span<std::string const> sources);

/// Returns the prerequisites of a rule that a compiler has written with `-MD`.
[[nodiscard]] std::vector<std::string> prerequisites(std::string_view rule);

} // namespace janus::driver
