#pragma once
// A Location is what a route knows about its grain when no protocol is running. Every protocol of a
// route ends with one.

#include <variant>

#include "placement/hosting.hpp"
#include "placement/subscription.hpp"

namespace janus::detail {

struct Unlocated {
    NodeId hint = 0; // a node that probably knows the host; it is asked before the store
};

using Location = std::variant<Unlocated, Subscription, std::unique_ptr<Hosting>>;

} // namespace janus::detail
