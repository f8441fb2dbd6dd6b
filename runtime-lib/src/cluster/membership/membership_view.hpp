#pragma once
// MembershipView lists the current and recent members of a cluster. It is the document in the
// cluster's MemberTable. Each start of a node creates a new member, whose status only moves
// forward. Decoding untrusted bytes is safe.

#include <optional>
#include <tuple>
#include <vector>

#include <boost/core/nvp.hpp>

#include <janus/bytes.hpp>
#include <janus/list.hpp>
#include <janus/string.hpp>
#include <janus/values/time_values.hpp>

#include "message/node_directory.hpp"

namespace janus::detail {

struct Member {
    enum Status : std::uint8_t { joining, active, left, dead };

    NodeId id = 0;
    String name;
    String zone;
    String address;
    String socket; // boot, network namespace and address; unique among live processes
    List<std::tuple<String, std::uint32_t>> types; // hostable grain types and their revisions
    List<String> actors; // the signatures of the actor types that it can start
    std::uint8_t status = joining;
    bool is_draining = false;
    // How long it may serve after a heartbeat. The default applies to documents of format 1.
    Duration grace_period = minutes(2);
    List<NodeId> votes;         // the members that vote to evict it
    String reason;              // one word that explains why it ended
    std::int64_t joined_at = 0; // milliseconds since 1970, for display
    std::int64_t ended_at = 0;
    // False if it runs a Janus that allows only 64 members. The document encodes it in `actors`.
    bool supports_large_cluster = false;

    bool is_live() const noexcept { return status <= active; }
    // Returns whether it withdrew because it could not reach all members. It will try again.
    bool has_failed_to_join() const { return reason == "unconfirmed"; }
    // Returns the name of the status, or `draining` for an active member that drains.
    std::string_view status_text() const;
    // Returns the member's revision of a grain type, or 0 if it cannot host that type.
    std::uint32_t revision_of(std::string_view type) const;

    friend bool operator==(Member const&, Member const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("id", id);
        archive& boost::serialization::make_nvp("name", name);
        archive& boost::serialization::make_nvp("zone", zone);
        archive& boost::serialization::make_nvp("address", address);
        archive& boost::serialization::make_nvp("socket", socket);
        archive& boost::serialization::make_nvp("types", types);
        archive& boost::serialization::make_nvp("actors", actors);
        archive& boost::serialization::make_nvp("status", status);
        archive& boost::serialization::make_nvp("is_draining", is_draining);
        archive& boost::serialization::make_nvp("grace_period", grace_period);
        archive& boost::serialization::make_nvp("votes", votes);
        archive& boost::serialization::make_nvp("reason", reason);
        archive& boost::serialization::make_nvp("joined_at", joined_at);
        archive& boost::serialization::make_nvp("ended_at", ended_at);
    }
};

// The settings that all members share.
struct ClusterSettings {
    String name;
    // The store timeline that the table has adopted. A server's first timeline is 1, and needs no
    // adoption because no failover has preceded it.
    std::uint64_t timeline = 1;
    bool is_rebalancing_paused = false;
    // The last migration that an operator requested: its number, type, key and target.
    // It also carries HandoverRequests, because an older node cannot read a view with a new field.
    std::tuple<std::uint64_t, String, Bytes, NodeId> move;

    friend bool operator==(ClusterSettings const&, ClusterSettings const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("name", name);
        archive& boost::serialization::make_nvp("timeline", timeline);
        archive& boost::serialization::make_nvp("is_frozen", is_rebalancing_paused);
        archive& boost::serialization::make_nvp("move", move);
    }
};

struct MembershipView {
    static constexpr std::size_t max_members = 256;
    // The limit of earlier versions of Janus. Up to this size, they can read the document.
    static constexpr std::size_t former_max_members = 64;

    // The version. Votes, grace periods and the adopted timeline change without incrementing it.
    std::uint64_t view = 0;
    ClusterSettings settings;
    std::vector<Member> members; // the oldest first

    // Returns nothing if the document is damaged or has a newer format. An empty document is an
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
    // Returns whether earlier versions of Janus allow no cluster of this size. No member runs such
    // a version then.
    bool is_large() const { return count_live() > former_max_members; }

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
    void remove(NodeId id, Member::Status status, String reason, std::int64_t now);
    // Declares all live members dead on the authority of an operator who has restored the store.
    void evict_all(std::int64_t now);

    friend bool operator==(MembershipView const&, MembershipView const&) = default;
};

// All votes of one member. A ballot stands for a write of those votes by compare-and-swap, which
// another node may carry out as a part of its own write.
struct Ballot {
    std::uint64_t table_version = 0; // the ballot is invalid for any other version of the table
    std::uint64_t view_digest = 0;
    std::vector<bool> is_against; // for each live member, in order; may have padding

    friend bool operator==(Ballot const&, Ballot const&) = default;
};

// The changes to the view that a member asks for, so that one write can serve many members.
struct RequestedChanges {
    std::optional<Ballot> ballot;
    bool is_draining = false;
    String reason_to_leave; // empty unless the member has given up its lease for good

    friend bool operator==(RequestedChanges const&, RequestedChanges const&) = default;
};

// What a node reports about itself with each heartbeat.
struct NodeReport {
    List<std::tuple<String, std::int64_t>> grains; // how many it hosts of each type
    List<String> warnings;                         // for `janusc cluster doctor`
    List<NodeId> unreachable;
    List<NodeId> disconnected;  // the members to which it has no working data connection
    std::uint64_t timeline = 0; // the store timeline that has all of this node's writes
    RequestedChanges requested; // valid only on that timeline

    // Returns an empty report if the bytes are invalid.
    static NodeReport read(std::string_view bytes);
    std::string bytes() const;
    std::int64_t load() const;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("grains", grains);
        archive& boost::serialization::make_nvp("unreachable", unreachable);
        archive& boost::serialization::make_nvp("disconnected", disconnected);
        archive& boost::serialization::make_nvp("timeline", timeline);
    }
};

} // namespace janus::detail
