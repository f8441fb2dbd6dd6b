#pragma once
// GrainSession connects the fields of one grain that are tagged `Session.Replicated` to the replica
// that keeps them between activations. In a cluster that replica is in the memory of two nodes (see
// docs/internals/sessions.md), and otherwise it is in this object. Only the turns of the grain's
// cell may use it.

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <janus/detail/codec/unknown_fields.hpp>
#include <janus/detail/message/timer.hpp>

#include "activation/row_loading.hpp"
#include "commit/commit.hpp"
#include "commit/grain_context.hpp"

namespace janus::detail {

/// The language promises that a session survives this long while its grain is inactive.
inline constexpr Duration session_lifetime = minutes(30);

/// Keeps the sessions of a cluster.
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

class GrainSession {
public:
    explicit GrainSession(GrainContext const& grain) : grain_(grain) {}

    /// Loads the grain's row, if the grain has stored state, and then its session.
    PolledTask<LoadedRow> load_with_row();
    /// Decodes the loaded session into the object. A session that this version of
    /// the program cannot read is logged, and starts from its defaults.
    void restore(Grain& object);
    /// Continues with the object of a grain that has hibernated.
    void resume(Grain& object);
    /// Returns the write that brings the replica up to date, if one is needed, and assumes that it
    /// will succeed. Throws `StorageFailed` if the session is too large.
    std::optional<ReplicaWrite> take_write(Grain& object);
    /// Encodes the session fields. Throws `StorageFailed` if they nest too deeply.
    std::string encoded(Grain& object);
    /// Returns the bytes of the last write.
    std::string const& written() const { return written_; }
    /// Drops the fields that only another version of the program knows.
    void erase_unknown_fields() { unknown_ = {}; }
    /// Call it when an incarnation ends.
    void end_incarnation();
    /// Returns whether this object has the only copy of an inactive grain's session.
    bool must_be_kept() const;

private:
    class LocalReplica;

    void use_local_replica();

    GrainContext const& grain_;
    std::shared_ptr<Replica> replica_;    // null while the grain is inactive
    std::shared_ptr<LocalReplica> local_; // null in a cluster
    Timer local_expiry_;  // wakes the inactive grain, which can then release its cell
    std::string written_; // the bytes of the last write
    UnknownFields unknown_;
};

} // namespace janus::detail
