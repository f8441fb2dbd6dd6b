#include "message/recent_receivers.hpp"

#include <utility>

#include "message/node_directory.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

void RecentReceivers::add(Address receiver)
{
    constexpr std::size_t max_held = 4'096; // a busy grain may never be without a pending commit
    if (held_.size() == max_held) {
        note_released();
    }
    if ((is_elsewhere(receiver) || receiver.is_grain()) &&
        (held_.empty() || held_.back() != receiver)) {
        held_.push_back(receiver);
    }
}

void RecentReceivers::note_released()
{
    for (Address const receiver : std::exchange(held_, {})) {
        auto const key = is_elsewhere(receiver) ? Key{runtime_.nodes->home_of(receiver), 0}
                                                : Key{0, receiver.generation};
        last_[key] = {receiver, runtime_.coarse_milliseconds()};
    }
    if (last_.size() > 2 * kept_ + 8) {
        forget_arrived();
    }
}

bool RecentReceivers::are_reached()
{
    note_released();
    forget_arrived();
    return last_.empty();
}

std::vector<Address> RecentReceivers::take()
{
    note_released();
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
        return runtime_.coarse_milliseconds() - one.second.at > max_transit_ms;
    });
    kept_ = last_.size();
}

} // namespace janus::detail
