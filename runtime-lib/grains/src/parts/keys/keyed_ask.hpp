#pragma once
// The caller's side of an `ask` with a key, which repeats the call until it has an outcome.

#include <janus/actor_ref.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/reply.hpp>
#include <janus/string.hpp>

#include "delivery/stored_posts.hpp"

namespace janus::detail {

/// Carries the message of an `ask` with a key. The grain's own code never sees this request. If the
/// ask itself fails, the grain has not stored an outcome for it, or its commit is in doubt.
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

/// A KeyObserver in a slot of the runtime is notified of each `ask` with a key, so that a rehearsal
/// can repeat the call in another version of the program. A real run has none.
class KeyObserver {
public:
    /// Called in the turn of the caller, before the first attempt.
    virtual void on_call(Address grain, String const& key, StoredMessage const& message) = 0;

protected:
    ~KeyObserver() = default;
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
