#pragma once
// Roster: who belongs to a cluster and who did lately; the document in its MemberTable. Each start
// of a node is another member, whose status only grows. A value; reading foreign bytes is safe.

#include <optional>
#include <tuple>
#include <vector>

#include <boost/core/nvp.hpp>

#include <janus/bytes.hpp>
#include <janus/list.hpp>
#include <janus/string.hpp>

#include "message/node_directory.hpp"

namespace janus::detail {

struct Member {
    enum Status : std::uint8_t { joining, active, left, dead };

    NodeId id = 0;
    String name;
    String zone;
    String address;
    String socket; // boot, network namespace and address: no two living processes share it
    List<std::tuple<String, std::uint32_t>> types; // of grains that it can host, with revisions
    std::uint8_t status = joining;
    bool is_draining = false;
    List<NodeId> votes;         // against it
    String reason;              // for its end, one word
    std::int64_t joined_at = 0; // milliseconds since 1970, only for people
    std::int64_t ended_at = 0;

    bool is_live() const noexcept { return status <= active; }
    // It has withdrawn for lack of contact with the members, and will try again.
    bool has_failed_to_join() const { return reason == "unconfirmed"; }
    // With `draining` for an active one that is.
    std::string_view status_text() const;
    // Of that type; 0 if it cannot host it.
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
        archive& boost::serialization::make_nvp("status", status);
        archive& boost::serialization::make_nvp("is_draining", is_draining);
        archive& boost::serialization::make_nvp("votes", votes);
        archive& boost::serialization::make_nvp("reason", reason);
        archive& boost::serialization::make_nvp("joined_at", joined_at);
        archive& boost::serialization::make_nvp("ended_at", ended_at);
    }
};

// What all members go by.
struct ClusterSettings {
    String name;
    std::int64_t grace_period = 0;      // milliseconds without the store
    bool is_rebalancing_paused = false; // no grain moves to even out the load
    // The last move that an operator asked for: its number, type, key and target.
    std::tuple<std::uint64_t, String, Bytes, NodeId> move;

    friend bool operator==(ClusterSettings const&, ClusterSettings const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("name", name);
        archive& boost::serialization::make_nvp("patience", grace_period);
        archive& boost::serialization::make_nvp("is_frozen", is_rebalancing_paused);
        archive& boost::serialization::make_nvp("move", move);
    }
};

struct MembershipView {
    static constexpr std::size_t max_members = 64;

    std::uint64_t view = 0; // rises with every change but those of votes
    ClusterSettings settings;
    std::vector<Member> members; // the oldest first

    // Nothing if it is damaged or of a newer format. No bytes are an empty roster.
    static std::optional<MembershipView> read(std::string_view document);
    std::string document() const;

    Member const* find(NodeId id) const;
    Member* find(NodeId id);
    // Among the living.
    Member const* named(std::string_view name) const;
    bool is_live(NodeId id) const;
    bool is_active(NodeId id) const;
    std::size_t count(Member::Status status) const;

    // No member is missing, or has gone back to an earlier status.
    bool follows(MembershipView const& earlier) const;

    // Its votes go with it. Pointers to members are void afterwards.
    void remove(NodeId id, Member::Status status, String reason, std::int64_t now);

    friend bool operator==(MembershipView const&, MembershipView const&) = default;
};

// What a node says of itself with each beat.
struct NodeReport {
    List<std::tuple<String, std::int64_t>> grains; // how many it hosts of each type
    List<NodeId> unreachable;
    std::uint64_t timeline = 0; // of the store; it has all of this node's writes

    // Empty if it cannot be read.
    static NodeReport read(std::string_view bytes);
    std::string bytes() const;
    std::int64_t load() const;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("grains", grains);
        archive& boost::serialization::make_nvp("unreachable", unreachable);
        archive& boost::serialization::make_nvp("timeline", timeline);
    }
};

} // namespace janus::detail
