#pragma once
// OperatorRequest is what `janusc` asks of the members through the membership view, which they read
// every second. OperatorCommands carries it out.

#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/stored_field.hpp>
#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/string.hpp>

#include "message/node_directory.hpp"

namespace janus::detail {

/// Asks the member `target` to take a grain over.
struct MigrationRequest {
    String type;
    Bytes key;
    NodeId target = 0;
    NewerFields newer = {};

    friend bool operator==(MigrationRequest const&, MigrationRequest const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("type", type, "#1");
        archive& stored_field("key", key, "#2");
        archive& stored_field("target", target, "#3");
        newer.serialize_with(archive);
    }
};

/// Asks the member `owner` to give a row to `janusc state`.
struct HandoverRequest {
    String type;
    Bytes key;
    NodeId owner = 0;
    bool deactivates = false; ///< Without it, a grain that is active keeps its row.
    NewerFields newer = {};

    friend bool operator==(HandoverRequest const&, HandoverRequest const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("type", type, "#1");
        archive& stored_field("key", key, "#2");
        archive& stored_field("owner", owner, "#3");
        archive& stored_field("deactivates", deactivates, "#4");
        newer.serialize_with(archive);
    }
};

struct OperatorRequest {
    std::uint64_t number = 0; ///< Tells the request from the previous one. It is 0 for no request.
    Option<MigrationRequest> migration = {};
    List<HandoverRequest> handovers = {};
    std::uint64_t tool = 0; ///< The owner number that gets the rows of `handovers`.
    NewerFields newer = {};

    friend bool operator==(OperatorRequest const&, OperatorRequest const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("number", number, "#1");
        archive& stored_field("migration", migration, "#2");
        archive& stored_field("handovers", handovers, "#3");
        archive& stored_field("tool", tool, "#4");
        newer.serialize_with(archive);
    }
};

} // namespace janus::detail
