#pragma once
// How a node keeps its place in the cluster, and reports the changes to the other layers.

#include <algorithm>
#include <atomic>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "membership/lease.hpp"
#include "membership/membership_view.hpp"
#include "membership/table_client.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

/// Identity says as which member this node takes part in the cluster. A node gets a new member id
/// each time it joins.
class Identity {
public:
    /// The id, status and grace period of `its_description` are ignored. With `has_numbered_name`,
    /// the first free number is appended to the name.
    Identity(Member its_description, bool has_numbered_name)
        : description(std::move(its_description)), numbers_its_name(has_numbered_name)
    {}

    NodeId id() const noexcept { return id_; }
    /// Returns whether this node was that member before it took a new id.
    bool has_been(NodeId member) const { return std::ranges::count(former_ids_, member) != 0; }
    /// Returns whether the member had this node's socket, which proves that the member is gone.
    bool has_replaced(Member const& member) const
    {
        return !member.socket.is_empty() && member.socket == description.socket;
    }

    /// Takes a new member id, and remembers the former one.
    void renew(NodeId id)
    {
        if (former_ids_.size() == max_former_ids) {
            former_ids_.erase(former_ids_.begin());
        }
        former_ids_.push_back(std::exchange(id_, id));
    }

    Member const description;
    bool const numbers_its_name;

private:
    // A failover may restore several former ids. Any older one is removed for silence.
    static constexpr std::size_t max_former_ids = 8;

    NodeId id_ = 0;
    std::vector<NodeId> former_ids_;
};

/// Describes a new membership view, or a new member id of this node.
struct ViewChange {
    MembershipView const& before;
    MembershipView const& after;
    NodeId self; // not listed in `after` until this node has applied to join

    /// Returns the members whose status has changed, and those that are listed for the first time.
    std::vector<Member> changed_members() const
    {
        std::vector<Member> changed;
        for (Member const& member : after.members) {
            Member const* const known = before.find(member.id);
            bool const has_changed =
                known ? known->status != member.status ||
                            (member.is_live() && known->is_draining != member.is_draining)
                      : member.is_live();
            if (has_changed) {
                changed.push_back(member);
            }
        }
        return changed;
    }
};

/// MembershipListener receives the events of this node's membership, on the network thread.
class MembershipListener {
public:
    /// Called when the live members or their statuses have changed, or this node has a new id.
    virtual void on_view_changed(ViewChange const& change) = 0;
    /// Called after each heartbeat, with what the members have reported.
    virtual void on_heartbeats(Heartbeats const& /* heartbeats */) {}
    /// Called when the lease has lost its holder, so that all grains of this node must end.
    virtual void on_grains_lost() {}
    /// `why` has one line with the reason and one with a hint. The node keeps trying to join.
    virtual void on_join_refused(std::string const& /* why */) {}

protected:
    ~MembershipListener() = default;
};

class Failover;
class FailureDetector;
class Proposal;

/// Membership keeps this node in its cluster. The coroutine `run` takes the node through its
/// phases: it joins, serves, rejoins as a new member if it must, and leaves. In every phase the
/// node sends a heartbeat each second, together with the change to the view that the phase calls
/// for. docs/internals/membership.md describes the protocol. It runs on the network thread.
class Membership {
public:
    struct Callbacks {
        /// Returns what other layers report with a heartbeat. Membership adds its own fields.
        std::function<NodeReport()> report;
        /// Returns false while the node should not yet apply to join.
        std::function<bool()> may_join = [] { return true; };
    };
    struct Settings {
        Identity identity;
        Duration grace_period; // zero chooses it by how the store is replicated
        Callbacks callbacks;
    };

    /// The references must outlive this object. It may be constructed on any thread. Throws
    /// StoreError.
    Membership(Settings settings, FencedStore& store, Peers& peers, Clock& clock, Lease& lease);
    ~Membership();

    /// Adds a listener before `start`. Listeners are notified in the order in which they were
    /// added.
    void add_listener(MembershipListener& listener) { listeners_.push_back(&listener); }
    /// Begins to send heartbeats and to join the cluster.
    void start();
    /// Announces without delay that the runtime is no longer starting.
    void begin_serving() { poll(); }
    /// Announces that no more grains should be placed on this node.
    void begin_draining();
    /// Gives up the lease and announces that this node has left.
    void begin_leaving();
    /// Leaves and joins again as a new member, so that other nodes can claim this member's rows.
    void give_up_rows();

    /// Returns whether this node's heartbeat is overdue although another member reaches the store.
    /// Any thread may call it.
    bool is_cut_off_from_store() const noexcept { return is_cut_off_from_store_; }

private:
    friend class FailureDetector;

    // The node is not listed in the view, and applies to join unless it is backing off.
    struct Applying {
        BootTime backoff_until;
        List<NodeId> unreachable; // the members that made the last attempt fail

        // The backoff ends early when all those members have been removed.
        bool is_backing_off(BootTime now, MembershipView const& view) const;
        void yield_to_new_nodes(BootTime now, MembershipView const& view);
    };
    // The node is listed as joining, and waits for every member to confirm it.
    struct Joining {};
    // The node is active. Only in this phase can it hold a lease.
    struct Serving {
        bool gives_up_rows = false;
    };
    // The node is active and votes, but has dropped its grains.
    struct Voting {};
    // The node removes itself from the view.
    struct Leaving {
        Member::Reason reason;
    };
    using Phase = std::variant<Applying, Joining, Serving, Voting, Leaving>;
    // What the node has been asked to do.
    enum class Goal : std::uint8_t { serve, drain, leave };

    PolledTask<> run();
    PolledTask<> join();
    PolledTask<> withdraw();
    PolledTask<> serve();
    PolledTask<> step_down();
    PolledTask<> leave(Member::Reason reason);
    void begin_as_new_member();
    bool is_over() const;

    void tick();
    void poll();
    void update_lease();
    void send_heartbeat();
    Proposal propose();
    void on_heartbeat(TableClient::Outcome const& outcome, std::uint64_t known_version);
    void on_new_timeline(TableState const& previous);
    void pause_for_forgotten_members();
    void learn(MembershipView view);
    void publish(MembershipView view);
    void invalidate_view(LogLevel level, std::string_view why);
    template <class Call> void notify_listeners(Call const& call);

    // -- For the FailureDetector, which must not be destroyed in these calls

    // Returns the store timeline that the view belongs to.
    std::uint64_t timeline_of_view() const;
    // Returns whether a heartbeat has just succeeded.
    bool reaches_store() const;
    // Returns whether this node is sure that it is still a member.
    bool may_grant_lease() const;
    // Takes a newer view that another node has sent.
    void on_newer_view(MembershipView view);

    MembershipContext context_;
    Lease& lease_;
    Identity self_;
    Callbacks const callbacks_;
    std::vector<MembershipListener*> listeners_;
    GracePeriod grace_period_;
    TableClient table_;
    std::unique_ptr<Failover> const failover_;
    std::unique_ptr<FailureDetector> detector_; // replaced with each member id

    MembershipView view_;       // the newest view that this node has seen in the table or a probe
    bool is_view_valid_ = true; // false once the store may have lost a part of that view's history
    Phase phase_ = Applying{};
    Goal goal_ = Goal::serve;
    Option<Ballot> reported_ballot_; // as of the last request
    std::atomic<bool> is_cut_off_from_store_{false};
    PolledTask<> life_ = run();
};

} // namespace janus::detail
