#include "sim/faults/handler_crashes.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <janus/detail/actor/actor_body.hpp>

#include "activation/grain_host.hpp"
#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "message/dead_letter.hpp"
#include "message/mailbox/admission.hpp"
#include "message/node_directory.hpp"
#include "sim/sim_history.hpp"

namespace janus::detail {

namespace {

// The later effects of a request share their sites, so that a long loop does not attract all
// crashes.
constexpr std::uint64_t max_numbered_effects = 8;
// The number of a site is small, so that the command that reproduces a failure is short.
constexpr std::uint64_t handler_site_numbers = 100'000;
// A doomed cell might otherwise poll an actor of the test forever. Few handlers hold more locks.
constexpr std::uint64_t max_doomed_asks = 8;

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

HandlerCrashes::Victim* HandlerCrashes::find_victim(Address address)
{
    auto const found = victims_.find(address.number);
    return found != victims_.end() && found->second.address == address ? &found->second : nullptr;
}

// A spawner on a strand may put the new actor into a variable that outlasts the crash.
void HandlerCrashes::spawns(Cell const& parent, Cell const& child, bool is_actor)
{
    Victim const* const spawner = find_victim(parent);
    if (spawner == nullptr || (spawner->is_kept && (is_actor || !spawner->is_busy))) {
        return;
    }
    Address const address = address_of(child);
    victims_[address.number] = {.address = address,
                                .parent = is_actor ? Address() : spawner->address,
                                .connection = spawner->connection,
                                .request = spawner->request,
                                .is_spawned_actor = is_actor || spawner->is_spawned_actor,
                                .is_kept =
                                    spawner->is_kept || (is_actor && current().strand != nullptr),
                                .fate = spawner->fate == Fate::alive ? Fate::alive : Fate::doomed};
}

// The handlers of the other nodes end when those nodes crash.
void HandlerCrashes::serves(Cell const& task, ServedRequest const& request)
{
    Victim const* const known = find_victim(task);
    if (task.runtime != &node_ || (known != nullptr && known->fate != Fate::alive)) {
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
    if (delegated && delegated.mapped().receiver != address_of(cell)) {
        delegated = {}; // the envelope has been forwarded, or its memory has been reused
    }
    if (delegated && find_victim(cell) == nullptr && cell.owner != Owner::function) {
        running_ = address_of(cell);
        victims_[running_.number] = {.address = running_, .is_kept = true};
    }
    if (Victim* const victim = find_victim(cell); victim != nullptr && victim->is_kept) {
        victim->is_busy = delegated || victim->is_spawned_actor;
        victim->fate = delegated ? delegated.mapped().fate : Fate::alive;
        victim->effect_count = effects_before_turn_ = victim->doomed_ask_count = 0;
        victim->last_effect.clear();
        if (delegated) {
            victim->request = std::move(delegated.mapped().request);
        }
    }
}

void HandlerCrashes::before_turn(Cell const& cell)
{
    if (Victim const* const victim = find_victim(cell)) {
        running_ = victim->address;
        effects_before_turn_ = victim->effect_count;
        pass(*victim, Moment::resumes);
        kill_doomed_cells();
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
    } else if (Victim* const victim = find_victim(ran)) {
        if (victim->is_kept && ran.cell->waiter != nullptr && ran.cell->waiter->receives) {
            victim->is_busy = false;
            victim->fate = Fate::alive;
        } else if (victim->effect_count != effects_before_turn_) {
            pass(*victim, Moment::waits);
        }
    }
    kill_doomed_cells();
    for (LostMessage const& lost : std::exchange(lost_messages_, {})) {
        Victim const* const sender = find_victim(lost.sender);
        if (sender != nullptr && sender->fate != Fate::alive) {
            lost_messages_.push_back(lost);
        } else {
            drop_silently(lost.envelope, AskError{AskError::Cancelled{}});
        }
    }
}

// A doomed cell runs at least until its next wait, and then runs its `defer`s that do not wait. It
// may still tidy up in the actors of the test, because those would have ended in a real crash.
bool HandlerCrashes::try_intercept(Cell& sender, Address to, Envelope& message) noexcept
{
    delegated_.erase(&message);
    Victim* const victim = find_victim(sender);
    if (victim == nullptr || to.cell == nullptr) {
        return false;
    }
    if (is_ask(message)) {
        victim->asked_actor = {};
    }
    if (!to.is_grain() && !is_elsewhere(to)) {
        Victim const* const receiver = find_victim(to);
        if (victim->is_busy && is_alive(to) && (receiver == nullptr || receiver->is_kept)) {
            delegate(*victim, to, message);
        }
        return false;
    }
    pass(*victim, Moment::sends);
    ++victim->effect_count;
    if (victim->fate != Fate::alive) {
        lost_messages_.push_back({victim->address, &message});
        return true;
    }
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

void HandlerCrashes::delegate(Victim& sender, Address to, Envelope const& message)
{
    bool const is_doomed = sender.fate != Fate::alive;
    delegated_[&message] = {to, sender.request, is_doomed ? Fate::doomed : Fate::alive};
    if (is_ask(message) && (!is_doomed || ++sender.doomed_ask_count <= max_doomed_asks)) {
        sender.asked_actor = to;
    }
    keep_actors_of(sender.connection);
}

// An actor that outlasts the crash may now know these actors, and need not expect them to vanish.
void HandlerCrashes::keep_actors_of(std::uint32_t connection)
{
    for (auto& [number, victim] : victims_) {
        if (victim.connection == connection && victim.is_spawned_actor &&
            victim.fate == Fate::alive) {
            victim.is_kept = true;
        }
    }
}

// The path is not part of a site, because it usually contains ids.
void HandlerCrashes::pass(Victim const& victim, Moment moment)
{
    if (victim.fate != Fate::alive || !victim.is_busy) {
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
        if (victim.fate == Fate::alive && (victim.is_busy || !victim.is_kept)) {
            victim.fate = Fate::doomed;
        }
    }
    for (auto& [message, delegation] : delegated_) {
        delegation.fate = Fate::doomed;
    }
}

// The reply may lend the cell something, such as a lock. Only after the reply can the cell reach
// the `defer` that returns it.
bool HandlerCrashes::awaits_kept_actor(Victim const& victim)
{
    if (victim.fate != Fate::doomed || !is_alive(victim.address) ||
        victim.asked_actor.cell == nullptr) {
        return false;
    }
    Waiter const* const waiter = victim.address.cell->waiter;
    return waiter != nullptr && waiter->asks;
}

// A cell must not see that another cell has been killed, so it dies together with the actor that it
// asks, and together with its tasks.
bool HandlerCrashes::must_die(Victim const& victim)
{
    if (victim.fate != Fate::doomed) {
        return false;
    }
    if (awaits_kept_actor(victim)) {
        Victim const* const asked = find_victim(victim.asked_actor);
        return asked != nullptr && asked->fate == Fate::killed;
    }
    if (victim.is_kept) {
        return victim.effect_count != 0;
    }
    return std::ranges::none_of(victims_, [&](auto const& entry) {
        Victim const& other = entry.second;
        return other.connection == victim.connection && !other.is_kept && awaits_kept_actor(other);
    });
}

void HandlerCrashes::kill_doomed_cells()
{
    for (bool has_killed = true; std::exchange(has_killed, false);) {
        for (auto& [number, victim] : victims_) {
            if (must_die(victim)) {
                kill(victim);
                has_killed = true;
            }
        }
    }
}

void HandlerCrashes::kill(Victim& victim)
{
    victim.fate = Fate::killed;
    if (victim.is_kept && victim.parent.cell == nullptr) {
        post_call(victim.address, make_call([this](Cell& actor) { end_message(actor); }));
        return;
    }
    request_kill(victim.address);
    if (Victim* const parent = find_victim(victim.parent);
        parent != nullptr && parent->fate == Fate::doomed) {
        kill(*parent);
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
        victim->fate = Fate::alive;
        victim->is_busy = false;
    }
}

} // namespace janus::detail
