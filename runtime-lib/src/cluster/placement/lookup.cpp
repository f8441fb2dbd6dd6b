#include "placement/lookup.hpp"

#include <fmt/format.h>

#include "activation/admission.hpp"
#include "commit/grain_metrics.hpp"
#include "peer/cluster_bugs.hpp"

namespace janus::detail {

namespace {

// More attempts suggest that nodes disagree about the members, which takes a moment to resolve.
constexpr int max_quick_attempts = 6;
constexpr Duration attempt_pause = milliseconds(50);
// A host delays its reply for as long as a migration takes. After that time the row is read again,
// because the grain may have left a node that cannot be reached.
constexpr Duration subscribe_timeout = seconds(2);
// A member replies at once whether it hosts a grain, so a silent member is soon skipped.
constexpr Duration member_timeout = milliseconds(500);

} // namespace

PolledTask<Location> Lookup::run(NodeId hint)
{
    StoreRetry retry(context_.grain, StoreAccess::read);
    bool is_store_away = context_.grain.is_store_away(StoreAccess::read);
    for (int attempt = 1; context_.is_needed(); ++attempt) {
        if (attempt > max_quick_attempts) {
            Countdown const pause(context_.cell(), attempt_pause);
            co_await until_end_of(pause);
        }
        // Pending subscribers believe that the grain is here, which only the row can decide.
        if (attempt > max_quick_attempts || hint == context_.self ||
            context_.has_pending_subscribers() || !context_.placement.membership()->is_live(hint)) {
            auto finding = find_owner();
            std::optional<LoadResult> owned = co_await finding;
            release_permit();
            if (!owned) {
                break;
            }
            LoadResult& row = *owned;
            if (is_transient(row)) {
                auto asking = ask_all_members();
                Attempt found = co_await asking;
                if (auto* const subscription = std::get_if<Subscription>(&found)) {
                    co_return *subscription;
                }
                if (std::exchange(is_store_away, false)) {
                    refuse_all_asks(context_.cell()); // they have all arrived during the outage
                }
                auto waiting = context_.back_off(retry, row.failure);
                co_await waiting;
                hint = 0;
                continue;
            }
            if (row.status != StoreStatus::done || row.row.owner == 0) {
                refuse(row);
                break;
            }
            if (row.row.owner == context_.self) {
                // An earlier host may have ended an activation that no watcher has heard of.
                ExitReason const unknown_end{ExitReason::migrated{}};
                co_return std::make_unique<Hosting>(context_, std::move(row), unknown_end);
            }
            hint = row.row.owner;
            context_.redirect_subscribers(hint);
        }
        auto subscribing = subscribe(hint, {GrainControl::subscribe}, subscribe_timeout);
        Attempt found = co_await subscribing;
        if (auto* const subscription = std::get_if<Subscription>(&found)) {
            co_return *subscription;
        }
        hint = std::get<Unlocated>(found).hint;
    }
    co_return Unlocated{};
}

// Yields the row once a living member owns it. The owner is 0 if no member can host the grain.
// Yields nothing if the grain is no longer needed before a request to the store has been sent.
PolledTask<std::optional<LoadResult>> Lookup::find_owner()
{
    // A subscriber is urgent, because its own node has admitted the work and has begun it.
    co_await until([&] {
        constexpr std::uint64_t requests = 2; // the row is read, and then claimed
        return pass_store_gate(context_.grain, permit_, requests,
                               context_.has_pending_subscribers()) ||
               !context_.is_needed();
    });
    if (!context_.is_needed()) {
        co_return std::nullopt;
    }
    Placement& placement = context_.placement;
    GrainType const& type = context_.grain.type();
    auto reading = context_.read_row();
    LoadResult result = co_await reading;
    while (result.status == StoreStatus::done) {
        // A node with a lease knows all members, because no node can join without its confirmation.
        // The view is read after the lease, so it may already list this node as removed.
        bool const has_lease = context_.has_lease();
        auto const membership = placement.membership();
        bool const knows_all_members = has_lease && membership->is_active(context_.self);
        Member const* const owner = membership->find(result.row.owner);
        if (owner != nullptr && owner->is_live() && membership->is_active(context_.self) &&
            !context_.runtime().should_inject(bugs::takes_from_living)) {
            // An owner that lacks the type could never activate the grain.
            if (owner->revision_of(type.name) == 0 &&
                (owner->id != context_.self ||
                 std::ranges::count(placement.host.types(), type.name, &GrainType::name) == 0)) {
                result = {StoreStatus::elsewhere, {}};
            }
            break;
        }
        if (!context_.is_needed()) {
            co_return std::nullopt;
        }
        if (!knows_all_members) {
            release_permit();
            Countdown const pause(context_.cell(), RouteContext::poll_interval);
            co_await until_end_of(pause);
            continue;
        }
        // An older revision might not be able to read the key of a grain that was never stored.
        std::uint32_t const revision = result.row.has_fields()
                                           ? result.row.revision
                                           : std::max(result.row.revision, type.revision);
        NodeId const chosen =
            placement.chooser.choose(*membership, {type, revision, PlacementReason::activation});
        if (chosen == 0) {
            result.row.owner = 0;
            break;
        }
        // An owner that was never a member is a tool, or a program without --cluster.
        auto claiming = context_.claim_row({.key = row_of(context_.grain),
                                            .from = result.row.owner,
                                            .epoch = result.row.epoch,
                                            .to = chosen,
                                            .only_if_owner_dead = owner == nullptr});
        result = co_await claiming;
    }
    co_return result;
}

// The request is given up as soon as another node waits for this one, so that no cycle of nodes can
// wait for each other.
PolledTask<Lookup::Attempt> Lookup::subscribe(NodeId node, GrainControl request, Duration timeout)
{
    JANUS_ASSERT(request_.number == 0 && node != context_.self);
    request_ = context_.new_exchange(node);
    // A separate `watch` would miss an activation that ends right after the grant.
    if (PendingWork const* const pending = context_.pending_if_any()) {
        request.epoch = pending->unwatched_since.value_or(0);
    }
    context_.send(request_, std::move(request));
    auto const is_decided = [&] {
        return reply_ || request_.number == 0 || context_.is_lost(node) ||
               context_.has_pending_subscribers();
    };
    Countdown const deadline(context_.cell(), timeout);
    co_await until(context_.rechecked(is_decided), deadline);
    if (!reply_) {
        withdraw();
        co_return Unlocated{};
    }
    ExchangeId const id = std::exchange(request_, {});
    GrainControl const reply = *std::exchange(reply_, std::nullopt);
    if (reply.node != node) {
        co_return Unlocated{reply.node};
    }
    resume_watching(context_, reply.epoch, reply.reason);
    co_return Subscription(id, context_.address_on(node), reply.epoch);
}

// While the store is away, the grain may still be active on some member.
PolledTask<Lookup::Attempt> Lookup::ask_all_members()
{
    auto const membership = context_.placement.membership();
    for (Member const& member : membership->members) {
        context_.redirect_subscribers(0);
        if (member.status != Member::active || member.id == context_.self ||
            !membership->is_active(context_.self)) {
            continue;
        }
        auto subscribing = subscribe(
            member.id, {.kind = GrainControl::subscribe, .only_if_hosted = true}, member_timeout);
        Attempt found = co_await subscribing;
        if (std::holds_alternative<Subscription>(found)) {
            co_return found;
        }
    }
    co_return Unlocated{};
}

void Lookup::refuse(LoadResult const& result)
{
    GrainHost& host = context_.placement.host;
    if (result.status == StoreStatus::done) {
        GrainType const& type = context_.grain.type();
        bool const is_own_type = std::ranges::count(host.types(), &type) != 0;
        host.report_once(
            LogLevel::error,
            is_own_type
                ? fmt::format(
                      "cluster: no node offers what {} requires. Start a node with --offers",
                      type.name)
                : fmt::format(
                      "cluster: no node can host {}, which only another version of the program has",
                      type.name));
        context_.refuse_all(AskError{AskError::NoCapableNode{}});
    } else if (result.status == StoreStatus::elsewhere) {
        if (result.owner_process != 0) {
            host.report_once(LogLevel::error,
                             fmt::format("cluster: process {} uses the store without --cluster. "
                                         "Calls to its grains fail until it ends",
                                         result.owner_process));
        }
        context_.refuse_all(AskError{AskError::ActiveElsewhere{result.owner_process}});
    } else {
        context_.runtime().get<GrainMetrics>().store_errors.increment("lookup");
        host.outage().report_permanent(context_.grain.text(), result.failure);
        context_.refuse_all(
            AskError{AskError::StorageFailed{.is_permanent = {result.failure.is_row_specific}}});
    }
}

void Lookup::on_control(GrainControl const& control)
{
    if (request_.number == 0 || ExchangeId::of(control) != request_) {
        return;
    }
    if (control.kind == GrainControl::revoke) {
        withdraw(); // the grant has been revoked before the protocol could see it
    } else {
        reply_ = control;
    }
}

void Lookup::withdraw()
{
    reply_.reset();
    if (request_.number != 0) {
        context_.send(std::exchange(request_, {}), {GrainControl::release});
    }
}

} // namespace janus::detail
