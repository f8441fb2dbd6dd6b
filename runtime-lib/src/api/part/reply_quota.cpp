#include "api/part/reply_quota.hpp"

#include <charconv>

#include <fmt/format.h>

namespace janus::detail {

namespace {

constexpr std::size_t max_bytes_of_caller = 64 * 1024;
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

void ReplyQuota::add(Replies const& replies, String const& key, StoredReply const& reply)
{
    usage_[caller_in(key)] += charge_for(key, reply) - present_charge(replies, key);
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
