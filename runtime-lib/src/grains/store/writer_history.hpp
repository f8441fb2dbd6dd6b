#pragma once
// A count of transactions cannot show that a store was set back once other processes have continued
// from the backup. A store therefore keeps a history with the last count of each recent writer. It
// is a string of entries, the newest first. See docs/internals/restores.md.

#include <cstdint>
#include <string>
#include <string_view>

namespace janus::detail {

/// An entry has the id of a writer and its count, as two big-endian numbers.
inline constexpr std::size_t writer_entry_bytes = 16;
/// A history is cut off at this size.
inline constexpr std::size_t max_writer_history_bytes = 65 * writer_entry_bytes;

/// Returns the count up to which the store has the writer's transactions. A writer that a full
/// history has forgotten cannot have got further than its oldest entry.
std::uint64_t count_reached_by(std::uint64_t writer, std::string_view history);
/// Returns the history after `writer` has taken over from the newest one, which had reached
/// `count`. The new entry has the highest count, so the caller must keep the real one.
std::string with_new_writer(std::string_view history, std::uint64_t count, std::uint64_t writer);

} // namespace janus::detail
