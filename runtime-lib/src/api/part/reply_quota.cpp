#include "api/part/reply_quota.hpp"

#include <charconv>

#include <fmt/format.h>

namespace janus::detail {

namespace {

constexpr std::size_t max_bytes_of_caller = 64 * 1024;
constexpr std::size_t max_reply_size = max_bytes_of_caller / 4;
// No error of a program has such a name.
constexpr std::string_view dropped_reply = "@dropped";
// Counting takes linear time, so a caller at its limit must not cause that with every call.
constexpr Duration min_recount_interval = seconds(1);

// A key has the prefix, the length of the caller's id, a colon and that id, and then the rest.
std::string caller_in(String const& key)
{
    std::string_view const text = key.view().substr(reserved_key_prefix.size());
    std::size_t length = 0;
    std::from_chars(text.data(), text.data() + text.size(), length);
    return std::string(text.substr(text.find(':') + 1, length));
}

std::size_t charge_for(String const& key, StoredReply const& reply)
{
    constexpr std::size_t overhead = 32; // about what the encoding adds
    return key.view().size() + reply.packed.value.view().size() + overhead;
}

std::size_t present_charge(ReplyQuota::Replies const& replies, String const& key)
{
    return replies.contains(key) ? charge_for(key, replies.at(key)) : 0;
}

// Dropping a smaller reply would save little, because the key and the fingerprint stay.
bool is_large(StoredReply const& entry)
{
    return entry.packed.value.view().size() > 512 && !lacks_reply(entry);
}

StoredReply without_reply(StoredReply const& entry)
{
    return {entry.message_hash, entry.expires_at,
            StoredReply::pack({AskError{AskError::Failed{String(dropped_reply)}}},
                              entry.fingerprint())};
}

} // namespace

String stored_key_of(ApiCall const& call)
{
    std::string_view const id = call.caller.id.view();
    return fmt::format("{}{}:{}{}{}", reserved_key_prefix, id.size(), id,
                       call.sequence != 0 ? '#' : '=', call.key.view());
}

bool ReplyQuota::admits(Replies const& replies, String const& key, Duration now)
{
    auto const has_space = [&] {
        auto const used = usage_.find(caller_in(key));
        return used == usage_.end() ||
               used->second < max_bytes_of_caller + present_charge(replies, key);
    };
    bool const has_many_departed = std::ssize(usage_) > 2 * replies.len() + 64;
    if (!counted_at_ || has_many_departed ||
        (!has_space() && now - *counted_at_ >= min_recount_interval)) {
        recount(replies, now);
    }
    return has_space();
}

bool lacks_reply(StoredReply const& entry)
{
    return entry.packed.error.is_some() && entry.packed.error->name().view() == dropped_reply;
}

void ReplyQuota::store(PostState& state, String const& key, StoredReply entry)
{
    Replies const& replies = state.stored().replies;
    std::string const caller = caller_in(key);
    if (entry.packed.value.view().size() > max_reply_size) {
        entry = without_reply(entry);
    }
    if (is_large(entry) && usage_[caller] > max_reply_size + present_charge(replies, key)) {
        std::vector<String> others;
        for (auto const& [other, stored] : replies) {
            if (is_large(stored) && other.view().starts_with(reserved_key_prefix) &&
                caller_in(other) == caller) {
                others.push_back(other);
            }
        }
        for (String const& other : others) {
            replace(state, other, without_reply(replies.at(other)));
        }
    }
    replace(state, key, std::move(entry));
}

void ReplyQuota::replace(PostState& state, String const& key, StoredReply entry)
{
    usage_[caller_in(key)] += charge_for(key, entry) - present_charge(state.stored().replies, key);
    state.add_reply(key, std::move(entry));
}

void ReplyQuota::recount(Replies const& replies, Duration now)
{
    usage_.clear();
    for (auto const& [key, reply] : replies) {
        if (key.view().starts_with(reserved_key_prefix)) {
            usage_[caller_in(key)] += charge_for(key, reply);
        }
    }
    counted_at_ = now;
}

} // namespace janus::detail
