#pragma once
// Reads and changes the StoredPosts in the row of a grain without activating the grain.

#include <functional>

#include <janus/store.hpp>

#include "delivery/stored_posts.hpp"
#include "store/purge_period.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

class GrainHost;

/// Returns the posts in a folded state, which are empty if it has none, or null if it is damaged.
Option<StoredPosts> decode_posts(std::string_view state);
/// Returns a state that has no other field.
std::string encode_posts(StoredPosts const& posts);
/// Replaces or adds the posts in a folded state. Returns false if the state is damaged.
bool try_replace_posts(std::string& state, StoredPosts const& posts);

/// Folds the row's changes and returns its posts, which are empty if it has none. Returns null if
/// the row is damaged.
Option<StoredPosts> load_posts(StoreRow& row);
/// Reads the posts of a grain. Yields null if the store fails or the row is damaged. `notify` is as
/// for a Completion.
PolledTask<Option<StoredPosts>> read_posts_of(GrainHost& host, GrainId grain,
                                              std::function<void()> notify);
/// Makes a row that `load_posts` has folded ready to be stored.
void seal_folded_row(StoreRow& row);

/// Returns the floor that replaces a mark whose sender has reported `clock`. The sender's row may
/// have been deleted with a higher clock than the sender has now.
PostNumber floor_after_report(PurgePeriod const& period, PostNumber clock);

/// Identifies a mark and its value at some moment.
struct MarkToCheck {
    GrainId sender;
    GrainId receiver;
    PostNumber number = {};
};

/// Reads the row of the mark's sender. Yields the floor that can replace the mark, or null if the
/// sender may still deliver a post up to the mark. `notify` is as for a Completion.
PolledTask<Option<PostNumber>> check_sender_row(GrainHost& host, MarkToCheck mark,
                                                std::function<void()> notify);

} // namespace janus::detail
