// Handles the frames that clients send to a node, and keeps the clients informed of its status.
#include "client/gateway.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "activation/row_reading.hpp"
#include "client/grain_description.hpp"
#include "peer/client_peers.hpp"
#include "peer/cluster_metrics.hpp"
#include "peer/peer.hpp"
#include "placement/route.hpp"
#include "roles/cluster_member.hpp"

namespace janus::detail {

namespace {

// Replies to a LocateFrame when it is destroyed, which may happen on any thread.
class LocateReply {
public:
    LocateReply(PeerContext const& context, LocateFrame request)
        : references_(context.references), peer_(context.handle), request_(std::move(request))
    {
        references_.request_opened(weight_);
    }
    LocateReply(LocateReply const&) = delete;
    LocateReply& operator=(LocateReply const&) = delete;
    ~LocateReply()
    {
        ControlFrame const reply{
            request_.grain,
            {.kind = GrainControl::reply, .exchange = request_.number, .node = host}};
        peer_.post([frame = to_frame(reply)](Peer& peer) mutable {
            peer.send_frame(BulkLane::features, std::move(frame));
        });
        references_.request_closed(weight_);
    }

    NodeId host = 0;

private:
    PeerReferences& references_;
    PeerHandle const peer_;
    LocateFrame const request_;
    std::size_t const weight_ = weight_of_request(request_.grain.type, request_.grain.key);
};

} // namespace

Gateway::Gateway(Peers& peers, GrainHost& host, StatusSource status)
    : peers_(peers), host_(host), status_(std::move(status))
{
    peers.on_client_link_event = [this](Peer& peer) { on_link_event(peer); };
    peers.frames().add<LocateFrame>(std::bind_front(&Gateway::on_locate, this));
    peers.frames().add<FindFrame>(std::bind_front(&Gateway::on_find, this));
    peers.frames().add<ReleaseFrame>(std::bind_front(&Gateway::on_release, this));
    peers.frames().add<DescribeFrame>(std::bind_front(&Gateway::on_describe, this));
}

void Gateway::publish_status()
{
    LockGuard const guard(lock_);
    for (auto const& [id, client] : clients_) {
        client.peer.post([this](Peer& peer) { on_link_event(peer); });
    }
}

void Gateway::begin_draining()
{
    {
        LockGuard const guard(lock_);
        draining_since_ = draining_since_.value_or(now());
    }
    publish_status();
}

bool Gateway::has_drained() const
{
    // A client that does not respond must not hold up a drain for longer than a silent one.
    constexpr Duration release_timeout = Link::silence_limit + Link::heartbeat_interval;
    LockGuard const guard(lock_);
    if (clients_.empty()) {
        return true;
    }
    bool const are_released =
        (draining_since_ && now() >= *draining_since_ + release_timeout) ||
        std::ranges::none_of(clients_, [](auto const& entry) { return entry.second.may_send; });
    return are_released && peers_.pending_replies() == 0;
}

// The status is sent under the lock, so that a drain waits for every client that has not seen it.
void Gateway::on_link_event(Peer& peer)
{
    LockGuard const guard(lock_);
    NodeId const id = peer.context().node;
    Client& client = clients_.try_emplace(id, Client{peer.context().handle}).first->second;
    bool const is_connected = peer.link().is_connected();
    if (std::exchange(client.is_connected, is_connected) != is_connected) {
        connected_count_ = is_connected ? connected_count_ + 1 : connected_count_ - 1;
        peers_.runtime().get<ClusterMetrics>().clients.set(static_cast<double>(connected_count_));
    }
    if (!peer.is_member()) {
        clients_.erase(id);
    } else if (is_connected) {
        StatusFrame status = status_();
        status.is_draining = draining_since_.has_value();
        status.accepts_find = true;
        std::string frame = to_frame(status);
        std::size_t const hash = std::hash<std::string>()(frame);
        if (std::exchange(client.status_hash, hash) != hash) {
            client.may_send = client.may_send || !status.is_draining;
            peer.send_frame(BulkLane::features, std::move(frame));
        }
    }
}

void Gateway::on_locate(Peer& peer, LocateFrame const& frame)
{
    auto const reply = std::make_shared<LocateReply>(peer.context(), frame);
    if (host_.routes == nullptr) {
        reply->host = peers_.self();
        return;
    }
    Address const grain = peer.context().references.import_actor(frame.grain, {});
    if (grain.is_grain()) {
        post_to_route(grain, [found = std::shared_ptr<NodeId>(reply, &reply->host),
                              only_confirms = frame.only_confirms](Route& route) {
            route.find_host(found, only_confirms);
        });
    }
}

void Gateway::on_find(Peer& peer, FindFrame const& frame)
{
    std::size_t const weight = weight_of_request(frame.type, frame.key);
    peer.context().references.request_opened(weight);
    auto const reply = [client = peer.context().handle, number = frame.number,
                        weight](GrainPresence found) {
        client.post([=](Peer& asker) {
            asker.send_frame(BulkLane::features,
                             to_frame(FoundFrame{number, static_cast<std::uint8_t>(found)}));
            asker.context().references.request_closed(weight);
        });
    };
    GrainType const* const type = find_grain_type(host_, frame.type.view());
    std::string key(frame.key.view());
    // Another version of the program may have such a grain.
    if (type == nullptr || type->key_text(key).empty()) {
        return reply(GrainPresence::possible);
    }
    find_presence(host_, *type, std::move(key), reply);
}

void Gateway::on_release(Peer& peer, ReleaseFrame const& frame)
{
    if (frame.closes) {
        return peer.link().give_up();
    }
    LockGuard const guard(lock_);
    if (auto const client = clients_.find(peer.context().node); client != clients_.end()) {
        client->second.may_send = false;
    }
}

void Gateway::on_describe(Peer& peer, DescribeFrame const& frame)
{
    DescriptionFrame description;
    for (GrainType const* const type : host_.types()) {
        description.types.push(String(type->name));
        if (type->name == frame.type.view()) {
            description.schema = String(describe_grain(*type));
        }
    }
    peer.send_frame(BulkLane::features, to_frame(description));
}

StatusFrame status_for_clients(ClusterMember& self)
{
    Placement& placement = self.placement();
    StatusFrame status{.is_serving =
                           placement.lease.is_held() && !placement.host.runtime().is_starting};
    auto const membership = placement.membership();
    for (Member const& member : membership->members) {
        if (member.status == Member::active) {
            status.nodes.push({member.id, member.name, member.address, member.is_draining});
        } else if (member.status == Member::dead || member.has_evacuated()) {
            status.dead.push(member.id);
        }
    }
    return status;
}

} // namespace janus::detail
