#pragma once
// The commands of the tool, and the functions that they share. Each command prints its result and
// returns the exit code, or throws Problem.

#include <span>
#include <string>

#include "admin/state_json.hpp"
#include "open_store.hpp"
#include "values/utf8.hpp"

namespace janus::tool {

/// Says which entries `get` shows.
struct TablePaging {
    std::string table = {}; // shows only this field, unless it is empty
    std::string after = {}; // see `keys_after`
    std::size_t limit = 20;
};

struct Command {
    OpenStore& store;
    std::span<std::string const> words; // the arguments; their number has been checked
    bool as_json;
    Secrets secrets;
    TablePaging paging = {};
};

// -- `janusc state`

int list(Command const& command);
int get(Command const& command);
int set(Command const& command);
int remove(Command const& command);

/// These take `ls`, or another action with TYPE KEY... NUMBER.
int manage_outbox(Command const& command);
int manage_dead_letters(Command const& command);
/// Takes `ls`, `release ID` or `drop ID`.
int manage_quarantine(Command const& command);

int verify(Command const& command);
int dump(Command const& command);
int restore(Command const& command);

// -- `janusc cluster`
// These use only the store, so they work on any machine that can reach it.

int show_status(Command const& command);
int show_nodes(Command const& command);
int show_grains(Command const& command);
int show_host(Command const& command);
int show_events(Command const& command);
int diagnose(Command const& command);
/// Does the work of `status` and `doctor` if the store cannot be opened.
int report_unusable_store(StoreError const& error, bool as_json);
int migrate_grain(Command const& command);
int drain_node(Command const& command);
int evict_node(Command const& command);
int reset_cluster(Command const& command);
int pause_rebalancing(Command const& command);
int resume_rebalancing(Command const& command);

// -- the other commands

/// Implements `janusc cert`. If the folder already has an authority, it signs the new certificate.
int make_certificates(std::string const& cluster, std::string const& folder, bool is_for_client);

/// Implements `janusc call`. The words are TIMEOUT OPTION... -- TYPE KEY... CASE [JSON].
int call_grain(std::span<std::string const> words, Secrets secrets);

/// Implements `janusc test --upgrade-from`, once janusc has built both versions. The words are
/// FOLDER PROGRAM SCHEMAS for the old and for the new version, then pairs of an option and its
/// value, then `--` and the programs' arguments. JANUS_STORE names the real store to check, if any.
int rehearse(std::span<std::string const> words);

// -- what several commands need to know about rows

/// Gives a restored row the posts, marks and stored replies of the row that it replaces.
void carry_over_posts(StoreRow const& replaced, StoreRow& restored);
/// Reduces an intact row to its posts and marks, which `rm` must keep. Returns whether it has any.
bool keep_only_posts(StoreRow& row, Timestamp now);
/// Returns whether a folded row has replies to calls with a key, which `keep_only_posts` removes.
bool has_stored_replies(StoreRow const& row);
/// Returns whether the purge has work in a folded row, now or later.
bool needs_purge(StoreRow const& row);

/// Returns the key that the words TYPE KEY... name. A generic grain has no schema that gives the
/// types of the parts, so its stored keys are compared with the words.
StoreKey find_key(OpenStore& store, std::span<std::string const> words);

/// Returns the parts of a key as an array, or its bytes in hexadecimal if it cannot be decoded.
json::value json_of_key(Schema const& schema, std::string const& key, Secrets secrets);
/// Works like `json_of_key`, but also for the row of a session, whose first part is a grain type.
json::value json_of_row_key(Command const& command, Schema const& schema, StoreKey const& key);

} // namespace janus::tool
