#include "sim/checks/monitor_check.hpp"

#include <fmt/format.h>

#include "actor/cold_state.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/receiving.hpp"

namespace janus::detail {

void MonitorCheck::before_turn(Cell& cell)
{
    // A blocked grain leaves its inbox alone, which must not be walked again in each turn.
    constexpr int max_new_sends = 64;
    Address const grain = address_of(cell);
    if (!grain.is_grain() || cell.cold_state == nullptr || cell.runtime->nodes == nullptr) {
        return;
    }
    auto const& monitors = cell.cold_state->monitors;
    std::uint64_t last_monitor = monitors.empty() ? 0 : monitors.rbegin()->first;
    for (Signal const* one = cell.signal_list; one != nullptr && one != no_signals;
         one = one->next) {
        last_monitor =
            std::max(last_monitor, one->kind == Signal::Kind::monitor ? one->monitor : 0);
    }
    Envelope const* message = last_monitor != 0 ? newest(cell.inbox) : nullptr;
    for (int left = max_new_sends; left > 0 && message != nullptr && message != cell.in_place;
         --left, message = message->next) {
        if (message->slot == 0 && message->generation == grain.generation &&
            message->operations != &stop_marker) {
            held_.try_emplace(message, Send{grain, last_monitor});
        }
    }
}

void MonitorCheck::departs(Envelope const& envelope, std::uint64_t serial)
{
    if (auto const send = held_.extract(&envelope)) {
        missing_.emplace(serial, send.mapped())->second.missing_since = verdict_.now();
    }
}

void MonitorCheck::arrives(Envelope const& envelope, std::uint64_t serial)
{
    if (auto const send =
            serial != 0 ? missing_.extract(serial) : decltype(missing_)::node_type()) {
        held_.insert_or_assign(&envelope, send.mapped());
    }
}

// A route that still looks for the host learns of a loss only from that host.
void MonitorCheck::check()
{
    std::erase_if(missing_, [this](auto const& entry) {
        Send const& send = entry.second;
        Cell& cell = *send.grain.cell;
        if (address_of(cell) != send.grain || cell.cold_state == nullptr) {
            return true;
        }
        bool const is_watched = std::ranges::any_of(cell.cold_state->monitors, [&](auto monitor) {
            ColdState const* const watcher = monitor.second.cell->cold_state;
            return monitor.first <= send.last_monitor && watcher != nullptr &&
                   watcher->watching.contains(monitor.first);
        });
        if (is_watched && cell.signal_list == nullptr &&
            activation_of(cell).route()->is_settled() &&
            verdict_.calm_time(send.missing_since, verdict_.now()) > time_limit.millis()) {
            verdict_.record_violation(
                fmt::format("a message to {} is lost, but a monitor has not fired",
                            activation_of(cell).text()));
        }
        return !is_watched;
    });
}

void MonitorCheck::forget(Runtime const& node)
{
    auto const is_of_node = [&](auto const& one) {
        return one.second.grain.cell->runtime == &node;
    };
    std::erase_if(held_, is_of_node);
    std::erase_if(missing_, is_of_node);
}

} // namespace janus::detail
