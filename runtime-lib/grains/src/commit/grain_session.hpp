#pragma once
// Keeps the fields of a grain that are tagged `Session.Replicated` in a replica between
// activations.

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <janus/codec.hpp>
#include <janus/detail/codec/state_reader.hpp>
#include <janus/detail/grain/grain_base.hpp>
#include <janus/detail/message/timer.hpp>

#include "codec/unknown_field_keeper.hpp"
#include "commit/commit_queue.hpp"
#include "commit/grain_context.hpp"
#include "commit/grain_part.hpp"
#include "commit/grain_state.hpp"

namespace janus::detail {

/// The hidden field of a prepared session; see TwoPhaseReplica.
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

/// TwoPhaseReplica commits a session together with its grain's row. A prepared session consists of
/// the former fields and one hidden field, which holds the new ones and names the write of the row.
/// The commit queue orders all calls.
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

/// The language promises that a session survives this long while its grain is inactive.
inline constexpr Duration session_lifetime = minutes(30);

/// Keeps the sessions of a cluster. The runtime has it in a slot, which is empty without a cluster.
class SessionKeeper {
public:
    /// Receives the encoded fields, which are empty for a new session, or nothing after an error.
    using Opened = std::function<void(std::optional<std::string> bytes)>;

    /// Makes this node responsible for the grain's session, and then calls `done` on any thread.
    /// The session does not expire while the returned replica exists.
    virtual std::shared_ptr<Replica> open(GrainContext const& grain, Opened done) = 0;

protected:
    ~SessionKeeper() = default;
};

/// GrainSession connects the fields of one grain that are tagged `Session.Replicated` to the
/// replica that keeps them between activations. In a cluster that replica is in the memory of two
/// nodes (see docs/internals/sessions.md), and otherwise it is in this object. Only the turns of
/// the grain's cell may use it.
class GrainSession final : public GrainPart {
public:
    static constexpr int rank = part_rank::session;

    explicit GrainSession(GrainContext const& grain) : grain_(grain) {}

    std::optional<PolledTask<bool>> load(StoreRow& row) override { return open(row.write_id); }
    std::optional<Duration> on_end(IncarnationEnd const&) override;
    bool needs(PartNeed what) const override;

    /// Begins an incarnation, whose state must live until `on_end`.
    void attach(GrainState& state) { state_ = &state; }
    /// Decodes the loaded session. If this version of the program cannot read it, the session
    /// starts from its defaults, and the result is an error for the log.
    std::optional<std::string> restore();
    /// Replaces `restore` for a grain that has hibernated, on any thread.
    void resume();
    /// Adds a write to the replica if the session has changed. Throws `StorageFailed` if the
    /// session is too large.
    void add_changes(Commit& commit);
    /// Drops the unknown fields, because the grain has erased its state.
    void on_erase() { unknown_ = {}; }
    /// Discards the changes of the session fields since the last write.
    void roll_back();
    bool has_unwritten_changes() { return encoded() != written_; }

    /// Encodes the session fields. Throws `StorageFailed` if they nest too deeply, or have a
    /// change that UnknownFieldKeeper refuses.
    std::string encoded();
    /// Returns the bytes of the last write.
    std::string const& written() const { return written_; }
    /// Returns the layout of a session that another version has written, or an empty string.
    std::string const& kept_layout() const { return kept_layout_; }
    /// Returns the unknown fields as of the last call of `encoded`.
    UnknownFieldKeeper const& unknown() const { return unknown_; }

private:
    class LocalReplica;

    PolledTask<bool> open(std::uint64_t write_id);
    void use_local_replica();
    bool has_local_copy() const;
    // These two return why the bytes cannot be read, or an empty string.
    std::string read_layout(StateReader& reader);
    std::string decode(std::string_view bytes);

    GrainContext const& grain_;
    GrainState* state_ = nullptr;         // null while the grain is inactive
    std::shared_ptr<Replica> replica_;    // null while the grain is inactive
    std::shared_ptr<LocalReplica> local_; // null in a cluster
    Timer local_expiry_;  // wakes the inactive grain, which can then release its cell
    std::string written_; // the bytes of the last write
    UnknownFieldKeeper unknown_;
    // This includes the unknown fields. It is empty if the session has the program's layout.
    std::string kept_layout_;
    bool is_in_doubt_ = false; // the copies are still prepared, and depend on the row's last write
};

} // namespace janus::detail
