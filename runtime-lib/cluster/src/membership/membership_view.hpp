#pragma once
// MembershipView lists the current and recent members of a cluster. It is the document in the
// cluster's MemberTable. Each start of a node creates a new member, whose status only moves
// forward. Decoding untrusted bytes is safe.

#include <optional>
#include <tuple>
#include <vector>

#include <janus/bytes.hpp>
#include <janus/list.hpp>
#include <janus/string.hpp>
#include <janus/values/time_values.hpp>

#include "membership/operator_request.hpp"
#include "membership/reach_report.hpp"
#include "message/node_directory.hpp"

namespace janus::detail {

// What the program of a member can run.
struct MemberProgram {
    List<std::tuple<String, std::uint32_t>> types; // hostable grain types and their revisions
    // The signatures of the actor types that it can start, and the names of the services that its
    // optional libraries run.
    List<String> actors;
    NewerFields newer = {};

    friend bool operator==(MemberProgram const&, MemberProgram const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("types", types, "#1");
        archive& stored_field("actors", actors, "#2");
        newer.serialize_with(archive);
    }
};

struct Member {
    enum Status : std::uint8_t { joining, active, left, dead };
    // Says why a membership has ended.
    enum Reason : std::uint8_t {
        no_reason,
        // The member has left.
        shutdown,
        unconfirmed, // it could not reach all members, and will try again
        cut_off,     // it gives up rows that it could not reach, and its process joins again
        // The member was declared dead.
        rejoining, // by its own process, which has taken a new id
        proof,     // its process is known to have ended
        silence,
        majority,
        by_operator
    };

    NodeId id = 0;
    String name;
    String zone;
    String address;
    String socket;         // boot, network namespace and address; unique among live processes
    MemberProgram program; // is encoded apart, because most members have the same
    std::uint8_t status = joining;
    bool is_draining = false;
    // How long it may serve after a heartbeat.
    Duration grace_period = minutes(2);
    List<NodeId> votes; // the members that vote to evict it
    std::uint8_t reason = no_reason;
    std::int64_t joined_at = 0; // milliseconds since 1970, for display
    std::int64_t ended_at = 0;
    bool is_starting = false; // its program does not serve yet
    NewerFields newer = {};

    bool is_live() const noexcept { return status <= active; }
    bool is_serving() const noexcept { return status == active && !is_starting && !is_draining; }
    bool has_failed_to_join() const { return reason == unconfirmed; }
    bool has_evacuated() const { return reason == cut_off; }
    // Returns the word for `reason` that logs, metrics and events use.
    std::string_view reason_text() const;
    // Returns the name of the status, or `starting` or `draining` for such an active member.
    std::string_view status_text() const;
    // Returns the member's revision of a grain type, or 0 if it cannot host that type.
    std::uint32_t revision_of(std::string_view type) const;

    friend bool operator==(Member const&, Member const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("id", id, "#1");
        archive& stored_field("name", name, "#2");
        archive& stored_field("zone", zone, "#3");
        archive& stored_field("address", address, "#4");
        archive& stored_field("socket", socket, "#5");
        archive& stored_field("status", status, "#6");
        archive& stored_field("is_draining", is_draining, "#7");
        archive& stored_field("grace_period", grace_period, "#8");
        archive& stored_field("votes", votes, "#9");
        archive& stored_field("reason", reason, "#10");
        archive& stored_field("joined_at", joined_at, "#11");
        archive& stored_field("ended_at", ended_at, "#12");
        archive& stored_field("is_starting", is_starting, "#13");
        newer.serialize_with(archive);
    }
};

// The settings that all members share.
struct ClusterSettings {
    String name;
    // The store timeline that the table has adopted. A server's first timeline is 1, and needs no
    // adoption because no failover has preceded it.
    std::uint64_t timeline = 1;
    bool is_rebalancing_paused = false;
    OperatorRequest request;
    // The last timeline that may have begun without some commits, or 0. When it changes, all
    // members drop their grains.
    std::uint64_t lossy_timeline = 0;
    NewerFields newer = {};

    friend bool operator==(ClusterSettings const&, ClusterSettings const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("name", name, "#1");
        archive& stored_field("timeline", timeline, "#2");
        archive& stored_field("is_rebalancing_paused", is_rebalancing_paused, "#3");
        archive& stored_field("request", request, "#4");
        archive& stored_field("lossy_timeline", lossy_timeline, "#5");
        newer.serialize_with(archive);
    }
};

struct MembershipView {
    static constexpr std::size_t max_members = 256;

    // The version. Votes, grace periods and the timelines change without incrementing it.
    std::uint64_t view = 0;
    ClusterSettings settings;
    std::vector<Member> members; // the oldest first
    NewerFields newer = {};

    // Returns nothing if the document is damaged or has another format. An empty document is an
    // empty view.
    static std::optional<MembershipView> read(std::string_view document);
    std::string document() const;

    Member const* find(NodeId id) const;
    Member* find(NodeId id);
    // Returns the live member with this name, or null.
    Member const* named(std::string_view name) const;
    bool is_live(NodeId id) const;
    bool is_active(NodeId id) const;
    std::size_t count(Member::Status status) const;
    std::size_t count_live() const { return count(Member::joining) + count(Member::active); }

    // Returns whether this view can succeed `earlier`: no live member is missing, and no status has
    // moved backwards.
    bool follows(MembershipView const& earlier) const;
    // Returns whether a member that is gone in `earlier` is live in this view.
    bool revives_member_of(MembershipView const& earlier) const;
    // Returns a hash of the version and the live members. It distinguishes two views to which
    // different timelines have given the same version.
    std::uint64_t digest() const;

    // Appends a member, and forgets a few former members if there are many. Invalidates all
    // pointers to members.
    void add(Member member);
    // Ends a membership and removes the member's votes. Invalidates all pointers to members.
    void remove(NodeId id, Member::Status status, std::uint8_t reason, std::int64_t now);
    // Declares all live members dead on the authority of an operator who has restored the store.
    void evict_all(std::int64_t now);

    friend bool operator==(MembershipView const&, MembershipView const&) = default;
};

// All votes of one member. A ballot stands for a write of those votes by compare-and-swap, which
// another node may carry out as a part of its own write.
struct Ballot {
    std::uint64_t table_version = 0; // the ballot is invalid for any other version of the table
    std::uint64_t view_digest = 0;
    List<std::uint32_t> against; // the positions among the live members, in ascending order

    friend bool operator==(Ballot const&, Ballot const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("table_version", table_version, "#1");
        archive& stored_field("view_digest", view_digest, "#2");
        archive& stored_field("against", against, "#3");
    }
};

// The changes to the view that a member asks for, so that one write can serve many members.
struct RequestedChanges {
    Option<Ballot> ballot;
    bool is_draining = false;
    // The member has a reason only if it has given up its lease for good.
    std::uint8_t reason_to_leave = Member::no_reason;

    friend bool operator==(RequestedChanges const&, RequestedChanges const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("ballot", ballot, "#1");
        archive& stored_field("is_draining", is_draining, "#2");
        archive& stored_field("reason_to_leave", reason_to_leave, "#3");
    }
};

// What a node reports about itself with each heartbeat.
struct NodeReport {
    List<std::tuple<String, std::int64_t>> grains; // how many it hosts of each type
    List<String> warnings;                         // for `janusc cluster doctor`
    List<NodeId> unreachable;
    List<NodeId> disconnected;  // the members to which it has no working data connection
    std::uint64_t timeline = 0; // the store timeline to which this node has followed
    RequestedChanges requested; // valid only on that timeline
    ReachReport reach;

    // Returns an empty report if the bytes are invalid.
    static NodeReport read(std::string_view bytes);
    std::string bytes() const;
    std::int64_t load() const;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("grains", grains, "#1");
        archive& stored_field("warnings", warnings, "#2");
        archive& stored_field("unreachable", unreachable, "#3");
        archive& stored_field("disconnected", disconnected, "#4");
        archive& stored_field("timeline", timeline, "#5");
        archive& stored_field("requested", requested, "#6");
        archive& stored_field("reach", reach, "#7");
    }
};

} // namespace janus::detail
