#pragma once
// How an activation finds the optional parts of a grain. The runtime's own kinds are in `parts/`. A
// library registers its kind when the program starts.

#include <functional>
#include <optional>
#include <span>
#include <string>

#include "activation/health.hpp"
#include "commit/grain_part.hpp"
#include "commit/grain_state.hpp"

namespace janus::detail {

/// Says what a request of the runtime needs from its grain.
enum class RequestRole : std::uint8_t {
    none,     ///< The request belongs to another kind of part, or to none.
    query,    ///< It fails with `ActorDead` instead of activating the grain.
    command,  ///< It needs the grain's state, but none of its code.
    delivery, ///< It carries messages, and its sender has a backpressure of its own.
    post,     ///< Like `delivery`, but it passes the line for the store if memory is short.
    call,     ///< It carries a caller's message, and is admitted like an ask that writes.
};

/// Says whether the present code of a type needs the scan for due rows.
enum class ScanNeed : std::uint8_t {
    none,
    recovery, ///< Only for the due times that another process has stored.
    always,   ///< The grain's alarm is not set for these due times.
};

/// Says whether a request may be handled before the grain's row is claimed; see DeferredClaim.
enum class LateClaim : std::uint8_t {
    refused,
    needs_row, ///< Only if the row exists.
    allowed
};

/// Gives access to the object that is about to receive a row.
struct RowReceiver {
    std::function<std::string()> encode;          ///< Returns the object's initial fields.
    std::function<bool(std::string_view)> decode; ///< Returns whether the fields could be read.
};

/// A PartKind creates the GrainParts of one class, says which grains need one, and recognises their
/// requests. Any thread may call the functions that do not take a grain or its state.
class PartKind {
public:
    /// Returns the grain's part of this kind, which is made on first use.
    virtual GrainPart& ensure(GrainActivation& grain) const = 0;
    /// Returns true if each grain of the type has the part from the start.
    virtual bool belongs_to(GrainType const&) const { return false; }
    /// Called when an incarnation is about to begin, so that a part can take a share in the load.
    virtual void before_activation(GrainActivation&) const {}
    /// Returns a substitute for a folded row, if the program should not decode the row as it is.
    virtual std::optional<StoreRow> fit_row(StoreRow const&, StateTypes const&,
                                            RowReceiver const&) const
    {
        return std::nullopt;
    }
    /// Decodes the part's hidden fields, if the reader has them.
    virtual void read_fields(StateReader&, GrainState&) const {}
    /// Returns true if a state that has just been restored from the row needs the part.
    virtual bool is_needed_for(GrainState const&, StoreRow const&) const { return false; }
    /// Restores the part of a grain that has hibernated with pending work. A hidden field that only
    /// waits may be left only in `row.contents`. It runs on any thread, and must not use a timer.
    virtual void resume_pending_work(GrainActivation&) const {}
    /// Returns whether this kind's work in grains of the type needs the scan for due rows.
    virtual ScanNeed scan_need(GrainType const&) const { return ScanNeed::none; }
    /// Returns true if the part has, or will have, work in a state that holds only hidden fields.
    virtual bool has_work_in(GrainType const&, GrainState const&) const { return false; }

    /// Returns `RequestRole::none` unless the request belongs to this kind.
    virtual RequestRole role_of(Envelope const&) const { return RequestRole::none; }
    /// Returns the name of the message in a request with the role `call`, such as `Bank.Deposit`.
    virtual std::string name_of_call(Envelope&) const { return {}; }
    /// Returns other than `refused` only for a call whose sender repeats it after `Restarting`,
    /// and has no later request that could overtake it.
    virtual LateClaim late_claim_for(Envelope&) const { return LateClaim::refused; }
    /// Returns the wall time since which the runtime may have been repeating a request, if it may.
    virtual std::optional<Timestamp> repeated_since(Envelope&) const { return std::nullopt; }
    /// Returns how much due work of the node waits for this kind of part, which delays further
    /// work.
    virtual std::size_t queued_work(Runtime&) const { return 0; }
    /// Returns true if so much work of the type waits that its due rows should stay in the store.
    virtual bool has_backlog(Runtime&, GrainType const&) const { return false; }
    /// Frees what the kind's parts can do without, because the node is near its memory limit.
    /// Returns whether there was any.
    virtual bool try_free_caches(Runtime&) const { return false; }
    /// Adds what the kind's own work makes unavailable.
    virtual void add_problems(Runtime&, std::vector<HealthProblem>&) const {}

    // -- The life of a node, on the thread that starts or stops it

    /// Adds to the runtime's slots what the parts of one node share.
    virtual void attach(Runtime&) const {}
    /// Starts the kind's own background work on a real node that hosts grains.
    virtual void start_background_work(GrainHost&) const {}
    /// Starts the share of that work which a simulated member of a cluster needs.
    virtual void start_simulated_work(GrainHost&) const {}
    /// Makes the parts begin no further work that the node would have to wait for.
    virtual void begin_draining(Runtime&) const {}
    /// Returns an error for the log while such work is unfinished, and otherwise an empty string.
    virtual std::string_view drain_problem(Runtime&) const { return {}; }

    // -- Requests from callers who may have no permission; see `Incarnation::Purpose::screening`

    /// Returns true if a grain of the type can deny the kind's requests before its hooks have run.
    virtual bool screens(GrainType const&) const { return false; }
    /// Replies to the request and returns true, if the restored state denies it.
    virtual bool try_deny(GrainActivation&, Envelope&) const { return false; }

protected:
    ~PartKind() = default;
};

/// Registers a kind. Call it before any node starts. The kind must live until the program ends.
void add_part_kind(PartKind const& kind);
/// Returns the kinds in the order of their registration.
std::span<PartKind const* const> part_kinds();

/// Returns the kind of part that handles the message, or null if the grain's own code does.
PartKind const* kind_for_request(Envelope const& message);
/// Returns `RequestRole::none` for a message that the grain's own code handles.
RequestRole role_of_request(Envelope const& message);

/// Decodes the hidden fields of all kinds.
void read_hidden_fields(StateReader& reader, GrainState& state);

/// Writes the reminders that the next host of the inactive grain would not find in a row. The
/// part for reminders implements it, and writes nothing for a grain that lacks that part.
void write_unstored_reminders(GrainActivation const& grain, StateWriter& writer);

} // namespace janus::detail
