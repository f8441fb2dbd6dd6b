#include "posts/post_messages.hpp"

janus::WireMessage const janus::type_info<janus::detail::PostDelivery>::wire =
    janus::wire_message<janus::detail::PostDelivery>();

janus::WireMessage const janus::type_info<janus::detail::OutboxQuery>::wire =
    janus::wire_message<janus::detail::OutboxQuery>();

janus::WireMessage const janus::type_info<janus::detail::DeadLetterCommand>::wire =
    janus::wire_message<janus::detail::DeadLetterCommand>();
