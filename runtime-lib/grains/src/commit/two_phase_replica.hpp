#pragma once
// TwoPhaseReplica commits a session together with its grain's row. A prepared session consists of
// the former fields and one hidden field, which holds the new ones and names the write of the row.
// The commit queue orders all calls.

#include <memory>
#include <string>

#include <janus/codec.hpp>

#include "commit/commit.hpp"

namespace janus::detail {

struct PreparedSession {
    static constexpr std::uint32_t tag = field_tag("@prepared");

    std::uint64_t write_id = 0;
    Bytes fields;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("write_id", write_id, "#1");
        archive& stored_field("fields", fields, "#2");
    }
};

class TwoPhaseReplica final : public Replica {
public:
    /// `found` is what `copies` holds, and `write_id` is that of the grain's row.
    TwoPhaseReplica(std::shared_ptr<Replica> copies, std::string_view found,
                    std::uint64_t write_id);

    /// Returns the bytes of the last change that was committed. Call it only between commits.
    std::string const& committed() const { return committed_; }

    void prepare(ReplicaWrite const& write, std::uint64_t write_id, Done done) override;
    void write(ReplicaWrite write, Done done) override;

private:
    std::shared_ptr<Replica> const copies_;
    std::string committed_;
};

/// Returns a new write id for a tool's edit of a row that has the write id `before`. A session that
/// was prepared for the earlier write still counts as committed.
std::uint64_t write_id_of_edit(std::uint64_t before, std::uint64_t random);

} // namespace janus::detail
