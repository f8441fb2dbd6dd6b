#pragma once
// The program that the callers use. A board is a list of entries with these exposed cases:
//
//     Add { id, text, values, work, reply_size, fault }   appends an entry
//     All                                                 shows the entries, without long texts
//     Text { id, padding }                                shows the text of one entry
//
// A board admits the caller with whose id its key begins, and the auditor. The board "shared"
// admits every caller except the stranger. All grain types have one class, and get their
// annotations from the plan, so that all combinations cost a single instantiation.

#include <functional>

#include <janus/store.hpp>

#include "message/runtime.hpp"
#include "plan.hpp"

namespace caller_workload {

/// `All` leaves out a longer text, so that no board outgrows the limit of a view.
inline constexpr std::int64_t max_listed_text = 4'000;
inline constexpr janus::Duration draft_expiry = janus::seconds(8);

struct BoardName {
    std::string key;
    bool is_draft = false; ///< A draft is a board that expires.

    char const* api_type() const { return is_draft ? "Draft" : "Board"; }
    janus::StoreKey store_key() const;
    friend auto operator<=>(BoardName const&, BoardName const&) = default;
};

/// Receives an event of the program on any thread. "announced KEY" means that another grain has got
/// the post or the send of a board's `on_activate`. The others are "deactivated KEY", and "begun
/// ID" for a handler of `Add`.
using ProgramObserver = std::function<void(std::string event)>;

/// Makes the grain types for the plan. Call it once in a process.
janus::detail::ProgramTypes const& make_types(Plan const& plan, ProgramObserver observer);
std::span<janus::detail::ApiType const* const> exposed_types();

// These are the program's own messages, which bypass the hook. Call them from an actor.
void send_add(BoardName const& board, std::int64_t id, janus::Duration work);
void deactivate_board(BoardName const& board);

} // namespace caller_workload
