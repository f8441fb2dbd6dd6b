#include "peer/flow_control/held_asks.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <janus/detail/message/envelope.hpp>

namespace janus::detail {

void HeldAsks::add(Address to, Envelope* ask)
{
    bytes_ += ask->weight * weight_unit;
    by_receiver_[receiver_key(to)].push_back({to, OwnedEnvelope(ask)});
}

std::vector<HeldAsks::Ask> HeldAsks::take_for(Address receiver)
{
    auto const found = by_receiver_.extract(receiver_key(receiver));
    if (found.empty()) {
        return {};
    }
    for (Ask const& ask : found.mapped()) {
        bytes_ -= ask.envelope->weight * weight_unit;
    }
    return std::move(found.mapped());
}

std::vector<HeldAsks::Ask> HeldAsks::take_all()
{
    std::vector<Ask> all;
    for (auto& [receiver, asks] : std::exchange(by_receiver_, {})) {
        std::ranges::move(asks, std::back_inserter(all));
    }
    bytes_ = 0;
    return all;
}

} // namespace janus::detail
