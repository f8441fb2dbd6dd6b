#include "sim/faults/handler_crashes.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <janus/detail/actor/actor_body.hpp>

#include "activation/grain_host.hpp"
#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "message/dead_letter.hpp"
#include "message/node_directory.hpp"
#include "sim/observe_sends.hpp"

namespace janus::detail {

namespace {

// The later effects of a request share their sites, so that a long loop does not attract all
// crashes.
constexpr std::uint64_t max_numbered_effects = 8;
// The number of a site is small, so that the command that reproduces a failure is short.
constexpr std::uint64_t handler_site_numbers = 100'000;

std::uint64_t number_of_site(std::string_view text)
{
    std::uint64_t hash = 0;
    for (char const c : text) {
        hash = mixed(hash + static_cast<unsigned char>(c));
    }
    return hash % handler_site_numbers;
}

// Unlike `is_alive`, this is true while the cell's frames are destroyed, which runs `defer`s.
bool still_occupies_cell(Address address)
{
    return address_of(*address.cell) == address;
}

} // namespace

HandlerCrashes::HandlerCrashes(Runtime& node, FaultSchedule const& schedule, Report report)
    : node_(node), report_(std::move(report))
{
    for (ScheduledFault const& fault : schedule) {
        if (fault.step) {
            fatal_steps_.push_back(*fault.step);
        }
    }
}

HandlerCrashes::Victim* HandlerCrashes::find_victim(Cell const& cell)
{
    Address const address = address_of(cell);
    auto const found = victims_.find(address.number);
    return found != victims_.end() && found->second.address == address ? &found->second : nullptr;
}

// A spawner on a strand may put the new actor into a variable that outlasts the crash.
void HandlerCrashes::spawns(Cell const& parent, Cell const& child, bool is_actor)
{
    Victim const* const spawner = find_victim(parent);
    if (spawner == nullptr || spawner->is_kept) {
        return;
    }
    bool const is_kept = is_actor && current().strand != nullptr && !spawner->is_killed;
    Address const address = address_of(child);
    victims_[address.number] = {.address = address,
                                .connection = spawner->connection,
                                .request = spawner->request,
                                .is_spawned_actor = is_actor || spawner->is_spawned_actor,
                                .is_kept = is_kept,
                                .is_killed = spawner->is_killed};
    if (spawner->is_killed) {
        request_kill(address);
    }
}

// The handlers of the other nodes end when those nodes crash.
void HandlerCrashes::serves(Cell const& task, ServedRequest const& request)
{
    Victim const* const known = find_victim(task);
    if (task.runtime != &node_ || (known != nullptr && known->is_killed)) {
        return;
    }
    observe_sends(node_, *this);
    current().spans = node_.spans.get();
    std::erase_if(connections_, [&](std::weak_ptr<Stream> const& one) {
        return one.expired() || one.lock() == request.connection;
    });
    connections_.push_back(request.connection);
    running_ = address_of(task);
    effects_before_turn_ = 0;
    victims_[running_.number] = {.address = running_,
                                 .connection = running_.number,
                                 .request = fmt::format("{} {}", request.method, request.path)};
}

// The response is still in transit, so a crash loses it.
void HandlerCrashes::responds(Cell const& task)
{
    if (Victim* const victim = find_victim(task)) {
        pass(*victim, Moment::responds);
        victim->is_busy = false;
    }
}

void HandlerCrashes::takes(Cell const& cell, Envelope const& message)
{
    auto delegated = delegated_.extract(&message);
    if (delegated && find_victim(cell) == nullptr && cell.owner != Owner::function) {
        running_ = address_of(cell);
        victims_[running_.number] = {.address = running_, .is_kept = true};
    }
    if (Victim* const victim = find_victim(cell); victim != nullptr && victim->is_kept) {
        victim->is_busy = delegated || victim->is_spawned_actor;
        victim->effect_count = effects_before_turn_ = 0;
        victim->last_effect.clear();
        if (delegated) {
            victim->request = std::move(delegated.mapped());
        }
    }
}

void HandlerCrashes::before_turn(Cell const& cell)
{
    if (Victim const* const victim = find_victim(cell)) {
        running_ = victim->address;
        effects_before_turn_ = victim->effect_count;
        pass(*victim, Moment::resumes);
    }
}

void HandlerCrashes::after_turn()
{
    Address const ran = std::exchange(running_, {});
    if (ran.cell == nullptr) {
        return;
    }
    if (!still_occupies_cell(ran)) {
        victims_.erase(ran.number);
    } else if (Victim const* const victim = find_victim(*ran.cell);
               victim != nullptr && victim->effect_count != effects_before_turn_) {
        pass(*victim, Moment::waits);
    }
    for (LostMessage const& lost : std::exchange(lost_messages_, {})) {
        Victim const* const sender = find_victim(*lost.sender.cell);
        if (sender != nullptr && sender->address == lost.sender && sender->is_killed) {
            lost_messages_.push_back(lost);
        } else {
            drop_silently(lost.envelope, AskError{AskError::Cancelled{}});
        }
    }
}

// A killed cell runs until its next wait, and then runs its `defer`s that do not wait. It may still
// tidy up in the actors of the test, because those would have ended in a real crash.
bool HandlerCrashes::try_intercept(Cell& sender, Address to, Envelope& message) noexcept
{
    Victim* const victim = find_victim(sender);
    if (victim == nullptr || to.cell == nullptr) {
        return false;
    }
    if (!to.is_grain() && !is_elsewhere(to)) {
        Victim const* const receiver = find_victim(*to.cell);
        if (victim->is_busy && !victim->is_killed && is_alive(to) &&
            (receiver == nullptr || receiver->is_kept)) {
            delegated_[&message] = victim->request;
            keep_actors_of(victim->connection);
        }
        return false;
    }
    pass(*victim, Moment::sends);
    if (victim->is_killed) {
        lost_messages_.push_back({victim->address, &message});
        return true;
    }
    ++victim->effect_count;
    victim->last_effect = message.operations->case_name(message.payload());
    if (to.is_grain()) {
        victim->last_effect += host_of(node_).name_of(to.generation).type;
    }
    return false;
}

void HandlerCrashes::on_request(Cell& sender, std::string const& title, std::string_view)
{
    if (Victim* const victim = find_victim(sender)) {
        ++victim->effect_count;
        victim->last_effect = title;
    }
}

// An actor that outlasts the crash may now know these actors, and need not expect them to vanish.
void HandlerCrashes::keep_actors_of(std::uint32_t connection)
{
    for (auto& [number, victim] : victims_) {
        if (victim.connection == connection && victim.is_spawned_actor && !victim.is_killed) {
            victim.is_kept = true;
            victim.is_busy = victim.address.cell->owner != Owner::function;
        }
    }
}

// The actor keeps its variables and its loose tasks, and continues with its next message.
void HandlerCrashes::end_message(Cell& actor)
{
    ColdState& cold_state = cold_state_of(actor);
    if (actor.phase == Phase::running && cold_state.interrupted.empty() &&
        (actor.waiter == nullptr || !actor.waiter->receives)) {
        std::shared_ptr<Scope> loose_tasks = std::exchange(cold_state.loose_tasks, nullptr);
        destroy_frames(actor);
        cold_state.loose_tasks = std::move(loose_tasks);
        actor.next = actor.root = actor.body->run().release();
    }
    if (Victim* const victim = find_victim(actor)) {
        victim->is_killed = victim->is_busy = false;
    }
}

// The path is not part of a site, because it usually contains ids.
void HandlerCrashes::pass(Victim const& victim, Moment moment)
{
    if (victim.is_killed || !victim.is_busy) {
        return;
    }
    std::uint64_t const site = number_of_site(
        fmt::format("{} {} {} {}", victim.request.substr(0, victim.request.find(' ')),
                    std::min(victim.effect_count, max_numbered_effects), victim.last_effect,
                    static_cast<int>(moment)));
    if (std::ranges::count(fatal_steps_, HandlerStep{site, ++counts_[site]}) != 0) {
        crash(victim.request);
    }
}

void HandlerCrashes::crash(std::string const& request)
{
    report_("the node of the HTTP handlers dies during " + request);
    for (std::weak_ptr<Stream> const& connection : std::exchange(connections_, {})) {
        if (std::shared_ptr<Stream> const open = connection.lock()) {
            open->abort();
        }
    }
    for (auto& [number, victim] : victims_) {
        // A message that has had no effect yet might as well have arrived after the crash.
        bool const is_spared = victim.is_kept && (!victim.is_busy || victim.effect_count == 0);
        if (is_spared || std::exchange(victim.is_killed, true)) {
            continue;
        }
        if (victim.is_kept) {
            post_call(victim.address, make_call([this](Cell& actor) { end_message(actor); }));
        } else {
            request_kill(victim.address);
        }
    }
}

} // namespace janus::detail
