#pragma once
// Password hashing with Argon2id (RFC 9106), on its reference implementation. Await the tasks in
// an actor, a task or `main`; they do not block a worker.

#include <janus/encoding.hpp>
#include <janus/task.hpp>

#ifdef JANUS_HAS_PASSWORDS
#define JANUS_NEEDS_PASSWORDS
#else
#define JANUS_NEEDS_PASSWORDS JANUS_ABSENT("passwords")
#endif

namespace janus {

/// The reason why a password was not hashed or compared. It never holds a password or a hash.
struct PasswordError {
    /// Too many passwords are waiting, or the memory for the hash is not available.
    struct Overloaded {
        friend bool operator==(Overloaded const&, Overloaded const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    /// The password has more than 4,096 bytes.
    struct TooLong {
        friend bool operator==(TooLong const&, TooLong const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    /// The stored text is not a usable Argon2id hash.
    struct BadHash {
        String problem; ///< What is wrong, for people to read.
        friend bool operator==(BadHash const&, BadHash const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("problem", problem);
        }
    };
    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t { Overloaded, TooLong, BadHash };
    /// Holds the current case.
    Variant<Overloaded, TooLong, BadHash> value;

    /// Returns a description for people.
    String message() const;
    friend bool operator==(PasswordError const&, PasswordError const&) = default;
};

template <> struct type_info<PasswordError> {
    static constexpr std::string_view name = "PasswordError";
    static constexpr bool may_skip_defaults = true;
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 3> cases{"Overloaded", "TooLong", "BadHash"};
};
extern template Error detail::declared_error(PasswordError const&);

/// The cost of a new hash. The defaults are those that OWASP recommends. A function that hashes
/// panics if a value is out of range.
struct PasswordCost {
    std::int64_t memory_kib = 19456; ///< From 8 to 262,144.
    std::int64_t passes = 2;         ///< From 1 to 32.
};

/// Hashes a password with a random salt, and yields the text to store, in the PHC string format.
/// Fails with `Overloaded` or `TooLong`. A hash from a simulation is valid only in simulations.
JANUS_NEEDS_PASSWORDS Task<Result<String, PasswordError>> hash_password(String password,
                                                                        PasswordCost cost = {});
/// Yields whether the password matches the hash. Without a hash it does the work of `cost` and
/// yields false, so that its time does not reveal which users exist. Fails with `Overloaded` or
/// `BadHash`.
JANUS_NEEDS_PASSWORDS Task<Result<bool, PasswordError>> verify_password(String password,
                                                                        Option<String> hash,
                                                                        PasswordCost cost = {});
/// Returns whether the text is not an Argon2id hash, or has less memory or less work than `cost`.
JANUS_NEEDS_PASSWORDS bool password_needs_rehash(String const& hash, PasswordCost cost = {});

} // namespace janus
