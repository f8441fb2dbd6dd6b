#pragma once
// ReplyQuota limits the share that one caller has in the stored replies of a grain. Only the
// grain's turns use it.

#include <unordered_map>

#include "api/part/requests.hpp"
#include "delivery/post_state.hpp"

namespace janus::detail {

/// Returns the key under which the reply to the call is stored. No two callers share a key.
String stored_key_of(ApiCall const& call);

/// Returns true if the entry only records that its call has taken effect.
bool lacks_reply(StoredReply const& entry);

class ReplyQuota {
public:
    using Replies = HashMap<String, StoredReply>;

    /// Returns true if the caller's other replies leave space for the reply with this key.
    bool admits(Replies const& replies, String const& key, Duration now);
    /// Stores an entry. Large replies are dropped from it or from the caller's other entries, so
    /// that they lock out neither the caller nor others.
    void store(PostState& state, String const& key, StoredReply entry);

private:
    void replace(PostState& state, String const& key, StoredReply entry);
    void recount(Replies const& replies, Duration now);

    // The bytes of each caller. They may still include replies that have expired.
    std::unordered_map<std::string, std::size_t> usage_;
    Option<Duration> counted_at_;
};

} // namespace janus::detail
