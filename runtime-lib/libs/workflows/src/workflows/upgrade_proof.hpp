#pragma once
// Decides whether an instance that continues in another version of its workflow still makes a whole
// run of one version. The runtime and `janusc schema diff` both use it. Pure; any thread.

#include <compare>
#include <cstdint>
#include <tuple>

#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/stored_field.hpp>

namespace janus::detail {

/// The hashes of the code around a step, as they apply to one instance.
struct CodeHashes {
    std::uint64_t whole = 0;
    /// It is 0 if what the instance has done is not the beginning of a run of that version.
    std::uint64_t before = 0;
    std::uint64_t step = 0;
    std::uint64_t after = 0; ///< Includes the deferred blocks that the instance has registered.
    NewerFields newer = {};  ///< Comparisons ignore these fields.

    /// Accounts for a deferred block that is pending at the step. Call it for each, in order.
    void add_block(std::uint64_t hash, bool is_retired, bool is_registered)
    {
        constexpr std::uint64_t odd_factor = 0x9e3779b97f4a7c15;
        if (is_registered) {
            after = after * odd_factor + hash;
        }
        if (is_registered == is_retired) {
            before = 0;
        }
    }

    std::strong_ordering operator<=>(CodeHashes const& other) const
    {
        return std::tie(whole, before, step, after) <=>
               std::tie(other.whole, other.before, other.step, other.after);
    }
    bool operator==(CodeHashes const& other) const { return std::is_eq(*this <=> other); }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("whole", whole, "#1");
        archive& stored_field("before", before, "#2");
        archive& stored_field("step", step, "#3");
        archive& stored_field("after", after, "#4");
        newer.serialize_with(archive);
    }
};

enum class Proof : std::uint8_t {
    none,
    as_stored, ///< The instance ends as it would have in the version whose hashes it has.
    as_running ///< All that it has done, it would also have done in the running version.
};

/// `restarts` says whether the running version evaluates the arguments of the step again.
inline Proof prove_continuation(CodeHashes const& stored, CodeHashes const& running, bool restarts)
{
    bool const is_same_code = stored.whole == running.whole;
    bool const is_same_step = stored.step == running.step;
    if (stored.before != 0 && running.before != 0 &&
        (is_same_code || (stored.before == running.before && (is_same_step || restarts)))) {
        return Proof::as_running;
    }
    return is_same_code || (stored.after == running.after && (is_same_step || !restarts))
               ? Proof::as_stored
               : Proof::none;
}

} // namespace janus::detail
