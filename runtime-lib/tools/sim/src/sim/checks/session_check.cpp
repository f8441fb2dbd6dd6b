#include "sim/checks/session_check.hpp"

#include "message/after_commit.hpp"
#include "message/effect_buffer.hpp"
#include "roles/cluster_member.hpp"
#include "session/sessions.hpp"
#include "sim/world.hpp"
#include "store/runtime_rows.hpp"

namespace janus::detail {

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

} // namespace janus::detail
