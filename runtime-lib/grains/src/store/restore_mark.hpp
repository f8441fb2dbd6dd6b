#pragma once
// A store records that `janusc state restore` has begun and not finished, because a program would
// take the grains that are still missing for new ones. See docs/internals/restores.md.

#include <cstdint>
#include <string>
#include <string_view>

namespace janus::detail {

/// Is one of the two constants below, or else identifies the dump that is being restored.
using RestoreMark = std::uint64_t;

inline constexpr RestoreMark no_restore = 0;
/// Marks a store that a restore has created, and to which it has not written any row yet.
inline constexpr RestoreMark restore_of_any_dump = 1;

/// Reads and changes the mark of a store. The methods block, and throw StoreError.
class RestoreMarking {
public:
    virtual RestoreMark read_restore_mark() = 0;
    /// Replaces the mark durably, if it is `expected`, and returns the mark that the store has
    /// afterwards. Every claim that begins later sees the change.
    virtual RestoreMark replace_restore_mark(RestoreMark expected, RestoreMark wanted) = 0;

protected:
    ~RestoreMarking() = default;
};

/// Throws StoreError unless the mark is `no_restore`.
void require_finished_restore(std::string_view store, RestoreMark mark);
/// Returns the line for the log of a program that was running when the restore began.
std::string unfinished_restore_line(std::string_view store);

} // namespace janus::detail
