#pragma once
// Probes: the failure detector of one member. It asks every other one twice a second, on
// connections that carry nothing else. An answer may promise "no vote against you for 3 s"; a
// member serves while more than half have promised, and half can vote it dead, so one that was
// replaced is silent (decision 78). Times are milliseconds on this node's clock. On the network's
// thread.

#include <map>
#include <memory>

#include "membership/membership_view.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

class Probes {
public:
    static constexpr std::int64_t never = INT64_MIN / 2;

    // The member that they work for.
    class Owner {
    public:
        virtual MembershipView const& membership() const = 0;
        // From another node, which is ahead.
        virtual void learn(MembershipView membership) = 0;
        // It knows that it is a member.
        virtual bool may_grant_lease() const = 0;
        // Promises, confirmations or suspicions have changed.
        virtual void reconsider() = 0;
        // The table may have proof of a death.
        virtual void heartbeat_soon() = 0;

    protected:
        ~Owner() = default;
    };

    Probes(Owner& owner, Peers& peers, Clock& clock, NodeId self)
        : owner_(owner), peers_(peers), clock_(clock), self_(self)
    {}

    // Call it at least four times a second, and whenever the roster has changed.
    void tick();
    ProbeFrame reply(NodeId prober, ProbeFrame const& probe);

    // Until then more than half of the members will not vote against this one.
    std::int64_t lease_granted_until() const;
    // Every active member counts on this newcomer.
    bool is_confirmed() const;
    // Active members, and those whose promises may still run.
    std::size_t electorate() const;
    // Members that have not promised.
    List<NodeId> missing() const;

    // Whether a vote against it should stand. A new one does from this call on.
    bool votes_against(NodeId member, bool may_begin);
    // One stands that should not. Only a write that has succeeded takes it back.
    bool must_retract() const;
    void retracted(MembershipView const& written);

private:
    struct Contact {
        NodeId id = 0;
        std::unique_ptr<Stream> stream;
        FrameReader reader;
        bool is_dialling = false;
        bool has_replied = false; // on this stream
        bool has_hung_up = false; // since its last answer
        bool counts = false;      // for majorities: it is active, or a newcomer that we confirmed
        bool has_vote = false;
        std::uint64_t view = 0; // that it has shown
        std::int64_t dialled = never;
        std::int64_t asked = never;
        std::int64_t heard = never; // when the last probe was sent that it answered
        std::int64_t first_refusal = never;
        std::int64_t last_refusal = never;
        std::int64_t received_grant_until = never; // until when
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
    std::vector<std::int64_t> removals_; // when, of members that counted
    std::int64_t ticked_ = never;
    std::uint64_t view_ = 0; // at that tick
};

} // namespace janus::detail
