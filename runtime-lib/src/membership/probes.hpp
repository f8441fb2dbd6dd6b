#pragma once
// Probes is the failure detector of one member. It probes every other member twice a second, on
// dedicated connections. A reply may carry a lease grant, which means "I will not vote against you
// for 3 s". A member serves only while it has grants from a majority, and evicting it takes the
// votes of half the members, so an evicted member has already stopped serving (decision 78). Times
// are milliseconds on this node's clock. It runs on the network thread.

#include <map>
#include <memory>

#include "membership/membership_view.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

class Probes {
public:
    static constexpr std::int64_t never = INT64_MIN / 2;

    // The member on whose behalf the probes are sent.
    class Owner {
    public:
        virtual MembershipView const& membership() const = 0;
        // Adopts a newer view that another node has sent.
        virtual void learn(MembershipView membership) = 0;
        // Returns whether this node is sure that it is still a member.
        virtual bool may_grant_lease() const = 0;
        // Called when lease grants, confirmations or suspicions have changed.
        virtual void reconsider() = 0;
        // Requests an early heartbeat, because the table may hold proof of a death.
        virtual void heartbeat_soon() = 0;

    protected:
        ~Owner() = default;
    };

    Probes(Owner& owner, Peers& peers, Clock& clock, NodeId self)
        : owner_(owner), peers_(peers), clock_(clock), self_(self)
    {}

    // Call it at least four times a second, and whenever the membership view has changed.
    void tick();
    ProbeFrame reply(NodeId prober, ProbeFrame const& probe);

    // Returns the time until which a majority of the members will not vote against this node.
    std::int64_t lease_granted_until() const;
    // Returns whether all other members have recently confirmed this joining node.
    bool is_confirmed() const;
    // Returns the number of active members, plus removed members whose grants may still be valid.
    std::size_t electorate() const;
    // Returns the members from which this node has no valid lease grant.
    List<NodeId> missing() const;

    // Returns whether this node votes against the member. A new vote, which `may_begin` allows,
    // stops lease grants to that member from this call on.
    bool votes_against(NodeId member, bool may_begin);
    // Returns whether a vote should be withdrawn. That takes effect only after a successful write.
    bool must_retract() const;
    void retracted(MembershipView const& written);

private:
    struct Contact {
        NodeId id = 0;
        std::unique_ptr<Stream> stream;
        FrameReader reader;
        bool is_dialling = false;
        bool has_replied = false; // on this stream
        bool has_hung_up = false; // since its last reply
        bool counts = false;      // counts for majorities: active, or joining and confirmed
        bool has_vote = false;
        std::uint64_t view = 0; // the version of the view that it last reported
        std::int64_t dialled = never;
        std::int64_t asked = never;
        std::int64_t heard = never; // when the last probe that it replied to was sent
        std::int64_t first_refusal = never;
        std::int64_t last_refusal = never;
        std::int64_t received_grant_until = never;
        std::int64_t given_grant_until = never;
        std::int64_t confirmed_us = never;
    };
    using Shared = std::shared_ptr<Contact>;

    std::int64_t now() const { return clock_.boot_nanoseconds() / 1'000'000; }
    void sync_contacts();
    void dial(Shared const& contact);
    void dialled(Shared const& contact, std::unique_ptr<Stream> stream, bool is_refused);
    void ask(Contact& contact);
    void read(Shared const& contact, std::string_view piece);
    void on_probe_reply(Contact& contact, ProbeFrame const& frame);
    ProbeFrame frame_for(std::uint64_t view) const;
    void adopt_newer_view(ProbeFrame const& frame);
    bool is_suspect(Contact const& contact) const;
    bool is_back(Contact const& contact) const;

    Owner& owner_;
    Peers& peers_;
    Clock& clock_;
    NodeId const self_;
    std::map<NodeId, Shared> contacts_;
    std::vector<std::int64_t> removals_; // when members that counted were removed
    std::int64_t ticked_ = never;
    std::uint64_t view_ = 0; // the version of the view at the last tick
};

} // namespace janus::detail
