#include "admin/pending_posts.hpp"

#include "admin/grain_json.hpp"
#include "admin/stored_rows.hpp"
#include "delivery/durable_call.hpp"
#include "delivery/stored_message.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

schema::json::array pending_posts_json(GrainHost const& host, StoreKey const& sender,
                                       StoredPosts const& posts, std::size_t limit)
{
    schema::json::array all;
    for (auto const& [number, post] : posts.outbox) {
        if (all.size() == limit) {
            break;
        }
        StoreKey const receiver{post.receiver.type.to_std(), std::string(post.receiver.key.view())};
        all.push_back({{"sender", grain_json(host, sender)},
                       {"outbox", posts.outbox.len()},
                       {"number", digits_of(number)},
                       {"made_at_ms", post.made_at.millis()},
                       {"receiver", grain_json(host, receiver)},
                       {"message", text_of_message(post.message)},
                       {"crashes", post.crashes},
                       {"is_recalled", post.is_recalled},
                       {"error", shown_error_of(post)}});
    }
    return all;
}

// A row with pending posts is due a second after they were made, so the store's index of reminders
// finds the senders, however many other grains there are.
Task<schema::json::value> find_pending_posts(GrainHost& host)
{
    constexpr std::size_t page_size = 64; // commits wait behind the reads of one page
    constexpr std::size_t max_rows = 4'096;
    constexpr std::size_t max_per_sender = 5; // one long outbox must not hide the others
    Duration const due_by = nanoseconds(host.runtime().clock().wall_nanoseconds()) + seconds(1);
    auto listing = list_due_keys(host, Timestamp::from_milliseconds(due_by.millis()), max_rows);
    std::vector<StoreKey> const keys = co_await listing;
    schema::json::array posts;
    for (std::span rest(keys); !rest.empty() && posts.size() < max_shown_posts;) {
        auto const page = rest.first(std::min(page_size, rest.size()));
        rest = rest.subspan(page.size());
        auto reading = read_stored_rows(host, std::vector<StoreKey>(page.begin(), page.end()));
        std::vector<FoundRow> const rows = co_await reading;
        for (FoundRow const& found : rows) {
            std::size_t const limit = std::min(max_per_sender, max_shown_posts - posts.size());
            schema::json::array const more =
                pending_posts_json(host, found.key, found.posts(), limit);
            posts.insert(posts.end(), more.begin(), more.end());
        }
    }
    schema::json::object response;
    response["has_all_senders"] = keys.size() < max_rows && posts.size() < max_shown_posts;
    response["pending_posts"] = std::move(posts);
    co_return schema::json::value(std::move(response));
}

} // namespace janus::detail
