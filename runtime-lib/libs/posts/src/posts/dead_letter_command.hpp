#pragma once
// The request with which an operator repairs a dead letter while its sender may be running. Like
// the requests in post_messages.hpp, it never reaches the grain's own code.

#include "posts/post_messages.hpp"

namespace janus::detail {

struct DeadLetterCommand {
    PostNumber number = {};
    bool retries = false;   ///< Posts the message again. Otherwise the dead letter is only deleted.
    Reply<bool> reply = {}; ///< Is false if the grain has no such dead letter.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("number", number, "#1");
        archive& stored_field("retries", retries, "#2");
        archive& stored_field("reply", reply, "#3");
    }
};

} // namespace janus::detail

template <> struct janus::reply_field<janus::detail::DeadLetterCommand> {
    static constexpr auto pointer = &janus::detail::DeadLetterCommand::reply;
};

template <> struct janus::type_info<janus::detail::DeadLetterCommand> {
    static constexpr std::string_view name = "@DeadLetterCommand";
    static constexpr bool is_for_runtime = true;
    static WireMessage const wire;
};
