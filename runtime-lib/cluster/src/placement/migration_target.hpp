#pragma once
// MigrationTarget is the part of a migration that runs on the grain's next host. A drain of this
// node waits while it exists. Use it only in the grain's turns.

#include "placement/location.hpp"

namespace janus::detail {

class MigrationTarget {
public:
    /// Accepts the `offer`. `in_flight` must count in `Placement::migrations`.
    MigrationTarget(RouteContext& context, GrainControl const& offer,
                    WorkCounter::Token const& in_flight);
    MigrationTarget(MigrationTarget const&) = delete;
    MigrationTarget& operator=(MigrationTarget const&) = delete;

    /// Returns the protocol. It yields Unlocated if the source has aborted the migration.
    PolledTask<Location>& task() { return task_; }
    /// Returns null until this node owns the row.
    Hosting* hosting() const { return hosting_.get(); }
    ExchangeId offer() const { return offer_; }
    /// Returns the row's epoch under the source.
    std::uint64_t source_epoch() const { return source_epoch_; }

    void add_transferred(OwnedEnvelope message) { transferred_.push_back(std::move(message)); }
    /// Handles `state` and `proceed`.
    void on_control(GrainControl const& control);

private:
    PolledTask<Location> run(bool activates, bool is_requested);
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
    std::unique_ptr<Hosting> hosting_;
    PolledTask<Location> task_;
};

} // namespace janus::detail
