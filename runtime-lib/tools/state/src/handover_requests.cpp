#include "handover_requests.hpp"

#include "cluster_view.hpp"
#include "seams/threads.hpp"

namespace janus::tool {

HandoverRequests::HandoverRequests(OpenStore& store, std::uint64_t tool)
    : store_(store), tool_(tool), members_(detail::MembershipView::read(store.exchange({}).document)
                                               .value_or(detail::MembershipView()))
{}

void HandoverRequests::publish_until(std::function<bool()> const& is_done)
{
    constexpr int max_polls = 40;
    constexpr int poll_interval_us = 50'000;
    if (requests_.is_empty()) {
        return;
    }
    auto const make = [&](ClusterView const& view) {
        return OperatorRequest{view.membership.view, none, requests_, tool_};
    };
    with_operator_request(store_, make, [&] {
        for (int polls = 0; polls < max_polls && !is_done(); ++polls) {
            detail::EventCount().sleep_for(0, poll_interval_us);
        }
    });
}

} // namespace janus::tool
