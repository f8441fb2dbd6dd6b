#include "membership/membership.hpp"

namespace janus::detail {

namespace {

constexpr std::int64_t heartbeat_period = 1'000;

} // namespace

Membership::Membership(Settings settings, RecoveringStore& store, Peers& peers, Clock& clock,
                       Lease& lease, Listener& listener)
    : settings_(std::move(settings)), store_(store), peers_(peers), clock_(clock), lease_(lease),
      listener_(listener), table_(store.open_members())
{}

void Membership::start()
{
    peers_.reply_to_probe = [this](NodeId prober, ProbeFrame const& probe) {
        return probes_->reply(prober, probe);
    };
    begin_as_new_member();
    tick();
}

void Membership::begin_as_new_member()
{
    // Revoke the lease first, because releasing the former id in the store proves this member dead.
    lease_.revoke();
    if (self_ != 0) {
        store_.renew_owner();
    }
    former_selves_.push_back(std::exchange(self_, store_.owner()));
    if (former_selves_.size() > 8) {
        former_selves_.erase(former_selves_.begin());
    }
    lease_.pass_to(self_);
    listed_ = Probes::never;
    knows_revived_ = false;
    probes_.reset(new Probes(*this, peers_, clock_, self_));
    listener_.on_membership_changed(membership_, self_);
}

void Membership::begin_draining()
{
    is_draining_ = true;
    exchange();
}

void Membership::leave()
{
    is_leaving_ = true;
    reconsider();
}

void Membership::tick()
{
    if (listed_ != Probes::never && !membership_.is_live(self_) && !is_leaving_) {
        begin_as_new_member();
    }
    if (knows_revived_ && !is_leaving_) {
        rejoin_after_loss();
    }
    probes_->tick();
    reconsider();
    exchange();
    if (Metrics& metrics = peers_.runtime().metrics; metrics.lease_grants_missing.is_enabled()) {
        metrics.lease_grants_missing.set(static_cast<double>(probes_->missing().len()));
        metrics.store_contact_age.set(
            contact_ == Probes::never ? 0 : static_cast<double>(now() - contact_) / 1e3);
    }
    bool const is_joining = !membership_.is_active(self_) && now() >= next_attempt_;
    peers_.net().after(is_joining ? 20 : 250, [this] { tick(); });
}

void Membership::learn(MembershipView membership)
{
    if (membership.view <= membership_.view) {
        return;
    }
    // Probes may have reported a death that a failover has since undone.
    knows_revived_ =
        knows_revived_ || std::ranges::any_of(membership_.members, [&](Member const& one) {
            return !one.is_live() && membership.is_live(one.id);
        });
    membership_ = std::move(membership);
    if (listed_ == Probes::never && membership_.find(self_) != nullptr) {
        listed_ = now();
    }
    probes_->tick();
    listener_.on_membership_changed(membership_, self_);
    reconsider();
}

bool Membership::may_grant_lease() const
{
    return !is_leaving_ && membership_.is_live(self_) &&
           (lease_.is_held() || now() - contact_ < 1'500);
}

void Membership::reconsider()
{
    lapsed_ = lease_.is_held() ? lapsed_ : now();
    if (is_leaving_ || !membership_.is_active(self_)) {
        lease_.revoke();
        return exchange();
    }
    bool const ignores_grants = peers_.runtime().should_inject(PlantedBug::serves_alone);
    lease_.last_until(std::min(contact_ + settings_.grace_period,
                               ignores_grants ? INT64_MAX : probes_->lease_granted_until()));
}

void Membership::heartbeat_soon()
{
    next_heartbeat_ = now();
    exchange();
}

void Membership::exchange()
{
    bool const is_due = now() >= next_heartbeat_;
    if (is_exchanging_ || (has_failed_ && !is_due)) {
        return;
    }
    TableRequest request{.heartbeat_node = self_, .version = version_, .timeline = timeline_};
    bool const is_behind = stored_.view != membership_.view;
    if (!is_behind && contact_ != Probes::never && recovered_ == timeline_) {
        propose(request);
    }
    if (request.document.empty() && !is_due && !is_behind) {
        return;
    }
    NodeReport report = listener_.report();
    report.unreachable = probes_->missing();
    report.timeline = recovered_;
    request.report = report.bytes();
    request.forgotten = heartbeats_.obsolete(stored_);
    is_exchanging_ = true;
    // A node that is waiting to join polls more often.
    next_heartbeat_ =
        now() + (membership_.is_active(self_) ? heartbeat_period - 50 : heartbeat_period / 5);
    table_->exchange(std::move(request),
                     [this, sent = now(), view = membership_.view](TableResult result) {
                         peers_.net().after(0, [=, this, result = std::move(result)]() mutable {
                             exchanged(std::move(result), sent, view);
                             is_exchanging_ = false;
                             reconsider();
                             exchange();
                         });
                     });
}

// `view` is the version that this node knew when it sent the request.
void Membership::exchanged(TableResult result, std::int64_t sent, std::uint64_t view)
{
    std::optional<MembershipView> found =
        result.document == document_ ? stored_ : MembershipView::read(result.document);
    if (!found) {
        listener_.cannot_join("its membership table is damaged, or was written by a newer Janus\n"
                              "Build the program with the same Janus version as the other nodes.");
        result.failure = "the membership table cannot be read";
    }
    if (std::exchange(has_failed_, !result.failure.empty()) && !has_failed_) {
        log_once(LogLevel::warning, "the store is reachable again");
    }
    if (has_failed_) {
        peers_.runtime().metrics.store_errors.increment("members");
        return log_once(LogLevel::error, "no heartbeat: " + result.failure);
    }
    if (contact_ == Probes::never && !result.warning.empty()) {
        log_once(LogLevel::warning, result.warning);
    }
    std::uint64_t const counter = heartbeats_.counter_of(self_);
    // A failover may restore a member whose heartbeat is then deleted. That member must still count
    // as silent.
    for (Member const& member : found->members) {
        if (member.is_live() &&
            std::ranges::count(result.heartbeats, member.id, &Heartbeat::node) == 0) {
            result.heartbeats.push_back({.node = member.id});
        }
    }
    heartbeats_.observe(std::move(result.heartbeats), now(),
                        sent - contact_ > 3 * heartbeat_period);
    bool const has_forgotten =
        result.version < version_ ||
        (result.timeline != timeline_ && !found->follows(membership_)) || found->view < view ||
        (found->is_active(self_) && heartbeats_.counter_of(self_) <= counter);
    bool const is_in_doubt = found->is_active(self_) && may_have_died(result.timeline);
    version_ = result.version;
    stored_ = *found;
    document_ = std::move(result.document);
    contact_ = sent;
    follow_timeline(result.timeline);
    if (has_forgotten) {
        membership_ = stored_;
        return rejoin_after_loss();
    }
    if (is_in_doubt) {
        log_once(LogLevel::warning,
                 "a standby has taken over while this node had no lease; it drops "
                 "its grains and joins again");
        membership_ = stored_;
        return begin_as_new_member();
    }
    if (result.was_replaced) {
        probes_->retracted(stored_);
    }
    learn(*std::move(found));
    listener_.loads_changed(heartbeats_.loads());
}

void Membership::log_once(LogLevel level, std::string line)
{
    if (std::exchange(last_logged_, line) != line) {
        peers_.runtime().log().write(level, "cluster: " + line);
    }
}

} // namespace janus::detail
