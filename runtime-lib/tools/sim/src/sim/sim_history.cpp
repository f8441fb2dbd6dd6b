#include "sim/sim_history.hpp"

#include <fmt/format.h>
#include <janus/cluster.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "activation/grain_route.hpp"
#include "actor/cold_state.hpp"
#include "message/runtime.hpp"
#include "sim/message_text.hpp"

namespace janus::detail {

namespace {

// About one screen of a terminal.
constexpr std::size_t max_history_lines = 40;

std::string node_prefix(Cell const& cell)
{
    return cell.runtime->nodes == nullptr ? "" : fmt::format("{}: ", cluster::here().view());
}

std::string actor_title(Cell& cell)
{
    if (cell.cold_state != nullptr && cell.cold_state->grain != nullptr) {
        return activation_of(cell).text();
    }
    return fmt::format("{} <{}>", shown_name(cell.kind.load(std::memory_order_relaxed)->name),
                       cell.number.load(std::memory_order_relaxed));
}

} // namespace

void SimHistory::start()
{
    start_ = nanoseconds(clock_.boot_nanoseconds());
    is_recording_ = true;
}

std::string SimHistory::line_at(Duration time, std::string_view text) const
{
    return fmt::format("{:9.3f} s  {}", static_cast<double>((time - start_).millis()) / 1e3, text);
}

void SimHistory::add(std::string_view text)
{
    if (!is_recording_) {
        return;
    }
    if (lines_.size() == max_history_lines) {
        lines_.pop_front();
    }
    lines_.push_back(
        line_at(nanoseconds(clock_.boot_nanoseconds()), text.substr(0, text.find('\n'))));
}

void SimHistory::add_log_line(std::string_view line)
{
    line = line.substr(0, line.find('\n'));
    if (lines_.empty() || !line.starts_with("cluster: ") || !lines_.back().ends_with(line)) {
        add(line);
    }
}

void SimHistory::on_message(Cell& receiver, Envelope const& envelope)
{
    ReplySlot const* const slot = request_slot(envelope.slot);
    add(fmt::format("{}{} takes {}{}", node_prefix(receiver), actor_title(receiver),
                    describe_message(envelope),
                    slot != nullptr && slot->is_post ? " as a post" : ""));
}

void SimHistory::on_event(Cell& actor, std::string_view event, Envelope const* message)
{
    add(fmt::format("{}{} {}{}", node_prefix(actor), actor_title(actor), event,
                    message != nullptr ? ": " + describe_message(*message) : ""));
}

void SimHistory::on_activation(GrainActivation& grain)
{
    add(fmt::format("{}{} is activated", node_prefix(grain.cell()), grain.text()));
}

} // namespace janus::detail
