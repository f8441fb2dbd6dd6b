// Each tick probes the members over their ProbeConnections. The replies update a Contact for each
// member, from which the lease and the votes are computed.

#include "membership/failure_detector.hpp"

#include <algorithm>
#include <functional>

#include <janus/detail/seams/net.hpp>

#include "peer/cluster_bugs.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// A little less than two ticks, so that a probe is sent at every second tick.
constexpr Duration probe_interval = milliseconds(450);
// A settled member whose probe is older than this cannot be left out of a round, because it would
// then have no probe for more than a second, and its replies are relied on for only 1.5 s.
constexpr Duration max_skipped_age = milliseconds(600);
// A little less than one tick, so that every tick may dial a closed connection again.
constexpr Duration redial_interval = milliseconds(200);
// Five rounds of probes in a row may be lost before a lease lapses.
constexpr Duration grant_duration = seconds(3);
// The receiver of a grant counts less, which allows each clock to drift by 1 %.
constexpr Duration usable_grant_duration = milliseconds(2'900);
// What a reply says is relied on for three rounds of probes.
constexpr Duration reply_lifetime = milliseconds(1'500);
// A removed member may grant leases until its own has lapsed, and such a grant lasts for 3 s more.
constexpr Duration removed_member_counts = seconds(5);
// If no tick has run for this long, this node was suspended.
constexpr Duration max_tick_gap = seconds(1);
// A vote is retracted only if the member replies this promptly, so that a slow member is evicted.
constexpr Duration prompt_reply = seconds(1);
// The lease is recalculated at every tick, so only a grant that ends this soon is renewed at once.
constexpr Duration urgent_grant_margin = seconds(1);
// About this many members send a new view to a member that needs it. If all members did, one change
// among 256 members would send 65,000 copies.
constexpr std::size_t view_senders = 8;

// Returns the latest time that more than half of the given times reach.
BootTime reached_by_majority(std::vector<BootTime> instants)
{
    auto const middle = instants.begin() + std::ssize(instants) / 2;
    std::ranges::nth_element(instants, middle, std::greater());
    return *middle;
}

} // namespace

// -- the connection for probes

// ProbeConnection carries this node's probes to one member, and that member's replies. Probes have
// a connection of their own, so that they never wait behind messages. Create it with
// `std::make_shared`. A handler may release the last reference.
class ProbeConnection : public std::enable_shared_from_this<ProbeConnection> {
public:
    struct Handlers {
        std::function<void()> on_open;
        std::function<void(ProbeFrame const&)> on_reply;
        // Called when the other side has closed or refused the connection.
        std::function<void()> on_lost;
    };

    ProbeConnection(Net& net, std::string address, Hello const& hello, Handlers handlers)
        : net_(net), address_(std::move(address)), hello_(to_frame(hello)),
          handlers_(std::move(handlers))
    {}

    bool is_open() const noexcept { return stream_ != nullptr; }
    bool is_closed() const noexcept { return !is_open() && !is_dialling_; }

    // The connection must be closed.
    void dial()
    {
        JANUS_ASSERT(is_closed());
        is_dialling_ = true;
        net_.connect(address_, [weak = weak_from_this()](auto stream, bool is_refused) {
            if (auto const connection = weak.lock()) {
                connection->on_dialled(std::move(stream), is_refused);
            }
        });
    }

    // The connection must be open.
    void send(ProbeFrame const& probe)
    {
        JANUS_ASSERT(is_open());
        stream_->write(to_frame(probe));
    }

    void close() { stream_ = nullptr; }

private:
    void on_dialled(std::unique_ptr<Stream> stream, bool is_refused)
    {
        is_dialling_ = false;
        if (stream == nullptr) {
            if (is_refused) {
                handlers_.on_lost();
            }
            return;
        }
        stream_ = std::move(stream);
        reader_ = FrameReader();
        reader_.allow(FrameReader::max_probe_frame);
        stream_->write(hello_);
        handlers_.on_open();
        stream_->read([weak = weak_from_this()](std::string_view bytes) {
            if (auto const connection = weak.lock()) {
                connection->on_bytes(bytes);
            }
        });
    }

    void on_bytes(std::string_view bytes)
    {
        reader_.add(bytes);
        while (std::optional<Frame> const frame = reader_.next()) {
            if (Option<ProbeFrame> const reply = frame->as<ProbeFrame>()) {
                handlers_.on_reply(*reply);
            }
        }
        if (bytes.empty() || reader_.failed()) {
            close();
            handlers_.on_lost();
        }
    }

    Net& net_;
    std::string const address_;
    std::string const hello_; // encoded as a frame
    Handlers const handlers_;
    std::unique_ptr<Stream> stream_;
    FrameReader reader_;
    bool is_dialling_ = false;
};

// -- sending probes

FailureDetector::Contact* FailureDetector::find(NodeId member)
{
    auto const found = contacts_.find(member);
    return found == contacts_.end() ? nullptr : &found->second;
}

void FailureDetector::update_contacts()
{
    MembershipView const& view = owner_.view_;
    std::erase_if(contacts_, [&](auto const& known) {
        bool const is_gone = !view.is_live(known.first);
        if (is_gone && known.second.counts) {
            removals_.push_back(now());
        }
        return is_gone;
    });
    if (view.find(self_) == nullptr) {
        return;
    }
    for (Member const& member : view.members) {
        if (member.is_live() && member.id != self_ && !contacts_.contains(member.id)) {
            add_contact(member);
        }
        if (Contact* const contact = find(member.id)) {
            contact->is_active = member.status == Member::active;
            contact->counts = contact->counts || contact->is_active;
        }
    }
}

void FailureDetector::add_contact(Member const& member)
{
    NodeId const id = member.id;
    Contact& contact = contacts_[id];
    contact.watched_since = contact.same_timeline_at = now();
    contact.connection = std::make_shared<ProbeConnection>(
        context_.peers.net(), member.address.to_std(),
        Hello{.cluster = String(context_.peers.cluster()), .node = self_, .to = id, .probes = true},
        ProbeConnection::Handlers{
            .on_open = [this, id] { send_probe(contacts_.at(id)); },
            .on_reply = [this, id](ProbeFrame const& reply) { on_reply(id, reply); },
            .on_lost = [this, id] { on_lost(id); }});
}

void FailureDetector::tick()
{
    std::erase_if(removals_, [&](BootTime at) { return now() - at >= removed_member_counts; });
    bool const was_suspended = now() - std::exchange(ticked_at_, now()) > max_tick_gap;
    std::uint64_t const digest = owner_.view_.digest();
    bool const has_new_view = std::exchange(view_digest_, digest) != digest;
    if (has_new_view) {
        update_contacts();
    }
    bool const is_announcer = std::exchange(announces_view_, false) || is_small_cluster();
    bool const is_active = owner_.view_.is_active(self_);
    has_been_active_ = has_been_active_ || is_active;
    std::vector<Contact*> settled;
    for (auto& [id, contact] : contacts_) {
        if (was_suspended) {
            contact.watched_since = now();
        }
        // Reconnect, because TCP backs off exponentially, whereas a new connection notices at once
        // that the link has healed.
        if (std::min(silence_of(contact), now() - contact.dialled_at) > grant_duration) {
            contact.connection->close();
        }
        // A member whose grant or confirmation is missing is probed again as soon as it replies.
        bool const needs_reply = contact.received_grant_until < now() ||
                                 (!is_active && now() - contact.confirmed_at >= reply_lifetime);
        bool const must_announce = has_new_view && is_announcer;
        bool const is_probe_due = must_announce || now() - contact.probed_at >= probe_interval ||
                                  (needs_reply && contact.heard_at >= contact.probed_at);
        if (is_active && !is_small_cluster() && !must_announce && is_settled(contact)) {
            settled.push_back(&contact);
        } else if (contact.connection->is_open() && is_probe_due) {
            send_probe(contact);
        } else if (contact.connection->is_closed() &&
                   now() - contact.dialled_at >= redial_interval) {
            contact.dialled_at = now();
            contact.connection->dial();
        }
    }
    if (now() - probed_settled_at_ >= probe_interval) {
        probed_settled_at_ = now();
        probe_settled(std::move(settled));
    }
}

// Returns whether the member's reply to the last probe has shown that all is well.
bool FailureDetector::is_settled(Contact const& contact) const
{
    return contact.connection->is_open() && contact.is_active && !contact.has_vote &&
           contact.timeline == owner_.timeline_of_view() &&
           contact.received_grant_until == contact.probed_at + usable_grant_duration;
}

// Each round renews the grants of a majority, beginning with the oldest. The lease and the time
// until an eviction depend only on that majority, and so they are as if all members had been
// probed.
void FailureDetector::probe_settled(std::vector<Contact*> settled)
{
    std::size_t const needed_grants = (contacts_.size() + 1) / 2;
    std::ranges::stable_sort(settled, {}, &Contact::probed_at);
    for (std::size_t i = 0; i < settled.size(); ++i) {
        if (i < needed_grants || now() - settled[i]->probed_at > max_skipped_age) {
            send_probe(*settled[i]);
        }
    }
}

bool FailureDetector::is_small_cluster() const noexcept
{
    return contacts_.size() <= view_senders;
}

// A node that has not been confirmed keeps its view to itself, because it may have read that view
// from a copy of the store.
bool FailureDetector::should_send_view(std::uint64_t their_view_version, bool reads_table) const
{
    if (!has_been_active_ || their_view_version >= owner_.view_.view) {
        return false;
    }
    Random& random = context_.peers.runtime().random();
    return is_small_cluster() || (!reads_table && random.next() % contacts_.size() < view_senders);
}

ProbeFrame FailureDetector::make_frame(bool with_view) const
{
    MembershipView const& view = owner_.view_;
    return {.view = view.view,
            .membership = Bytes(with_view ? view.document() : ""),
            .view_digest = view_digest_,
            .timeline = owner_.timeline_of_view(),
            .reaches_store = owner_.reaches_store()};
}

void FailureDetector::send_probe(Contact& contact)
{
    contact.probed_at = now();
    bool const reads_table = !contact.counts || now() - contact.reached_store_at < reply_lifetime;
    ProbeFrame probe = make_frame(should_send_view(contact.view_version, reads_table));
    probe.sent = contact.probed_at.nanoseconds;
    contact.connection->send(probe);
}

// -- receiving probes and replies

// The versions of two timelines are unrelated, so a view of another timeline is not newer. It is
// passed on only if it lists this node as gone, because giving up a membership is always safe.
void FailureDetector::pass_on_newer_view(ProbeFrame const& frame)
{
    if (frame.view <= owner_.view_.view || frame.membership.view().empty()) {
        return;
    }
    std::optional<MembershipView> newer = MembershipView::read(frame.membership.view());
    if (newer && newer->find(self_) != nullptr &&
        (frame.timeline == owner_.timeline_of_view() || !newer->is_live(self_))) {
        owner_.on_newer_view(*std::move(newer));
    }
}

// The table is read early only once for each view, so that a node on a copy causes no load.
void FailureDetector::look_up_newer_view(ProbeFrame const& probe)
{
    if (looked_up_views_.size() > MembershipView::max_members) {
        looked_up_views_.clear();
    }
    if (probe.view > owner_.view_.view && looked_up_views_.insert(probe.view_digest).second) {
        owner_.table_.read_early();
    }
}

// A backup copies every identifier, so only an entry in this node's own view shows that the prober
// uses the same store.
ProbeFrame FailureDetector::reply_to(NodeId prober, ProbeFrame const& probe)
{
    if (probe.view > owner_.view_.view && owner_.view_.find(prober) != nullptr) {
        pass_on_newer_view(probe);
    }
    look_up_newer_view(probe);
    Contact* const contact = find(prober);
    bool const reads_table = probe.reaches_store && probe.timeline == owner_.timeline_of_view();
    ProbeFrame reply = make_frame(should_send_view(probe.view, reads_table));
    reply.sent = probe.sent;
    // A settled member's next reply may be a second away.
    if (contact != nullptr && probe.timeline != reply.timeline && probe.timeline != no_timeline) {
        contact->timeline = probe.timeline;
    }
    if (contact == nullptr || probe.view_digest != view_digest_) {
        return reply;
    }
    if (probe.timeline == reply.timeline) {
        contact->same_timeline_at = now();
    }
    reply.grants_lease = may_grant_to(prober, *contact);
    if (reply.grants_lease) {
        contact->given_grant_until = now() + grant_duration;
    }
    // A joining node is confirmed once it has granted a lease, so that counting it costs no lease.
    if (!contact->counts && contact->received_grant_until > now()) {
        contact->counts = true;
        owner_.update_lease();
    }
    reply.confirms = contact->counts;
    return reply;
}

// A member on another timeline may be writing its heartbeats to a former primary. It then looks
// silent here without losing its lease, so its grants must end before it is removed for silence.
bool FailureDetector::may_grant_to(NodeId member, Contact const& contact) const
{
    Duration const grace_period = owner_.view_.find(member)->grace_period;
    bool const has_vote = contact.has_vote && !context_.should_inject(bugs::grants_despite_ballot);
    return owner_.may_grant_lease() && !has_vote && silence_of(contact) < reply_lifetime &&
           now() - contact.same_timeline_at + grant_duration < grace_period;
}

// Times count from when the probe was sent, so a member that replies too late counts as silent.
void FailureDetector::on_reply(NodeId member, ProbeFrame const& reply)
{
    pass_on_newer_view(reply);
    Contact* const contact = find(member);
    if (contact == nullptr) {
        return;
    }
    BootTime const sent_at{std::clamp<std::int64_t>(reply.sent, 0, now().nanoseconds)};
    context_.metrics().probe_duration.observe(now() - sent_at);
    contact->heard_at = std::max(contact->heard_at, sent_at);
    contact->view_version = reply.view;
    contact->timeline = reply.timeline;
    contact->reached_store_at = reply.reaches_store ? sent_at : BootTime::never();
    if (reply.view_digest == view_digest_ && reply.confirms) {
        contact->confirmed_at = now();
    }
    if (reply.view_digest == view_digest_ && reply.grants_lease) {
        BootTime const former_end =
            std::exchange(contact->received_grant_until, sent_at + usable_grant_duration);
        if (is_small_cluster() || former_end - now() < urgent_grant_margin) {
            owner_.update_lease();
        }
    }
}

// A lost connection does not cause a vote, because a proxy or a firewall can refuse connections for
// a node that is still serving.
void FailureDetector::on_lost(NodeId member)
{
    Contact* const contact = find(member);
    if (contact == nullptr || now() - contact->heard_at > grant_duration) {
        return;
    }
    if (context_.should_inject(bugs::votes_during_lease_grant)) {
        contact->heard_at = contact->watched_since = contact->given_grant_until = BootTime::never();
    }
    owner_.table_.read_early();
}

// -- what the replies prove

// Requires a majority both with and without a confirmed joining node, because that node may already
// be active or may never become so.
BootTime FailureDetector::lease_granted_until() const
{
    std::vector<BootTime> active{BootTime::forever()};
    std::vector<BootTime> all{BootTime::forever()};
    for (auto const& [id, contact] : contacts_) {
        if (contact.is_active) {
            active.push_back(contact.received_grant_until);
        }
        if (contact.counts) {
            all.push_back(contact.received_grant_until);
        }
    }
    return std::min(reached_by_majority(std::move(active)), reached_by_majority(std::move(all)));
}

List<NodeId> FailureDetector::missing_grants() const
{
    List<NodeId> found;
    for (auto const& [id, contact] : contacts_) {
        if (contact.counts && contact.received_grant_until <= now()) {
            found.push(id);
        }
    }
    return found;
}

bool FailureDetector::is_confirmed() const
{
    return std::ranges::all_of(contacts_, [&](auto const& known) {
        return now() - known.second.confirmed_at < reply_lifetime;
    });
}

bool FailureDetector::have_all_replied_since(BootTime start) const
{
    return std::ranges::all_of(contacts_, [&](auto const& known) {
        return std::min(known.second.heard_at, known.second.same_timeline_at) >= start;
    });
}

bool FailureDetector::does_peer_reach_store() const
{
    return std::ranges::any_of(contacts_, [&](auto const& known) {
        return now() - known.second.reached_store_at < reply_lifetime;
    });
}

bool FailureDetector::is_peer_on_other_timeline() const
{
    return std::ranges::any_of(contacts_, [&](auto const& known) {
        return known.second.timeline != no_timeline &&
               known.second.timeline != owner_.timeline_of_view();
    });
}

// -- votes

Duration FailureDetector::silence_of(Contact const& contact) const
{
    return now() - std::max(contact.heard_at, contact.watched_since);
}

bool FailureDetector::is_back(Contact const& contact) const
{
    return silence_of(contact) < prompt_reply;
}

// A joining node that has not been confirmed needs no vote. It withdraws and logs the reason.
void FailureDetector::begin_votes()
{
    if (now() - ticked_at_ > max_tick_gap) {
        return;
    }
    for (auto& [id, contact] : contacts_) {
        if (contact.counts && silence_of(contact) > grant_duration &&
            now() > contact.given_grant_until) {
            contact.has_vote = true;
        }
    }
}

bool FailureDetector::votes_against(NodeId member) const
{
    auto const known = contacts_.find(member);
    return known != contacts_.end() && known->second.has_vote && !is_back(known->second);
}

bool FailureDetector::must_retract() const
{
    return std::ranges::any_of(contacts_, [&](auto const& known) {
        return known.second.has_vote && is_back(known.second);
    });
}

void FailureDetector::on_new_table_version(MembershipView const& stored)
{
    for (auto& [id, contact] : contacts_) {
        if (contact.has_vote && stored.is_live(id) && !stored.find(id)->votes.contains(self_)) {
            contact.has_vote = false;
        }
    }
}

std::size_t FailureDetector::electorate() const
{
    return owner_.view_.count(Member::active) + removals_.size();
}

} // namespace janus::detail
