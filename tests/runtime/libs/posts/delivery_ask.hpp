#pragma once
// Lets a test ask a grain with a copy of a delivery.

#include "posts/post_messages.hpp"

template <> struct janus::reply_field<janus::detail::PostDelivery> {
    static constexpr auto pointer = &janus::detail::PostDelivery::reply;
};
