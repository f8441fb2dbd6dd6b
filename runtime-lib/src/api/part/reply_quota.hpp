#pragma once
// ReplyQuota limits the share that one caller has in the stored replies of a grain. Only the
// grain's turns use it.

#include <unordered_map>

#include "api/part/requests.hpp"

namespace janus::detail {

/// Returns the key under which the reply to the call is stored. No two callers share a key.
String stored_key_of(ApiCall const& call);

class ReplyQuota {
public:
    using Replies = HashMap<String, StoredReply>;

    /// Returns true if the caller's other replies leave space for the reply with this key.
    bool admits(Replies const& replies, String const& key, Duration now);
    /// Call it before `reply` is added to `replies`.
    void add(Replies const& replies, String const& key, StoredReply const& reply);

private:
    void recount(Replies const& replies, Duration now);

    // The bytes of each caller. They may still include replies that have expired.
    std::unordered_map<std::string, std::size_t> usage_;
    Option<Duration> counted_at_;
};

} // namespace janus::detail
