#pragma once
// FailureDetector probes the other members on behalf of one member. A reply may carry a lease
// grant, which means "I will not vote against you for 3 s". A member serves only while it has
// grants from a majority, and evicting it takes the votes of half the members, so an evicted member
// has already stopped serving (docs/internals/membership.md).

#include <map>
#include <memory>
#include <set>

#include "membership/membership.hpp"
#include "membership/membership_view.hpp"
#include "peer/frames.hpp"

namespace janus::detail {

class ProbeConnection;

class FailureDetector {
public:
    /// This stands for the timeline of an invalid view.
    static constexpr std::uint64_t no_timeline = UINT64_MAX;

    /// `owner` must outlive the detector, which runs on the network thread.
    FailureDetector(Membership& owner, NodeId self)
        : owner_(owner), context_(owner.context_), self_(self)
    {}

    /// Sends the probes that are due, and redials lost connections. Call it at least four times a
    /// second, and whenever the view has changed.
    void tick();
    /// Returns the reply to another member's probe, which may grant that member a lease.
    ProbeFrame reply_to(NodeId prober, ProbeFrame const& probe);

    /// Returns the time until which a majority of the members will not vote against this node.
    BootTime lease_granted_until() const;
    /// Returns the members from which this node has no valid lease grant.
    List<NodeId> missing_grants() const;
    /// Returns whether all other members have recently confirmed this joining node.
    bool is_confirmed() const;
    /// Returns whether every other member has replied to a probe that was sent after `start`, and
    /// has been on this node's timeline since then.
    bool have_all_replied_since(BootTime start) const;
    /// Returns whether another member has recently reported that it reaches the store.
    bool does_peer_reach_store() const;
    /// Returns whether some member has last named another timeline than this node's.
    bool is_peer_on_other_timeline() const;

    /// Decides to vote against the members that are silent, which ends their lease grants.
    void begin_votes();
    /// Returns whether the view should hold this node's vote against the member.
    bool votes_against(NodeId member) const;
    /// Returns whether a member that this node has voted against replies again.
    bool must_retract() const;
    /// Resumes the lease grants for the members against which `stored` has no vote of this node.
    /// Call it when the table has a later version than any for which this node has voted.
    void on_new_table_version(MembershipView const& stored);
    /// Makes the next tick probe all members if the view has changed. The view's writer calls it.
    void announce_next_view() noexcept { announces_view_ = true; }
    /// Returns the number of active members, plus removed members whose grants may still be valid.
    std::size_t electorate() const;

private:
    struct Contact {
        std::shared_ptr<ProbeConnection> connection;
        bool counts = false; // it counts for majorities: it is active, or confirmed
        bool is_active = false;
        bool has_vote = false;                // the table may hold this node's vote against it
        std::uint64_t view_version = 0;       // as it last reported
        std::uint64_t timeline = no_timeline; // the timeline that it last named
        BootTime dialled_at;
        BootTime probed_at;
        BootTime heard_at;         // when the last probe that it replied to was sent
        BootTime watched_since;    // its silence before this instant proves nothing
        BootTime confirmed_at;     // when it last confirmed this node
        BootTime reached_store_at; // when it last reported that it reaches the store
        BootTime same_timeline_at; // when it was last known to be on this node's timeline
        BootTime received_grant_until;
        BootTime given_grant_until;
    };

    BootTime now() const { return context_.now(); }
    Contact* find(NodeId member);
    void update_contacts();
    void add_contact(Member const& member);
    bool is_settled(Contact const& contact) const;
    void probe_settled(std::vector<Contact*> settled);
    void send_probe(Contact& contact);
    void on_reply(NodeId member, ProbeFrame const& reply);
    void on_lost(NodeId member);
    bool is_small_cluster() const noexcept;
    bool should_send_view(std::uint64_t their_view_version, bool reads_table) const;
    ProbeFrame make_frame(bool with_view) const;
    void pass_on_newer_view(ProbeFrame const& frame);
    void look_up_newer_view(ProbeFrame const& probe);
    bool may_grant_to(NodeId member, Contact const& contact) const;
    Duration silence_of(Contact const& contact) const;
    bool is_back(Contact const& contact) const;

    Membership& owner_;
    MembershipContext& context_;
    NodeId const self_;
    std::map<NodeId, Contact> contacts_;
    std::vector<BootTime> removals_; // when members that counted were removed
    BootTime ticked_at_;
    BootTime probed_settled_at_;
    std::uint64_t view_digest_ = 0;           // as of the last tick
    std::set<std::uint64_t> looked_up_views_; // the digests for which the table was read early
    bool has_been_active_ = false;
    bool announces_view_ = false;
};

} // namespace janus::detail
