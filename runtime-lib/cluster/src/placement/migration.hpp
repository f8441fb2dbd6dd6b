#pragma once
// Both sides of a grain's migration, and the barrier that keeps the grain's messages in order.
// docs/internals/migration.md describes the protocol.

#include <memory>
#include <vector>

#include "commit/store_gate.hpp"
#include "peer/actors/actor_frames.hpp"
#include "placement/lookup.hpp"
#include "placement/placement.hpp"
#include "placement/route_context.hpp"

namespace janus::detail {

/// Fires the monitors that grains hold on the grain in `cell`, whose activation on `host` has
/// ended. Each fires once the messages from `host` to its watcher have arrived, because those may
/// still wait in the watcher's route there. Call it in the cell's turn.
void notify_watching_grains(Peers& peers, NodeId host, Cell& cell, ExitReason const& reason);

/// Handles an ArrivalFrame, with which `notify_watching_grains` waits for those messages. Call it
/// in the peer's turn.
void on_arrival_frame(Peer& peer, ArrivalFrame const& frame);

/// MigrationSource is the part of a migration that runs on the node which the grain leaves. It
/// starts after the grain has been deactivated, so no handler can wait for a message that the
/// migration holds back. Use it only in the grain's turns.
class MigrationSource {
public:
    /// The migration of `hosting` must have begun, and the grain must be inactive.
    MigrationSource(RouteContext& context, std::unique_ptr<Hosting> hosting);
    MigrationSource(MigrationSource const&) = delete;
    MigrationSource& operator=(MigrationSource const&) = delete;

    /// Returns the protocol. It yields the same Hosting again if the migration is aborted.
    PolledTask<Location>& task() { return task_; }
    /// Returns null from the moment when the row may belong to the target.
    Hosting* hosting() const { return hosting_.get(); }
    /// Handles `reply`.
    void on_control(GrainControl const& control);

private:
    PolledTask<Location> run();
    void transfer_state();
    void transfer_mailbox();
    PolledTask<NodeId> give_row_away(std::uint64_t epoch);
    Location abort(std::string_view outcome);
    void finish(std::string_view outcome, NodeId host);

    bool has_target_replied() const { return reply_ || context_.is_lost(offer_.node); }
    bool has_target_agreed() const { return reply_ == offer_.node; }

    RouteContext& context_;
    std::unique_ptr<Hosting> hosting_;
    std::unique_ptr<Migration> const migration_;
    ExchangeId const offer_;
    Duration const started_;
    std::optional<NodeId> reply_; // the node that the target's reply names
    PolledTask<Location> task_;
};

/// MigrationTarget is the part of a migration that runs on the grain's next host. A drain of this
/// node waits while it exists. Use it only in the grain's turns.
class MigrationTarget {
public:
    /// Accepts the `offer`. `in_flight` must count in `Placement::migrations`.
    MigrationTarget(RouteContext& context, GrainControl const& offer,
                    WorkCounter::Token const& in_flight);
    ~MigrationTarget() { release_permit(); }
    MigrationTarget(MigrationTarget const&) = delete;
    MigrationTarget& operator=(MigrationTarget const&) = delete;

    /// Returns the protocol. It yields Unlocated if the source has aborted the migration.
    PolledTask<Location>& task() { return task_; }
    /// Returns null until this node owns the row.
    Hosting* hosting() const { return hosting_.get(); }
    ExchangeId offer() const { return offer_; }
    /// Returns the row's epoch under the source.
    std::uint64_t source_epoch() const { return source_epoch_; }

    /// Keeps a message from the source's mailbox until this node owns the row.
    void add_transferred(OwnedEnvelope message) { transferred_.push_back(std::move(message)); }
    /// Handles `state` and `proceed`.
    void on_control(GrainControl const& control);

private:
    PolledTask<Location> run(bool activates, bool is_requested);
    PolledTask<LoadResult> read_row();
    StoreGates& gates() const { return context_.placement.host.store_gates(); }
    void release_permit() noexcept;
    void prepend_transferred_messages();
    void discard_transferred_messages();

    RouteContext& context_;
    WorkCounter::Token const in_flight_;
    ExchangeId const offer_;
    std::uint64_t const source_epoch_;
    List<NodeId> const failed_on_; // see Migration
    std::vector<OwnedEnvelope> transferred_;
    std::unique_ptr<TransferredState> state_;
    bool may_proceed_ = false;
    StorePermit permit_; // of `StoreGates::migrations`
    std::unique_ptr<Hosting> hosting_;
    PolledTask<Location> task_;
};

} // namespace janus::detail
