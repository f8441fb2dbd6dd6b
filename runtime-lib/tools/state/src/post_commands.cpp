// The commands of `janusc state` that list and repair the posts in the rows of their senders, and
// the functions with which other commands preserve posts and stored replies.

#include "commands.hpp"

#include <charconv>
#include <iostream>

#include <fmt/format.h>

#include <janus/detail/codec/old_state.hpp>

#include "activation/grain_types.hpp"
#include "damaged_rows.hpp"
#include "delivery/stored_message.hpp"
#include "delivery/stored_posts.hpp"

namespace janus::tool {

namespace {

using detail::PostNumber;
using detail::StoredPost;
using detail::StoredPosts;
using PostTable = SortedMap<PostNumber, StoredPost> StoredPosts::*;

Option<StoredPosts> posts_in(StoreRow const& row)
{
    Option<StoredPosts> posts;
    OldState({row.bytes}).read("@posts", posts);
    return posts;
}

void replace_posts(StoreRow& row, StoredPosts const& posts)
{
    if (!detail::try_replace_posts(row.bytes, posts)) {
        throw Problem("the posts cannot be stored, because the state of their grain is damaged");
    }
    row.next_reminder = RowTime(posts.next_activation(row.next_reminder.millis()));
}

void print_post(Command const& command, StoreKey const& sender, PostNumber number,
                StoredPost const& post)
{
    auto const parts_of = [&](std::string const& type, std::string const& key) {
        return json_of_row_key(command, command.store.schema_of(type), {type, key});
    };
    std::string const receiver = post.receiver.type.to_std();
    json::value const from = parts_of(sender.type, sender.key);
    json::value const to = parts_of(receiver, std::string(post.receiver.key.view()));
    std::string const message = detail::text_of_message(post.message);
    std::string const error = detail::shown_error_of(post);
    if (command.as_json) {
        std::cout << text_of({{"type", sender.type},
                              {"key", from},
                              {"number", digits_of(number)},
                              {"to_type", receiver},
                              {"to_key", to},
                              {"message", message},
                              {"crashes", post.crashes},
                              {"is_recalled", post.is_recalled},
                              {"error", error.empty() ? json::value() : json::value(error)}})
                  << '\n';
        return;
    }
    std::cout << fmt::format("{} {} {}: {} to {} {}{}{}{}\n", sender.type, text_of(from),
                             digits_of(number), detail::escape_controls(message), receiver,
                             text_of(to), post.is_recalled ? ", recalled" : "",
                             error.empty() ? ""
                                           : ", returned with " + detail::escape_controls(error),
                             post.crashes == 0 ? "" : fmt::format(", crashes: {}", post.crashes));
}

int list_posts(Command const& command, PostTable table)
{
    std::string const type = command.words.size() > 1 ? command.words[1] : "";
    if (!type.empty() && !command.store.type_names().contains(type)) {
        throw Problem(fmt::format("the store has no type '{}'; `ls` lists the types", type));
    }
    bool is_any_damaged = false;
    command.store.for_each_page(type, [&](OpenStore::Keys keys) {
        auto key = keys.begin();
        for (LoadResult const& found : command.store.read(keys)) {
            StoreKey const& sender = *key++;
            if (detail::is_runtime_row_type(sender.type)) {
                continue;
            }
            if (found.status != StoreStatus::done) {
                is_any_damaged = true;
                report_damage(command, std::cerr, sender, found.failure.text);
                continue;
            }
            StoredPosts const posts = posts_in(found.row).unwrap_or(StoredPosts());
            for (auto const& [number, post] : posts.*table) {
                print_post(command, sender, number, post);
            }
        }
    });
    return is_any_damaged ? 1 : 0;
}

// Takes the post that the arguments ACTION TYPE KEY... NUMBER name out of `table`, and stores the
// row after `change` has put the post wherever it belongs.
int change_post(Command const& command, PostTable table,
                std::function<void(StoredPosts&, PostNumber, StoredPost)> const& change)
{
    auto const grain = command.words.subspan(1, command.words.size() - 2);
    std::string const& digits = command.words.back();
    std::int64_t value = 0;
    if (char const* const end = digits.data() + digits.size();
        std::from_chars(digits.data(), end, value).ptr != end) {
        throw Problem(fmt::format("'{}' is not the number of a post; `ls` shows them", digits));
    }
    PostNumber const number{value};
    StoreKey const key = find_key(command.store, grain);
    command.store.own({&key, 1});
    StoreRow row = command.store.read(key);
    StoredPosts posts = posts_in(row).unwrap_or(StoredPosts());
    Option<StoredPost> const post = (posts.*table).remove(number);
    if (post.is_none()) {
        throw Problem(fmt::format("this grain has no such post {}; `ls` lists the posts", value));
    }
    change(posts, number, *post);
    replace_posts(row, posts);
    command.store.write({&key, 1}, {&row, 1});
    return 0;
}

bool is_action(Command const& command, std::string_view action)
{
    return command.words[0] == action &&
           (action == "ls" ? command.words.size() <= 2 : command.words.size() >= 3);
}

} // namespace

int manage_outbox(Command const& command)
{
    if (is_action(command, "ls")) {
        return list_posts(command, &StoredPosts::outbox);
    }
    if (is_action(command, "drop")) {
        return change_post(command, &StoredPosts::outbox, [](auto&, auto, StoredPost post) {
            if (post.kind == detail::PostKind::call) {
                throw Problem("a workflow would wait for this call forever; use `return` instead");
            }
        });
    }
    if (!is_action(command, "return")) {
        throw Problem(
            "usage: janusc state outbox ls [TYPE], or outbox return|drop TYPE KEY... NUMBER");
    }
    // The receiver may have handled the post already, which the sender finds out when it runs.
    return change_post(command, &StoredPosts::outbox,
                       [](StoredPosts& posts, PostNumber number, StoredPost post) {
                           if (post.outcome.is_some()) {
                               throw Problem("this post has already been returned to its sender");
                           }
                           post.is_recalled = true;
                           post.retry_at = {};
                           posts.outbox.set(number, std::move(post));
                       });
}

int manage_dead_letters(Command const& command)
{
    if (is_action(command, "ls")) {
        return list_posts(command, &StoredPosts::dead_letters);
    }
    if (is_action(command, "drop")) {
        return change_post(command, &StoredPosts::dead_letters, [](auto&, auto, auto) {});
    }
    if (!is_action(command, "retry")) {
        throw Problem("usage: janusc state dead ls [TYPE], or dead retry|drop TYPE KEY... NUMBER");
    }
    return change_post(command, &StoredPosts::dead_letters,
                       [&](StoredPosts& posts, PostNumber, StoredPost const& post) {
                           detail::PostState state(posts);
                           state.add_again(post, command.store.clock().wall_time());
                           posts = state.stored();
                       });
}

// -- for the commands that replace or remove a row

void carry_over_posts(StoreRow const& replaced, StoreRow& restored)
{
    if (Option<StoredPosts> const posts = posts_in(replaced); posts.is_some()) {
        replace_posts(restored, *posts);
    }
    if (has_stored_replies(replaced) &&
        !detail::try_replace_replies(restored.bytes, *detail::decode_replies(replaced.bytes))) {
        throw Problem("the replies cannot be stored, because the state of their grain is damaged");
    }
}

bool has_stored_replies(StoreRow const& row)
{
    auto const replies = detail::decode_replies(row.bytes);
    return replies.is_some() && !replies->is_empty();
}

bool needs_purge(StoreRow const& row)
{
    Option<StoredPosts> const posts = detail::decode_posts(row.bytes);
    return !row.has_fields() || has_stored_replies(row) ||
           (posts.is_some() && posts->has_outcomes());
}

bool keep_only_posts(StoreRow& row, Timestamp now)
{
    Option<StoredPosts> posts = posts_in(row);
    dismiss_joiners(row, posts, now);
    if (posts.is_some()) {
        row.bytes = detail::encode_posts(*posts);
        row.next_reminder = RowTime(posts->recover_at);
        row.revision = no_fields_revision;
    }
    return posts.is_some();
}

} // namespace janus::tool
