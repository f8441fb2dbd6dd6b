#pragma once
// Proposal is a change to the stored membership view, which this node writes by compare-and-swap.
// It starts as the view that the table last returned, with the ballots that members have reported
// for that view.

#include <string>

#include "membership/failover.hpp"
#include "membership/failure_detector.hpp"
#include "membership/membership_context.hpp"

namespace janus::detail {

class Proposal {
public:
    Proposal(MembershipContext& context, Identity const& self, TableClient const& table,
             Failover const& failover);

    // Makes all members drop their grains, if this node knows that commits may be lost.
    void record_loss();
    // Adopts the present timeline if that is needed and allowed. Returns whether the proposed view
    // has adopted it.
    bool adopt_timeline();
    // Removes the members that are provably dead or silent, and returns whether there were any. Any
    // node may do so, even one that is not a member.
    bool remove_the_dead();

    // Lists this node as joining, unless it must wait. Returns the reason and a hint if a running
    // member conflicts with this node, and an empty string otherwise.
    std::string apply_to_join(Duration grace_period);
    // These three do nothing unless this node is joining, active or live, respectively.
    void activate();
    void update_own_entry(Duration grace_period, bool is_draining);
    void leave(Member::Reason reason);
    // Casts and retracts this node's votes, and removes the members that have enough votes. A new
    // vote that removes no member causes no write, and is only reported as a ballot.
    void vote(FailureDetector const& detector);

    // Returns the request that writes the proposal. It is only a heartbeat if nothing needs to be
    // written, or if this node is backing off.
    TableRequest request() const;
    // Returns the parts of the proposal that another node may write for this one.
    RequestedChanges const& requested_changes() const noexcept { return requested_; }

private:
    void carry_ballots();
    void carry_drains();
    Ballot const* valid_ballot_of(Member const& member, std::uint64_t view_digest) const;
    void cast_own_votes(FailureDetector const& detector);
    bool is_silent(Member const& member) const;
    std::string conflict_with(Member const& member, std::size_t active) const;
    String free_name() const;

    MembershipContext& context_;
    Identity const& self_;
    TableClient const& table_;
    Failover const& failover_;
    MembershipView next_;
    RequestedChanges requested_;
    std::vector<TableRequest::Silent> silent_; // removed, if their counters are still the same
    bool must_write_ = false; // the view is written even if its version is unchanged
};

} // namespace janus::detail
