#pragma once
// The parts of an Argon2id hash, its text, and its computation.

#include <janus/passwords.hpp>

namespace janus::detail {

struct Argon2Hash {
    static constexpr std::int64_t min_memory_kib = 8; // for each lane
    // These limits keep a stored hash from taking all memory, or a thread for minutes.
    static constexpr std::int64_t max_memory_kib = 256 * 1024;
    static constexpr std::int64_t max_passes = 32;

    /// Reads `$argon2id$v=19$m=…,t=…,p=…$salt$tag`. Fails with `BadHash`.
    static Result<Argon2Hash, PasswordError> parse(String const& text);
    String to_text() const;
    /// Returns which parameter is out of range, or an empty string.
    std::string cost_problem() const;
    /// Returns the password's tag, which is as long as `tag`, or null if memory has run out. It
    /// blocks the calling thread.
    Option<Bytes> tag_of(String const& password) const;

    PasswordCost cost;
    std::int64_t lanes = 1;
    Bytes salt;
    Bytes tag;
};

} // namespace janus::detail
