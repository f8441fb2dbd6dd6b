#pragma once
// The records of the membership table: the view, which lists the current and recent members of a
// cluster, and the report that each member writes with its heartbeat. Decoding untrusted bytes is
// safe.

#include <algorithm>
#include <optional>
#include <string_view>
#include <tuple>
#include <vector>

#include <janus/bytes.hpp>
#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/string.hpp>
#include <janus/values/time_values.hpp>

#include "message/node_directory.hpp"
#include "wire/record_fields.hpp"

namespace janus::detail {

// -- Requests of an operator

/// Asks the member `target` to take a grain over.
struct MigrationRequest {
    String type;
    Bytes key;
    NodeId target = 0;
    NewerFields newer = {};

    friend bool operator==(MigrationRequest const&, MigrationRequest const&) = default;
    JANUS_NUMBERED_FIELDS_AND_NEWER(type, key, target)
};

/// Asks the member `owner` to give a row to `janusc state`.
struct HandoverRequest {
    String type;
    Bytes key;
    NodeId owner = 0;
    bool deactivates = false; ///< Without it, a grain that is active keeps its row.
    NewerFields newer = {};

    friend bool operator==(HandoverRequest const&, HandoverRequest const&) = default;
    JANUS_NUMBERED_FIELDS_AND_NEWER(type, key, owner, deactivates)
};

/// OperatorRequest is what `janusc` asks of the members through the membership view, which they
/// read every second. See `Placement::carry_out`.
struct OperatorRequest {
    std::uint64_t number = 0; ///< Tells the request from the previous one. It is 0 for no request.
    Option<MigrationRequest> migration = {};
    List<HandoverRequest> handovers = {};
    std::uint64_t tool = 0; ///< The owner number that gets the rows of `handovers`.
    NewerFields newer = {};

    friend bool operator==(OperatorRequest const&, OperatorRequest const&) = default;
    JANUS_NUMBERED_FIELDS_AND_NEWER(number, migration, handovers, tool)
};

// -- Which grains a member can activate

/// Names the grains of one shard that a member has not proved that it can activate.
struct ReachGap {
    std::uint64_t shard = 0;
    List<String> types = {}; ///< Is empty if the gap covers all types.

    bool covers(std::string_view type) const
    {
        return types.is_empty() ||
               std::any_of(types.begin(), types.end(),
                           [type](String const& one) { return one.view() == type; });
    }

    friend bool operator==(ReachGap const&, ReachGap const&) = default;
    JANUS_NUMBERED_FIELDS(shard, types)
};

/// ReachReport is the part of a heartbeat that says which grains a member has not proved that it
/// can activate. docs/internals/reach.md describes how it is used.
struct ReachReport {
    List<ReachGap> gaps; ///< In ascending order of their shards.
    /// The shards in which other members have gaps, and for which `gaps` rests on recent proofs.
    List<std::uint64_t> confirmed;
    /// The member can activate grains, but should get them only if no other member can.
    bool is_unfit = false;
    String failure; ///< Why the proof for one of the gaps has failed.

    /// Returns the gap in the shard, or null.
    ReachGap const* gap_in(std::uint64_t shard) const
    {
        auto const found = std::partition_point(
            gaps.begin(), gaps.end(), [shard](ReachGap const& gap) { return gap.shard < shard; });
        return found != gaps.end() && found->shard == shard ? &*found : nullptr;
    }
    /// Returns whether a gap covers the grains of this type in the shard.
    bool lacks(std::string_view type, std::uint64_t shard) const
    {
        ReachGap const* const gap = gap_in(shard);
        return gap != nullptr && gap->covers(type);
    }
    /// Returns whether this report has a gap that `other` does not have.
    bool lacks_more_than(ReachReport const& other) const
    {
        return std::any_of(gaps.begin(), gaps.end(), [&other](ReachGap const& gap) {
            auto const is_served = [&](String const& type) {
                return !other.lacks(type.view(), gap.shard);
            };
            return gap.types.is_empty()
                       ? is_served(String())
                       : std::any_of(gap.types.begin(), gap.types.end(), is_served);
        });
    }

    friend bool operator==(ReachReport const&, ReachReport const&) = default;
    JANUS_NUMBERED_FIELDS(gaps, confirmed, is_unfit, failure)
};

/// Returns a phrase such as `the grains in the shards 1, 3`, for a report that has gaps.
std::string describe_gaps(ReachReport const& report);

// -- The view

/// What the program of a member can run.
struct MemberProgram {
    List<std::tuple<String, std::uint32_t>> types; // hostable grain types and their revisions
    /// The signatures of the actor types that it can start, and the names of the services that its
    /// optional libraries run.
    List<String> actors;
    /// The encoded layouts of the stored fields and of the session, by the name of the grain type.
    List<std::tuple<String, Bytes>> state_layouts = {};
    List<std::tuple<String, Bytes>> session_layouts = {};
    /// The `unique_signature` of each grain type that has unique indexes, by the type's name.
    List<std::tuple<String, String>> unique_signatures = {};
    NewerFields newer = {};

    friend bool operator==(MemberProgram const&, MemberProgram const&) = default;
    JANUS_NUMBERED_FIELDS_AND_NEWER(types, actors, state_layouts, session_layouts,
                                    unique_signatures)
};

/// One membership of a node, from its application until it has left or died.
struct Member {
    enum Status : std::uint8_t { joining, active, left, dead };
    /// Says why a membership has ended.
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
    /// How long it may serve after a heartbeat.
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
    /// Returns whether the member has left to give up rows that it could not reach.
    bool has_evacuated() const { return reason == cut_off; }
    /// Returns the word for `reason` that logs, metrics and events use.
    std::string_view reason_text() const;
    /// Returns the name of the status, or `starting` or `draining` for such an active member.
    std::string_view status_text() const;
    /// Returns the member's revision of a grain type, or 0 if it cannot host that type.
    std::uint32_t revision_of(std::string_view type) const;

    friend bool operator==(Member const&, Member const&) = default;
    JANUS_NUMBERED_FIELDS_AND_NEWER(id, name, zone, address, socket, status, is_draining,
                                    grace_period, votes, reason, joined_at, ended_at, is_starting)
};

/// The settings that all members share.
struct ClusterSettings {
    String name;
    /// The store timeline that the table has adopted. A server's first timeline is 1, and needs no
    /// adoption because no failover has preceded it.
    std::uint64_t timeline = 1;
    bool is_rebalancing_paused = false;
    OperatorRequest request;
    /// The last timeline that may have begun without some commits, or 0. When it changes, all
    /// members drop their grains.
    std::uint64_t lossy_timeline = 0;
    NewerFields newer = {};

    friend bool operator==(ClusterSettings const&, ClusterSettings const&) = default;
    JANUS_NUMBERED_FIELDS_AND_NEWER(name, timeline, is_rebalancing_paused, request, lossy_timeline)
};

/// MembershipView lists the current and recent members of a cluster. It is the document in the
/// cluster's MemberTable. Each start of a node creates a new member, whose status only moves
/// forward. Decoding untrusted bytes is safe.
struct MembershipView {
    static constexpr std::size_t max_members = 256;

    /// The version. Votes, grace periods and the timelines change without incrementing it.
    std::uint64_t view = 0;
    ClusterSettings settings;
    std::vector<Member> members; // the oldest first
    NewerFields newer = {};

    /// Returns nothing if the document is damaged or has another format. An empty document is an
    /// empty view.
    static std::optional<MembershipView> read(std::string_view document);
    /// Returns the encoding that `read` reads.
    std::string document() const;

    /// Returns the member with this id, whether or not it is live, or null.
    Member const* find(NodeId id) const;
    Member* find(NodeId id);
    /// Returns the live member with this name, or null.
    Member const* named(std::string_view name) const;
    bool is_live(NodeId id) const;
    bool is_active(NodeId id) const;
    std::size_t count(Member::Status status) const;
    std::size_t count_live() const { return count(Member::joining) + count(Member::active); }

    /// Returns whether this view can succeed `earlier`: no live member is missing, and no status
    /// has moved backwards.
    bool follows(MembershipView const& earlier) const;
    /// Returns whether a member that is gone in `earlier` is live in this view.
    bool revives_member_of(MembershipView const& earlier) const;
    /// Returns a hash of the version and the live members. It distinguishes two views to which
    /// different timelines have given the same version.
    std::uint64_t digest() const;

    /// Appends a member, and forgets a few former members if there are many. Invalidates all
    /// pointers to members.
    void add(Member member);
    /// Ends a membership and removes the member's votes. Invalidates all pointers to members.
    void remove(NodeId id, Member::Status status, std::uint8_t reason, std::int64_t now);
    /// Declares all live members dead on the authority of an operator who has restored the store.
    void evict_all(std::int64_t now);

    friend bool operator==(MembershipView const&, MembershipView const&) = default;
};

// -- Reports

/// All votes of one member. A ballot stands for a write of those votes by compare-and-swap, which
/// another node may carry out as a part of its own write.
struct Ballot {
    std::uint64_t table_version = 0; // the ballot is invalid for any other version of the table
    std::uint64_t view_digest = 0;
    List<std::uint32_t> against; // the positions among the live members, in ascending order

    friend bool operator==(Ballot const&, Ballot const&) = default;
    JANUS_NUMBERED_FIELDS(table_version, view_digest, against)
};

/// The changes to the view that a member asks for, so that one write can serve many members.
struct RequestedChanges {
    Option<Ballot> ballot;
    bool is_draining = false;
    /// The member has a reason only if it has given up its lease for good.
    std::uint8_t reason_to_leave = Member::no_reason;

    friend bool operator==(RequestedChanges const&, RequestedChanges const&) = default;
    JANUS_NUMBERED_FIELDS(ballot, is_draining, reason_to_leave)
};

/// What a node reports about itself with each heartbeat.
struct NodeReport {
    List<std::tuple<String, std::int64_t>> grains; // how many it hosts of each type
    List<String> warnings;                         // for `janusc cluster doctor`
    List<NodeId> unreachable;
    List<NodeId> disconnected;  // the members to which it has no working data connection
    std::uint64_t timeline = 0; // the store timeline to which this node has followed
    RequestedChanges requested; // valid only on that timeline
    ReachReport reach;

    /// Returns an empty report if the bytes are invalid.
    static NodeReport read(std::string_view bytes);
    std::string bytes() const;
    /// Returns the number of grains that the node hosts.
    std::int64_t load() const;
    JANUS_NUMBERED_FIELDS(grains, warnings, unreachable, disconnected, timeline, requested, reach)
};

} // namespace janus::detail
