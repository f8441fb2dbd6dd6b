#include "client/gateways.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "client/client_route.hpp"
#include "client/node_connection.hpp"
#include "peer/peer.hpp"

namespace janus::detail {

namespace {

bool is_usable_entry(std::pair<NodeId const, Gateways::LinkPointer> const& entry)
{
    return entry.second->is_usable();
}

} // namespace

bool GatewayLink::is_connected() const noexcept
{
    return peer.peer->link().is_connected();
}

std::unique_ptr<GrainRoute> Gateways::open(GrainActivation& grain)
{
    return std::make_unique<ClientRoute>(*this, grain);
}

Gateways::LinkPointer Gateways::find(NodeId node) const
{
    LockGuard const guard(lock_);
    auto const found = links_.find(node);
    return found != links_.end() ? found->second : nullptr;
}

bool Gateways::has_usable_link_to(NodeId node) const
{
    LinkPointer const link = find(node);
    return link != nullptr && link->is_usable();
}

bool Gateways::has_usable_link() const
{
    LockGuard const guard(lock_);
    return std::ranges::any_of(links_, &is_usable_entry);
}

Gateways::LinkPointer Gateways::choose(NodeId preferred)
{
    LockGuard const guard(lock_);
    auto found = links_.find(preferred);
    if (found != links_.end() && is_usable_entry(*found)) {
        return found->second;
    }
    found = std::find_if(links_.upper_bound(last_chosen_), links_.end(), &is_usable_entry);
    if (found == links_.end()) {
        found = std::ranges::find_if(links_, &is_usable_entry);
    }
    if (found == links_.end()) {
        return nullptr;
    }
    last_chosen_ = found->first;
    return found->second;
}

std::vector<Gateways::LinkPointer> Gateways::all() const
{
    LockGuard const guard(lock_);
    std::vector<LinkPointer> links;
    for (auto const& [node, link] : links_) {
        links.push_back(link);
    }
    return links;
}

void Gateways::dial(NodeId node, std::string const& address, NodeConnection* connection)
{
    LockGuard const guard(lock_);
    LinkPointer& link = links_[node];
    if (link == nullptr) {
        peers.directory().forget_if_lost(node);
        link = std::make_shared<GatewayLink>(node, peers.directory().of(node).handle);
    }
    LinkConnection given{nullptr, peers.new_number()};
    if (connection != nullptr) {
        given.stream = connection->release(std::bind_front(&post_bytes, link->peer, given.number));
    }
    link->peer.peer->expect_joined();
    link->peer.post([address, moved = std::move(given)](Peer& peer) mutable {
        if (moved.stream != nullptr) {
            peer.link().adopt(std::move(moved));
        }
        peer.joined(address);
    });
}

void Gateways::remove(NodeId node)
{
    LockGuard const guard(lock_);
    links_.erase(node);
}

StatusFrame Gateways::status() const
{
    LockGuard const guard(lock_);
    return status_;
}

// A node without a lease may be cut off from the others, so its list of members is ignored.
void Gateways::on_status(NodeId sender, StatusFrame status)
{
    LockGuard const guard(lock_);
    if (auto const link = links_.find(sender); link != links_.end()) {
        link->second->is_draining = status.is_draining;
        link->second->accepts_find = status.accepts_find;
        link->second->is_serving = status.is_serving;
    }
    if (status.is_serving) {
        status_ = std::move(status);
    }
}

GatewayPresence::GatewayPresence(Gateways& gateways) : gateways_(gateways)
{
    gateways.peers.frames().add<FoundFrame>(
        [](Peer& peer, FoundFrame frame) { peer.calls().frames().on_reply(frame); });
}

void GatewayPresence::find_presence(GrainType const& type, std::string key, PresenceFound done)
{
    Gateways::LinkPointer const link = gateways_.choose(0);
    if (link == nullptr || !link->accepts_find) {
        return done(link == nullptr ? GrainPresence::unknown : GrainPresence::possible);
    }
    auto const on_reply = [done](Result<FoundFrame> reply) {
        done(reply.is_ok() ? static_cast<GrainPresence>(reply->presence) : GrainPresence::unknown);
    };
    gateways_.peers.call<FoundFrame>(link->node,
                                     FindFrame{String(type.name), Bytes(std::string_view(key))},
                                     default_ask_timeout, on_reply);
}

} // namespace janus::detail
