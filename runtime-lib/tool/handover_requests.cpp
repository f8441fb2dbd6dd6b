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
    Bytes const encoded(encode(requests_).unwrap());
    change_membership(store_, [&](ClusterView& view) {
        view.membership.settings.move = {view.membership.view, String(detail::handover_marker),
                                         encoded, tool_};
    });
    for (int polls = 0; polls < max_polls && !is_done(); ++polls) {
        detail::EventCount().sleep_for(0, poll_interval_us);
    }
    change_membership(store_, [&](ClusterView& view) {
        if (std::get<3>(view.membership.settings.move) == tool_) {
            view.membership.settings.move = {};
        }
    });
}

} // namespace janus::tool
