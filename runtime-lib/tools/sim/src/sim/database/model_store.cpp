#include "sim/database/model_store.hpp"

#include "activation/grain_types.hpp"
#include "quarantine/attempt_ledger.hpp"
#include "sim/database/model_session.hpp"
#include "store/hashes.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Replaces the elements of `target` whose grains `is_chosen` accepts with those of `source`.
template <class Value, class Predicate>
void copy_grains(std::map<StoreKey, Value> const& source, std::map<StoreKey, Value>& target,
                 Predicate const& is_chosen)
{
    std::erase_if(target, is_chosen);
    std::ranges::copy_if(source, std::inserter(target, target.end()), is_chosen);
}

} // namespace

// -- ModelServer

void ModelServer::restore(Snapshot snapshot)
{
    rows.all() = std::move(snapshot.rows);
    rows.tables() = std::move(snapshot.entries);
    table = std::move(snapshot.table);
}

TableResult ModelServer::exchange(TableRequest const& request, Duration now)
{
    Table::Row& own = table.heartbeats[request.heartbeat_node];
    own = {{request.heartbeat_node, own.heartbeat.counter + 1, 0, false, request.report}, now};
    bool const has_new_heartbeat = std::ranges::any_of(request.silent, [this](auto const& silent) {
        auto const row = table.heartbeats.find(silent.node);
        return row != table.heartbeats.end() && row->second.heartbeat.counter != silent.counter;
    });
    bool const replaces =
        !request.document.empty() && request.version == table.version && !has_new_heartbeat;
    if (replaces) {
        ++table.version;
        table.document = request.document;
        table.membership = *MembershipView::read(table.document);
    }
    for (NodeId const node : request.forgotten) {
        table.heartbeats.erase(node);
    }
    TableResult result{.was_replaced = replaces,
                       .version = table.version,
                       .document = table.document,
                       .timeline = timeline,
                       .is_emptied = table.was_emptied && table.version == 0};
    for (auto const& [node, row] : table.heartbeats) {
        result.heartbeats.emplace_back(row.heartbeat).age = (now - row.written).millis();
    }
    return result;
}

// -- StoreCheck

// An asynchronous failover may lose any write, so no member may write on both sides of it.
void StoreCheck::on_write(ModelServer const& server, StoreWrite const& write, NodeId writer,
                          Replication replication)
{
    LastWrite const last = std::exchange(last_writes_[write.key],
                                         {write.expect_etag + 1, write.epoch, server.timeline});
    bool const is_synchronous = replication == Replication::synchronous;
    if (!is_synchronous && server.table.membership.is_active(writer) &&
        timelines_.try_emplace(writer, server.timeline).first->second != server.timeline) {
        violated_("a member has kept its grains across an asynchronous failover");
    }
    if (last.timeline != server.timeline && !is_synchronous) {
        return;
    }
    if (write.epoch < last.epoch) {
        violated_("the epoch of a row has decreased");
    }
    if (write.expect_etag < last.etag) {
        violated_("an acknowledged write is overwritten");
    }
}

void StoreCheck::on_claim(ModelServer const& server, StoreClaim const& claim, NodeId claimant) const
{
    if (claim.key.type == session_row_type) {
        return; // any member can be a primary, and a grain's host takes the session from it
    }
    if (claim.key == ledger_key()) {
        return; // any member may write it
    }
    auto const can_host = [&](NodeId node) {
        return server.table.membership.find(node)->revision_of(claim.key.type) != 0;
    };
    if (server.table.membership.is_live(claim.to) && !can_host(claim.to)) {
        violated_("a grain is given to a node that lacks what it requires");
    }
    if (claim.from != claimant && server.table.membership.is_live(claim.from) &&
        can_host(claim.from)) {
        violated_("a grain is taken from a member");
    }
}

// The etag and the epoch start again.
void StoreCheck::on_removal(StoreKey const& key, StoreRow const& row)
{
    if (!row.has_fields() && row.next_reminder.is_set()) {
        violated_("a row with pending work is deleted");
    }
    last_writes_.erase(key);
}

void StoreCheck::on_view_replaced(MembershipView const& before, MembershipView const& after) const
{
    if (!after.follows(before)) {
        violated_("a member has returned to an earlier status");
    }
}

// -- ModelShards

// Each worker begins with two shards, so that shards can fail together as well as separately.
ModelShards::ModelShards(Timeline& timeline, bool is_sharded) : timeline_(timeline)
{
    for (std::size_t shard = 0; is_sharded && shard < 2 * workers; ++shard) {
        shards_.push_back({.worker = shard % workers});
    }
}

ModelShards::Part ModelShards::part_of(StoreKey const& key) const
{
    bool const is_in_shard = count() != 0 && !is_catalog_type(key.type);
    return is_in_shard ? shard_of_row(key, count()) : coordinator;
}

void ModelShards::cut(std::size_t node, std::size_t worker, Duration time, StoreReach reach)
{
    cut_.add({node, worker, reach}, time);
    healthy_from_[worker] = std::max(healthy_from_[worker], now() + time);
    for (Shard& shard : shards_) {
        if (shard.worker == worker) {
            shard.healthy_from = std::max(shard.healthy_from, now() + time);
        }
    }
}

// The move is abandoned if one of the workers fails meanwhile.
bool ModelShards::try_move(std::size_t shard, std::size_t worker, Duration time)
{
    auto const is_possible = [this, shard, worker] {
        return !has_fault(worker) && !has_fault(worker_of(shard));
    };
    if (is_moving(shard) || !is_possible()) {
        return false;
    }
    moving_.add(shard, time);
    shards_[shard].healthy_from = std::max(shards_[shard].healthy_from, now() + time);
    timeline_.after(time, Timeline::no_node, [=, this] {
        if (is_possible()) {
            shards_[shard].worker = worker;
        }
    });
    return true;
}

void ModelShards::heal()
{
    cut_.clear();
    moving_.clear();
    for (Shard& shard : shards_) {
        shard.healthy_from = std::min(shard.healthy_from, now());
    }
    std::ranges::fill(healthy_from_, Duration());
}

StoreReach ModelShards::reach(std::size_t node, Part part) const
{
    StoreReach worst = StoreReach::served;
    for (std::size_t shard = 0; !cut_.empty() && shard < count(); ++shard) {
        for (StoreReach const reach : {StoreReach::refused, StoreReach::ignored}) {
            if ((part == shard || part == all_shards) &&
                (cut_.contains({node, worker_of(shard), reach}) ||
                 cut_.contains({all_nodes, worker_of(shard), reach}))) {
                worst = std::max(worst, reach);
            }
        }
    }
    return worst;
}

Duration ModelShards::healthy_time(Part part) const
{
    Duration shortest = until_healed;
    for (std::size_t shard = 0; shard < count(); ++shard) {
        if (part == shard || part == all_shards) {
            shortest = std::min(shortest, now() - shards_[shard].healthy_from);
        }
    }
    return std::max(shortest, Duration());
}

// -- ModelStore

ModelStore::ModelStore(Timeline& timeline, std::uint64_t seed, Observers observers,
                       Replication its_replication, bool is_sharded)
    : replication(its_replication), timeline_(timeline), random_(seed),
      observers_(std::move(observers)), shards_(timeline, is_sharded)
{
    JANUS_ASSERT(!is_sharded || replication != Replication::asynchronous);
}

std::unique_ptr<Stores> ModelStore::open(std::size_t node)
{
    struct NodeStores final : Stores {
        std::unique_ptr<Store> session;
        std::unique_ptr<Store> open(std::string const&, std::string const&) override
        {
            return std::move(session);
        }
    };
    auto stores = std::make_unique<NodeStores>();
    stores->session = std::make_unique<ModelSession>(*this, node);
    return stores;
}

void ModelStore::cut(std::size_t node, Duration time, Reach reach)
{
    cut_.add({node, reach}, time);
}

std::function<void()> ModelStore::copy_to_standby(std::set<std::size_t> isolated, Duration time)
{
    return [=, this, before = failovers_, standby = primary_.snapshot()] {
        if (failovers_ != before) {
            return;
        }
        isolated_.clear();
        members_of_old_primary_.all.clear();
        old_primary_.restore(primary_.snapshot());
        old_primary_.rows.copy_unique_indexes(primary_.rows);
        old_primary_.timeline = primary_.timeline;
        for (std::size_t const node : isolated) {
            isolated_.add(node, time);
        }
        promote(missing_standbys_.back() ? missing_standbys_.back()->snapshot : standby);
    };
}

std::function<void()> ModelStore::copy_timeline()
{
    return [this, timeline = primary_.timeline, snapshot = primary_.snapshot()] {
        promote(snapshot);
        primary_.timeline = timeline;
    };
}

void ModelStore::lose_standby(Duration time, bool takes_over)
{
    JANUS_ASSERT(replication == Replication::synchronous);
    if (missing_standbys_.back()) {
        return;
    }
    missing_standbys_.back() = MissingStandby{primary_.snapshot()};
    cut_.add({all_nodes, Reach::served}, time); // counts the beginning and the end as changes
    timeline_.after(time, Timeline::no_node, [=, this] {
        if (missing_standbys_.back() && takes_over) {
            promote(missing_standbys_.back()->snapshot);
        } else {
            catch_up(missing_standbys_.back());
        }
    });
}

void ModelStore::lose_standby_of(std::size_t worker, Duration time, bool takes_over)
{
    std::optional<MissingStandby>& standby = missing_standbys_[worker];
    if (standby) {
        return;
    }
    standby = MissingStandby{primary_.snapshot()};
    timeline_.after(time, Timeline::no_node, [=, this, &standby] {
        if (standby && takes_over) {
            promote_standby_of(worker);
        } else {
            catch_up(standby);
        }
    });
    shards_.cut(all_nodes, worker, time, Reach::served);
}

void ModelStore::promote_standby_of(std::size_t worker)
{
    auto const is_on_worker = [&](auto const& row) {
        ModelShards::Part const part = shards_.part_of(row.first);
        return part != ModelShards::coordinator && shards_.worker_of(part) == worker;
    };
    std::optional<MissingStandby> const standby = std::exchange(missing_standbys_[worker], {});
    copy_grains(standby->snapshot.rows, rows(), is_on_worker);
    copy_grains(standby->snapshot.entries.live, tables().live, is_on_worker);
}

std::optional<ModelStore::MissingStandby>& ModelStore::missing_standby_of(ModelShards::Part part)
{
    return part < shards_.count() ? missing_standbys_[shards_.worker_of(part)]
                                  : missing_standbys_.back();
}

void ModelStore::promote(ModelServer::Snapshot standby)
{
    auto const is_on_worker = [this](auto const& row) {
        return shards_.part_of(row.first) != ModelShards::coordinator;
    };
    copy_grains(rows(), standby.rows, is_on_worker);
    copy_grains(tables().live, standby.entries.live, is_on_worker);
    if (shards_.count() != 0) {
        standby.entries.retired = tables().retired; // the coordinator has no entries
    }
    primary_.restore(std::move(standby));
    // A timeline may also decrease, because each standby numbers its own.
    ++failovers_;
    primary_.timeline = 1 + failovers_ + 100 * random_.below(2);
    missing_standbys_.back().reset();
    locks_.clear();
}

void ModelStore::catch_up(std::optional<MissingStandby>& standby)
{
    if (std::optional<MissingStandby> const missed = std::exchange(standby, {})) {
        for (auto const& [write, writer] : missed->unreplicated) {
            written(primary_, write, writer);
        }
    }
}

void ModelStore::set_membership(MembershipView view)
{
    ModelServer::Table& table = primary_.table;
    table.membership = std::move(view);
    table.document = table.membership.document();
    ++table.version;
}

void ModelStore::delete_the_dead()
{
    MembershipView view = membership();
    std::erase_if(view.members, [](Member const& member) { return !member.is_live(); });
    std::erase_if(primary_.table.heartbeats,
                  [&](auto const& one) { return !view.is_live(one.first); });
    set_membership(std::move(view));
}

void ModelStore::set_rebalancing_paused(bool is_paused)
{
    MembershipView view = membership();
    view.settings.is_rebalancing_paused = is_paused;
    ++view.view;
    set_membership(std::move(view));
}

void ModelStore::heal()
{
    cut_.clear();
    isolated_.clear();
    locks_.end_transactions_of_people();
    shards_.heal();
    for (std::optional<MissingStandby>& standby : missing_standbys_) {
        catch_up(standby);
    }
    for (auto const& [node, session] : sessions_) {
        session->cancel_planned_faults();
    }
}

ModelStore::Reach ModelStore::reach(std::size_t node) const
{
    for (Reach const reach : {Reach::ignored, Reach::refused}) {
        if (cut_.contains({node, reach}) || cut_.contains({all_nodes, reach})) {
            return reach;
        }
    }
    return Reach::served;
}

bool ModelStore::is_writable_for(std::size_t node) const
{
    return reach(node) == Reach::served && !isolated_.contains(node) && !missing_standbys_.back();
}

bool ModelStore::has_faults_beyond_shards() const noexcept
{
    return !cut_.empty() || !isolated_.empty() || locks_.has_locks_of_people() ||
           service_times != ServiceTimes();
}

std::uint64_t ModelStore::changes() const noexcept
{
    return cut_.changes() + isolated_.changes() + failovers_;
}

bool ModelStore::is_behind(std::size_t node) const
{
    return (watches_.contains(node) ? watches_.at(node).followed_failovers : 0) != failovers_;
}

bool ModelStore::is_split_off(NodeId member) const
{
    return members_of_old_primary_.split.contains(member) && !membership().is_active(member);
}

void ModelStore::note_isolated_heartbeat(NodeId member)
{
    MembershipView const& view = old_primary_.table.membership;
    members_of_old_primary_.all.insert(member);
    auto const active = std::ranges::count_if(members_of_old_primary_.all,
                                              [&](NodeId one) { return view.is_active(one); });
    if (static_cast<std::size_t>(active) * 2 >= view.count(Member::active)) {
        members_of_old_primary_.split.insert(member);
    }
}

ModelServer& ModelStore::server_of(std::size_t node)
{
    return isolated_.contains(node) ? old_primary_ : primary_;
}

void ModelStore::written(ModelServer const& server, StoreWrite const& write, NodeId writer)
{
    if (std::optional<MissingStandby>& standby = missing_standby_of(shards_.part_of(write.key))) {
        standby->unreplicated.emplace_back(write, writer);
        return;
    }
    // What a removed member writes to the former primary replaces nothing on the current one.
    if (&server == &primary_ || primary_.table.membership.is_live(writer)) {
        check_.on_write(server, write, writer, replication);
    }
    observers_.stored(write);
}

void ModelStore::check_for_loss(std::size_t node)
{
    ModelServer& server = server_of(node);
    std::uint64_t& counter = server.table.counters[node];
    Watch& watch = watches_[node];
    if (std::exchange(watch.timeline, server.timeline) != server.timeline &&
        !has_bug(bugs::hides_lost_commits)) {
        watch.may_have_lost |= !watch.was_synchronous || counter < watch.counter;
    }
    watch.was_synchronous = replication == Replication::synchronous;
    if (!missing_standbys_.back()) { // otherwise the commit is not acknowledged
        watch.counter = ++counter;
    }
}

TableResult ModelStore::exchange(std::size_t node, TableRequest const& request)
{
    check_for_loss(node);
    ModelServer& server = server_of(node);
    MembershipView const before =
        request.document.empty() ? MembershipView() : server.table.membership;
    TableResult result = server.exchange(request.on_timeline(server.timeline),
                                         nanoseconds(timeline_.now()) + clock_offset_);
    result.replication = replication;
    if (result.was_replaced) {
        check_.on_view_replaced(before, server.table.membership);
    }
    if (isolated_.contains(node)) {
        note_isolated_heartbeat(request.heartbeat_node);
    }
    observers_.exchanged();
    if (is_behind(node) && NodeReport::read(request.report).timeline == primary_.timeline) {
        watches_[node].followed_failovers = failovers_;
    }
    return result;
}

} // namespace janus::detail
