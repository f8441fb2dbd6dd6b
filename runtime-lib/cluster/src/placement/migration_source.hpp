#pragma once
// MigrationSource is the part of a migration that runs on the node which the grain leaves. It
// starts after the grain has been deactivated, so no handler can wait for a message that the
// migration holds back. Use it only in the grain's turns.

#include "placement/location.hpp"

namespace janus::detail {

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

} // namespace janus::detail
