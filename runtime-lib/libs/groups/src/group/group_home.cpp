#include "group/group_home.hpp"

#include <algorithm>

#include "message/observation/simulation_observer.hpp"
#include "peer/cluster_bugs.hpp"

namespace janus::detail {

void GroupHome::pause()
{
    if (!paused_) {
        paused_ = Paused();
    }
}

void GroupHome::resume()
{
    JANUS_ASSERT(is_paused());
    Paused const waiting = *std::exchange(paused_, std::nullopt);
    for (auto& [node, relay] : relays_) {
        resynchronize(node, relay);
    }
    for (auto const& [node, publication] : waiting.publications) {
        forward(publication);
    }
    for (auto const& [node, query] : waiting.queries) {
        on_frame(node, query);
    }
}

void GroupHome::resynchronize(NodeId node, Subscriber& relay)
{
    relay.is_behind = false;
    sender_.send(node, GroupAck{group_, relay.version, true});
    if (relay.wants_keys) {
        sender_.send(node, GroupKeys{group_, true, keys_.sorted(), {}});
    }
}

// -- members

void GroupHome::on_frame(NodeId from, GroupMembers const& frame)
{
    if (frame.count <= 0) {
        return remove_relay(from);
    }
    Subscriber& relay = relays_[from];
    relay.version = frame.version;
    relay.count = frame.count;
    // A relay that registers again gets the whole list below, and so needs no changes.
    relay.wants_keys = relay.wants_keys && !frame.is_complete;
    update_keys(relay, frame);
    bool const needs_all_keys = !std::exchange(relay.wants_keys, frame.wants_keys);
    if (is_paused()) {
        return;
    }
    sender_.send(from, GroupAck{group_, relay.version, false});
    if (relay.wants_keys && needs_all_keys) {
        sender_.send(from, GroupKeys{group_, true, keys_.sorted(), {}});
    }
}

// Keys are added before others are removed, so that a key which stays is never absent.
void GroupHome::update_keys(Subscriber& relay, GroupMembers const& frame)
{
    GroupKeys change{.group = group_};
    std::set<String> const former =
        frame.is_complete ? std::exchange(relay.keys, {}) : std::set<String>();
    for (String const& key : frame.added) {
        if (relay.keys.insert(key).second) {
            keys_.add(key, change.added);
        }
    }
    for (String const& key : frame.removed) {
        if (relay.keys.erase(key) != 0) {
            keys_.remove(key, change.removed);
        }
    }
    for (String const& key : former) {
        keys_.remove(key, change.removed);
    }
    if (is_paused() || (change.added.is_empty() && change.removed.is_empty())) {
        return;
    }
    for (auto& [node, other] : relays_) {
        if (other.wants_keys && may_send_to(node, other)) {
            sender_.send(node, change);
        }
    }
}

void GroupHome::remove_relay(NodeId node)
{
    if (auto removed = relays_.extract(node)) {
        update_keys(removed.mapped(), {.is_complete = true});
    }
}

void GroupHome::remove_node(NodeId node)
{
    if (!sender_.runtime().should_inject(bugs::keeps_lost_members)) {
        remove_relay(node);
    }
    bool const has_published = publishers_.erase(node) != 0;
    if (paused_) {
        std::erase_if(paused_->queries, [node](auto const& one) { return one.first == node; });
        std::erase_if(paused_->publications, [&](auto const& one) {
            paused_->bytes -= one.first == node ? one.second.size() : 0;
            return one.first == node;
        });
    } else if (has_published) {
        forward(Publication::dropped()); // the node's last publications may not have arrived
    }
}

void GroupHome::on_frame(NodeId from, GroupQuery const& frame)
{
    if (paused_) {
        paused_->queries.emplace_back(from, frame);
        return;
    }
    sender_.send(from, GroupList{frame.number, summary().members,
                                 frame.wants_keys ? keys_.sorted() : List<String>()});
}

GroupHome::Summary GroupHome::summary() const
{
    Summary made{group_, 0, relays_.size(), published_};
    for (auto const& [node, relay] : relays_) {
        made.members += relay.count;
    }
    return made;
}

// -- messages

void GroupHome::on_frame(NodeId from, GroupPublish frame)
{
    publishers_.insert(from);
    ++published_;
    if (!paused_) {
        return forward(frame.publication);
    }
    // The oldest publications are dropped, because the gap after the pause takes their place.
    while (paused_->bytes >= GroupSender::max_queued_bytes) {
        paused_->bytes -= paused_->publications.front().second.size();
        paused_->publications.pop_front();
    }
    paused_->bytes += frame.publication.size();
    paused_->publications.emplace_back(from, std::move(frame.publication));
}

void GroupHome::forward(Publication const& publication)
{
    GroupMessage message{group_, publication};
    if (SimulationObserver* const sim_observer = sender_.runtime().sim_observer()) [[unlikely]] {
        message.stamp = sim_observer->home_forwards(sender_.runtime(), group_.view());
    }
    for (auto& [node, relay] : relays_) {
        if (may_send_to(node, relay)) {
            sender_.send(node, message);
        }
    }
}

// -- nodes that are behind

bool GroupHome::may_send_to(NodeId node, Subscriber& relay)
{
    relay.is_behind = relay.is_behind || sender_.is_behind(node);
    return !relay.is_behind;
}

bool GroupHome::has_relay_behind() const
{
    return !is_paused() &&
           std::ranges::any_of(relays_, [](auto const& one) { return one.second.is_behind; });
}

void GroupHome::resume_relays()
{
    for (auto& [node, relay] : relays_) {
        if (!is_paused() && relay.is_behind && !sender_.is_behind(node)) {
            resynchronize(node, relay);
        }
    }
}

bool GroupHome::is_unused() const
{
    return relays_.empty() &&
           (!paused_ || (paused_->publications.empty() && paused_->queries.empty()));
}

} // namespace janus::detail
