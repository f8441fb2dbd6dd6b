#include "message/recent_receivers.hpp"

#include <utility>

#include "message/node_directory.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

void RecentReceivers::add(Address receiver)
{
    if (is_elsewhere(receiver)) {
        last_[{runtime_.nodes->home_of(receiver), 0}] = {receiver, runtime_.coarse_milliseconds()};
    } else if (receiver.is_grain()) {
        last_[{0, receiver.generation}] = {receiver, runtime_.coarse_milliseconds()};
    }
    if (last_.size() > 2 * kept_ + 8) {
        forget_arrived();
    }
}

bool RecentReceivers::are_reached()
{
    forget_arrived();
    return last_.empty();
}

std::vector<Address> RecentReceivers::take()
{
    forget_arrived();
    std::vector<Address> receivers;
    for (auto const& [key, sent] : std::exchange(last_, {})) {
        receivers.push_back(sent.receiver);
    }
    return receivers;
}

void RecentReceivers::forget_arrived()
{
    std::erase_if(last_, [this](auto const& one) {
        return runtime_.coarse_milliseconds() - one.second.at > longest_way;
    });
    kept_ = last_.size();
}

} // namespace janus::detail
