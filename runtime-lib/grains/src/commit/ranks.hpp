#pragma once
// The order of a grain's parts and of its hidden fields. A rank also identifies its class in a
// RankedList, so the ranks within each table must differ.

namespace janus::detail {

/// The parts of a grain are consulted from the lowest rank to the highest.
namespace part_rank {
inline constexpr int quarantine = 5; // first, so that no other part keeps it from ending attempts
inline constexpr int session = 20;
inline constexpr int reminders = 30;
inline constexpr int turn_holder = 35; // before `calls`, to which it passes `@atomic` asks
// A call leaves the mailbox only when no other request is waiting, so its turn comes first.
inline constexpr int calls = 40;
inline constexpr int posts = 50;
inline constexpr int durable_caller = 55; // after `posts`, to see a reply before it is committed
inline constexpr int columns = 60;
inline constexpr int tables = 70;
inline constexpr int viewers = 85;
inline constexpr int live_views = 90; // after the parts that change the state, to show the changes
inline constexpr int screening = 95;
} // namespace part_rank

/// The fields of a row are encoded from the lowest rank to the highest.
namespace field_rank {
// The posts often change alone, and PostgreSQL does not log the unchanged end of a row.
inline constexpr int posts = -10;
inline constexpr int own_fields = 0; // the fields that the grain declares
inline constexpr int reminders = 10;
inline constexpr int replies = 25;
inline constexpr int workflow = 30;
inline constexpr int viewers = 35;
inline constexpr int tables = 40;
} // namespace field_rank

} // namespace janus::detail
