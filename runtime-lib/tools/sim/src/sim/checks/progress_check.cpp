#include "sim/checks/progress_check.hpp"

#include <fmt/format.h>

#include "activation/grain_host.hpp"
#include "actor/cold_state.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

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

void ProgressCheck::follow(Waits& waits, Grains const& waiting, std::set<StoreKey> const& busy,
                           std::int64_t limit, std::string const& complaint)
{
    std::erase_if(waits, [&](auto const& one) {
        return !waiting.contains(one.first) || busy.contains(one.first);
    });
    for (auto const& [grain, text] : waiting) {
        std::int64_t const since = waits.try_emplace(grain, verdict_.now()).first->second;
        if (verdict_.calm_time(since, verdict_.now()) > limit) {
            verdict_.record_violation(text + complaint);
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
            if (cell.cold_state == nullptr || cell.cold_state->grain == nullptr) {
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
    follow(messages_, awaited, busy, max_pause, " is free, but its messages wait too long");
    busy.merge(backing_off);
    follow(reminders_, due, busy, max_reminder_delay, " is not reminded");
}

} // namespace janus::detail
