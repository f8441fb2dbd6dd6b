#include "delivery/stored_replies.hpp"

#include <janus/codec.hpp>

#include "codec/change_log.hpp"

namespace janus::detail {

bool StoredTombstones::try_expire(Timestamp now)
{
    if (is_empty() || expires_at > now) {
        return false;
    }
    *this = {};
    return true;
}

Option<StoredReplies> decode_replies(std::string_view state)
{
    StoredReplies replies;
    StateReader reader(state, Unknown::skip);
    reader.read_hidden_field(StoredReplies::tag, replies);
    if (reader.failed()) {
        return none;
    }
    return replies;
}

bool try_replace_replies(std::string& state, StoredReplies const& replies)
{
    StateWriter writer;
    writer.write_field(StoredReplies::tag, replies);
    return try_replace_field(state, StoredReplies::tag, writer.bytes());
}

} // namespace janus::detail
