#pragma once
// The request that the runtime makes for an `ask` with a key. The grain's own code never sees it.

#include <janus/actor_ref.hpp>
#include <janus/reply.hpp>

#include "delivery/stored_posts.hpp"

namespace janus::detail {

/// Carries the message of an `ask` with a key. If the ask itself fails, the grain has not stored an
/// outcome for it, or its commit is in doubt.
struct KeyedCall {
    String key;
    StoredMessage message;
    Reply<TurnOutcome> reply = {};
    bool has_lost_node = false; ///< An earlier attempt may have ended the process of the grain.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("key", key, "#1");
        archive& stored_field("message", message, "#2");
        archive& stored_field("reply", reply, "#3");
        archive& stored_field("has_lost_node", has_lost_node, "#4");
    }
};

} // namespace janus::detail

template <> struct janus::reply_field<janus::detail::KeyedCall> {
    static constexpr auto pointer = &janus::detail::KeyedCall::reply;
};

template <> struct janus::type_info<janus::detail::KeyedCall> {
    static constexpr std::string_view name = "@KeyedCall";
    static constexpr bool is_for_runtime = true;
    static WireMessage const wire;
};
