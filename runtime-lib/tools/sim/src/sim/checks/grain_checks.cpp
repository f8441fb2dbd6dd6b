#include "sim/checks/grain_checks.hpp"

#include "activation/grain_host.hpp"

#include "message/effect_buffer.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "roles/cluster_member.hpp"
#include "session/sessions.hpp"
#include "sim/world.hpp"
#include "store/runtime_rows.hpp"

namespace janus::detail {

// -- Activations

static bool owns_row(ModelStore& store, GrainActivation& grain)
{
    auto const row = store.rows().find(row_of(grain));
    return row != store.rows().end() && row->second.owner == grain.runtime().nodes->home_of({});
}

// A node that has lost the row may still activate the grain, but it then supersedes no other node.
void ActivationCheck::wakes(GrainActivation& grain)
{
    Runtime const* const node = grain.cell().runtime;
    if (store == nullptr || node->nodes == nullptr) {
        return;
    }
    StoreKey const key = row_of(grain);
    auto& nodes = is_superseded_[key];
    if (owns_row(*store, grain)) {
        for (auto& [other, is_superseded] : nodes) {
            is_superseded = true;
        }
    }
    nodes[node] = false;
    if (grain.is_provisional()) {
        unclaimed_.emplace(key, node);
    } else {
        unclaimed_.erase({key, node});
    }
}

void ActivationCheck::takes(GrainActivation& grain)
{
    Runtime const* const node = grain.cell().runtime;
    // A provisional activation begins with its claim, and another may have come and gone before.
    if (!grain.is_provisional() && unclaimed_.contains({row_of(grain), node}) &&
        owns_row(*store, grain)) {
        wakes(grain);
    }
    auto const known = is_superseded_.find(row_of(grain));
    if (known == is_superseded_.end() || !known->second[node] ||
        store->is_split_off(node->nodes->home_of({}))) {
        return;
    }
    grain.effects()->hold_reply(*new AfterCommit([this, name = grain.text()] {
        verdict_.record_violation(name + " replies although a later activation has started");
    }));
}

// -- Commits

void CommitCheck::mark(GrainActivation& grain, std::shared_ptr<Writes> const& writes)
{
    grain.effects()->hold_reply(*new AfterCommit([this, writes, needed = writes->begun] {
        if (writes->stored < needed) {
            verdict_.record_violation(writes->grain +
                                      " released an effect before its state was stored");
        }
    }));
}

// A read-only turn needs a marker too, because it may reveal what earlier turns have written.
void CommitCheck::takes(GrainActivation& grain)
{
    if (auto const known = grains_.find(key_of(grain));
        known != grains_.end() && !known->second->open.empty()) {
        mark(grain, known->second);
    }
}

void CommitCheck::writes(GrainActivation& grain, std::uint64_t write_id)
{
    std::shared_ptr<Writes>& writes = grains_[key_of(grain)];
    if (writes == nullptr) {
        writes = std::make_shared<Writes>(Writes{grain.text()});
    }
    writes->open[++writes->begun] = write_id;
    open_[write_id] = {writes, writes->begun};
    mark(grain, writes);
}

void CommitCheck::stored(std::uint64_t write_id)
{
    auto const found = open_.find(write_id);
    if (found == open_.end()) {
        return;
    }
    auto const [writes, number] = found->second;
    while (writes->stored < number) {
        open_.erase(writes->open.extract(++writes->stored).mapped());
    }
}

// -- Sessions

bool SessionCheck::History::includes(std::string_view bytes, std::uint64_t change) const
{
    auto const found = numbers.find(std::hash<std::string_view>()(bytes));
    return (found != numbers.end() ? found->second : 0) >= change;
}

bool SessionCheck::is_enabled() const
{
    return world != nullptr && (world->store().failovers() == 0 ||
                                world->store().replication == Replication::synchronous);
}

void SessionCheck::restores(GrainActivation& grain, std::string_view bytes)
{
    if (!is_enabled() || grain.route() == nullptr) {
        return;
    }
    History& history = histories_[session_key_of(grain)];
    history.grain = grain.text();
    ++history.activations;
    bool const may_have_expired =
        milliseconds(verdict_.now()) >= history.used_at + session_lifetime;
    if (bytes.empty() && (history.is_lost || may_have_expired)) {
        history.released = 0;
    }
    if (!history.includes(bytes, history.released)) {
        verdict_.record_violation(grain.text() + " has lost an acknowledged change to its session");
    }
    history.is_lost = history.is_lost && bytes.empty();
}

void SessionCheck::changes(GrainActivation& grain, std::string_view bytes)
{
    if (!is_enabled() || grain.route() == nullptr) {
        return;
    }
    std::string const key = session_key_of(grain);
    History& history = histories_[key];
    history.numbers[std::hash<std::string_view>()(bytes)] = ++history.changes;
    history.used_at = milliseconds(verdict_.now());
    auto const on_release = [this, key, &history, change = history.changes,
                             activation = history.activations,
                             host = grain.runtime().nodes->home_of({})] {
        if (is_enabled() && activation == history.activations) {
            history.released = change;
            check_copies(key, host, change);
        }
    };
    grain.effects()->hold_reply(*new AfterCommit(on_release));
}

// Once another node has claimed the row, `restores` checks what that node finds.
void SessionCheck::check_copies(std::string const& key, NodeId host, std::uint64_t change)
{
    auto const row = world->store().rows().find(SessionRow::store_key(key));
    if (row == world->store().rows().end() || row->second.owner != host) {
        return;
    }
    History& history = histories_[key];
    history.is_lost = false;
    CopyLocation const location = CopyLocation::in(row->second);
    bool is_kept = location.primary == host;
    for (std::size_t const number : world->living()) {
        ClusterMember& member = world->member(number);
        NodeId const id = member.member_id(); // 0 while the node is joining, like a missing backup
        if (id != 0 && (id == location.primary || id == location.backup)) {
            SessionService* const service = member.sessions().service();
            SessionCopy const* const copy =
                service != nullptr ? service->copies().find(key, location.copy) : nullptr;
            is_kept = is_kept && copy != nullptr && history.includes(copy->bytes.view(), change);
        }
    }
    if (!is_kept) {
        verdict_.record_violation(history.grain +
                                  " released an effect before both copies had its session");
    }
}

void SessionCheck::loses(std::string const& key, NodeId primary, NodeId backup)
{
    if (!is_enabled()) {
        return;
    }
    History& history = histories_[key];
    history.is_lost = true;
    MembershipView const& membership = world->store().membership();
    if (membership.is_live(primary) || membership.is_live(backup)) {
        verdict_.record_violation(history.grain +
                                  " has lost its session, although a member should have a copy");
    }
}

// A node that erases the row of a lost session may end before it can call `loses`.
void SessionCheck::stored(StoreWrite const& write)
{
    if (!is_enabled() || write.key.type != session_row_type) {
        return;
    }
    History& history = histories_[write.key.key];
    if (write.erase) {
        MembershipView const& membership = world->store().membership();
        history.is_lost = history.is_lost || (!membership.is_live(history.primary) &&
                                              !membership.is_live(history.backup));
    } else if (Option<CopyLocation> const location =
                   decode_record<CopyLocation>(write.bytes.str())) {
        history.primary = location->primary;
        history.backup = location->backup;
    }
}

// -- Progress

namespace {

// A migration aborts after a second, and needs a dozen trips to nodes or the store, each of up to
// 200 ms.
constexpr std::int64_t max_pause = 4'000;
// The scan for reminders that no node has in memory runs every second, and finds those that are a
// second late.
constexpr std::int64_t max_reminder_delay = 4'000 + max_pause;
constexpr Duration check_period = seconds(1);

} // namespace

void ProgressCheck::wakes(GrainActivation const& grain)
{
    ends_wait_of_message(grain);
    reminders_.erase(row_of(grain));
}

void ProgressCheck::ends_wait_of_message(GrainActivation const& grain)
{
    if (!messages_.empty()) {
        messages_.erase(row_of(grain));
    }
}

void ProgressCheck::reminds(GrainActivation const& grain, std::int64_t due)
{
    reminders_.erase(row_of(grain));
    if (verdict_.clock.wall_nanoseconds() / 1'000'000 < due) {
        verdict_.record_violation(fmt::format("a reminder of {} has come early", grain.text()));
    }
}

// Only `Persist::turn` is checked. In other modes a row may show a reminder that has already fired
// or was cancelled.
ProgressCheck::Grains ProgressCheck::overdue(std::map<StoreKey, StoreRow> const& rows,
                                             MembershipView const& membership) const
{
    Grains found;
    std::int64_t const now = verdict_.clock.wall_nanoseconds() / 1'000'000;
    for (GrainType const* const type : program_grain_types()) {
        auto const can_host = [type](Member const& member) {
            return member.status == Member::active && member.revision_of(type->name) != 0;
        };
        if (type->persist != Persist::turn || !type->has_reminder_hook ||
            std::ranges::none_of(membership.members, can_host)) {
            continue;
        }
        for (auto row = rows.lower_bound({std::string(type->name), {}});
             row != rows.end() && row->first.type == type->name; ++row) {
            if (row->second.next_reminder.is_set() && row->second.next_reminder <= RowTime(now)) {
                found[row->first] =
                    std::string(shown_name(type->name)) + type->key_text(row->first.key);
            }
        }
    }
    return found;
}

void ProgressCheck::check_waits(Waits& waits, Grains const& waiting, std::set<StoreKey> const& busy,
                                std::int64_t limit, std::string const& problem)
{
    std::erase_if(waits, [&](auto const& one) {
        return !waiting.contains(one.first) || busy.contains(one.first);
    });
    for (auto const& [grain, text] : waiting) {
        std::int64_t const since = waits.try_emplace(grain, verdict_.now()).first->second;
        if (verdict_.calm_time(since, verdict_.now()) > limit) {
            verdict_.record_violation(text + problem);
        }
    }
}

void ProgressCheck::check(std::span<Runtime* const> nodes, std::map<StoreKey, StoreRow> const& rows,
                          MembershipView const& membership, ModelShards const& shards)
{
    Grains awaited;
    std::set<StoreKey> busy;
    std::set<StoreKey> backing_off;
    for (Runtime* const node : nodes) {
        node->for_each_cell([&](Cell& cell) {
            if (grain_of(&cell) == nullptr) {
                return;
            }
            GrainActivation const& grain = activation_of(cell);
            std::uintptr_t const inbox = cell.inbox.load(std::memory_order_relaxed);
            if (grain.may_stay_overdue()) {
                backing_off.insert(row_of(grain));
            }
            if (grain.is_active() && (inbox & receiving) == 0) {
                busy.insert(row_of(grain));
            } else if (cell.queue != nullptr || newest(inbox) != nullptr) {
                awaited[row_of(grain)] = grain.text();
            }
        });
    }
    Grains const due = overdue(rows, membership);
    for (Grains const* const waiting : {&std::as_const(awaited), &due}) {
        for (auto const& [key, text] : *waiting) {
            if (shards.healthy_time(shards.part_of(key)) < check_period) {
                busy.insert(key);
            }
        }
    }
    check_waits(messages_, awaited, busy, max_pause, " is free, but its messages wait too long");
    busy.merge(backing_off);
    check_waits(reminders_, due, busy, max_reminder_delay, " is not reminded");
}

} // namespace janus::detail
