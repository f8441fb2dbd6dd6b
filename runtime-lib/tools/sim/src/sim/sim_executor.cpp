#include "sim/sim_executor.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/message/envelope.hpp>
#include <janus/values/panic.hpp>

#include "actor/turn_sampler.hpp"
#include "message/observation/observer.hpp"
#include "message/runtime.hpp"
#include "parts/purge/purge_scan.hpp"
#include "seams/thread_stack.hpp"
#include "seams/threshold.hpp"

namespace janus::detail {

// -- SimEvents
// The digest only has to tell two runs apart. It uses Fibonacci hashing for numbers, and FNV-1a for
// text.

void SimEvents::mix(std::uint64_t value) noexcept
{
    digest_ = (digest_ ^ value) * 0x9E3779B97F4A7C15U;
    digest_ ^= digest_ >> 29;
}

void SimEvents::mix(std::string_view text) noexcept
{
    mix(text.size());
    for (char const letter : text) {
        digest_ = (digest_ ^ static_cast<unsigned char>(letter)) * 0x100000001B3U;
    }
}

void SimEvents::turn(std::int64_t nanoseconds, std::size_t node, std::uint32_t actor,
                     std::string_view message_case) noexcept
{
    ++turns_;
    mix(static_cast<std::uint64_t>(nanoseconds));
    mix((std::uint64_t{node} << 32) + actor);
    mix(message_case);
}

// -- ReadyOrder

namespace {

constexpr std::uint64_t turns_per_round = 1'024;
constexpr std::uint64_t mean_change_distance = 64;

} // namespace

ReadyOrder::ReadyOrder(std::uint64_t seed)
    : seed_(mixed(seed + 1)), random_(seed_), in_order_(seed == 0), by_priority_(seed % 2 == 0)
{}

std::uint64_t ReadyOrder::identity_of(Entry const& entry) noexcept
{
    return (std::uint64_t{entry.node} << 32) + entry.cell->number.load(std::memory_order_relaxed);
}

std::uint64_t ReadyOrder::priority_of(Entry const& entry) const noexcept
{
    std::uint64_t const identity = identity_of(entry);
    return identity == lowered_ ? 0 : mixed(seed_ + identity * 0x9E3779B97F4A7C15U + round_);
}

void ReadyOrder::add(Cell& cell, std::size_t node)
{
    Entry& entry = ready_.emplace_back(Entry{0, &cell, node});
    if (by_priority_) {
        entry.priority = in_order_ ? ~added_++ : priority_of(entry);
        std::push_heap(ready_.begin(), ready_.end());
    }
}

std::vector<Cell*> ReadyOrder::remove(std::size_t node)
{
    std::vector<Cell*> removed;
    for (Entry const& entry : ready_) {
        if (entry.node == node) {
            removed.push_back(entry.cell);
        }
    }
    std::erase_if(ready_, [node](Entry const& entry) { return entry.node == node; });
    std::make_heap(ready_.begin(), ready_.end());
    return removed;
}

Cell& ReadyOrder::take()
{
    ++taken_;
    if (!by_priority_) {
        std::swap(ready_[random_.below(ready_.size())], ready_.back());
        Cell& cell = *ready_.back().cell;
        ready_.pop_back();
        return cell;
    }
    if (!in_order_ && taken_ % turns_per_round == 0) {
        ++round_;
        lowered_ = 0;
        for (Entry& entry : ready_) {
            entry.priority = priority_of(entry);
        }
        std::make_heap(ready_.begin(), ready_.end());
    }
    std::pop_heap(ready_.begin(), ready_.end());
    Entry const first = ready_.back();
    ready_.pop_back();
    if (taken_ >= next_change_) {
        next_change_ = taken_ + 1 + random_.below(2 * mean_change_distance);
        lowered_ = identity_of(first);
    }
    return *first.cell;
}

// -- LockstepThread

namespace {

// It is not a `std::exception`, so that the function does not take it for an error of its own.
struct LockstepThreadAbandoned {};

thread_local constinit LockstepThread* own_lockstep_thread = nullptr;

} // namespace

LockstepThread::LockstepThread(std::function<void()> function)
    : thread_(start_program_thread(
          [this, call = std::move(function), choice = ThresholdScope::current()] {
              ThresholdScope const thresholds(choice);
              run(call);
          }))
{}

LockstepThread::~LockstepThread()
{
    set_state(State::unwinding);
    ::pthread_join(thread_, nullptr);
}

bool LockstepThread::try_finish()
{
    if (state_ == State::waiting && is_ready_()) {
        set_state(State::running);
        block_while(State::running);
    }
    if (failure_) {
        std::rethrow_exception(std::exchange(failure_, nullptr));
    }
    return state_ == State::ended;
}

LockstepThread* LockstepThread::of_this_thread() noexcept
{
    return own_lockstep_thread;
}

void LockstepThread::wait_until(std::function<bool()> is_ready)
{
    if (state_ == State::running && !is_ready()) {
        is_ready_ = std::move(is_ready);
        set_state(State::waiting);
        await_resumption();
    }
}

void LockstepThread::run(std::function<void()> const& function)
{
    own_lockstep_thread = this;
    try {
        await_resumption();
        function();
    } catch (LockstepThreadAbandoned const&) {
        return;
    } catch (...) {
        failure_ = std::current_exception();
    }
    set_state(State::ended);
}

void LockstepThread::set_state(State state)
{
    state_ = state;
    changes_.wake_all();
}

void LockstepThread::block_while(State state)
{
    for (std::uint32_t seen = changes_.epoch(); state_ == state; seen = changes_.epoch()) {
        changes_.sleep(seen);
    }
}

void LockstepThread::await_resumption()
{
    block_while(State::waiting);
    if (state_ == State::unwinding) {
        throw LockstepThreadAbandoned{};
    }
}

// -- SimExecutor

namespace {

// Returns the message that the actor receives next. Reading the queues is safe, because no other
// thread sends.
Envelope const* next_message(Cell const& cell)
{
    if (cell.waiter == nullptr || !cell.waiter->receives) {
        return nullptr;
    }
    if (cell.queue != nullptr) {
        return cell.queue;
    }
    auto const* envelope = reinterpret_cast<Envelope const*>(
        cell.inbox.load(std::memory_order_relaxed) & ~std::uintptr_t{inbox_tags});
    while (envelope != nullptr && envelope->next != nullptr) {
        envelope = envelope->next;
    }
    return envelope;
}

// The purge runs no code of the program, so its timer cannot end a deadlock.
bool has_only_purge_timers(Runtime& node)
{
    bool has_others = false;
    node.for_each_timer([&](WheelEntry const& entry) {
        Cell const* const cell =
            entry.action == Timer().action ? static_cast<Timer const&>(entry).cell : nullptr;
        has_others = has_others || cell == nullptr || !is_housekeeping(*cell) ||
                     cell->body == nullptr || cell->body->name() != purge_scan_name;
    });
    return !has_others;
}

} // namespace

bool is_housekeeping(Cell const& cell) noexcept
{
    return cell.owner.load(std::memory_order_relaxed) == Owner::peer ||
           cell.number.load(std::memory_order_relaxed) == 0;
}

SimExecutor::SimExecutor(ManualClock& clock, std::uint64_t seed, FaultKinds const& faults,
                         SimLimits limits, SimEvents* events)
    : clock_(clock), timeline_(clock), events_(events), has_whole_turns_(seed == 0),
      random_(seed + 0x5EED), order_(seed), faults_(faults.chosen_by(seed)), limits_(limits)
{}

std::size_t SimExecutor::node_of(Runtime const* runtime)
{
    auto const known = std::ranges::find(nodes_, runtime);
    if (known == nodes_.end()) {
        nodes_.push_back(const_cast<Runtime*>(runtime));
        return nodes_.size() - 1;
    }
    return static_cast<std::size_t>(known - nodes_.begin());
}

void SimExecutor::ready(Runnable& runnable) noexcept
{
    Cell& cell = static_cast<Cell&>(runnable);
    std::size_t const node = node_of(cell.runtime);
    if (auto const frozen = frozen_.find(node); frozen != frozen_.end()) {
        frozen->second.push_back(&cell);
    } else {
        order_.add(cell, node);
    }
}

void SimExecutor::freeze(std::size_t node)
{
    timeline_.freeze(node);
    frozen_.try_emplace(node, order_.remove(node));
}

void SimExecutor::thaw(std::size_t node)
{
    timeline_.thaw(node);
    if (auto const frozen = frozen_.extract(node)) {
        for (Cell* const cell : frozen.mapped()) {
            order_.add(*cell, node);
        }
    }
}

bool SimExecutor::is_quiet() const noexcept
{
    return order_.is_empty() &&
           std::ranges::all_of(frozen_, [](auto const& node) { return node.second.empty(); });
}

void SimExecutor::forget(Runtime const* runtime)
{
    std::size_t const node = node_of(runtime);
    order_.remove(node);
    frozen_.erase(node);
    nodes_[node] = nullptr;
    if (last_.cell != nullptr && last_.cell->runtime == runtime) {
        last_ = Address{};
    }
}

void SimExecutor::record(Cell const& cell, std::size_t node)
{
    std::string_view message_case;
    if (Envelope const* const envelope = next_message(cell)) {
        message_case = envelope->operations->case_name(const_cast<Envelope*>(envelope)->payload());
    }
    events_->turn(clock_.boot_nanoseconds(), node, cell.number.load(std::memory_order_relaxed),
                  message_case);
}

// Most turns handle a single message, so that the messages of different actors interleave.
TurnLimits SimExecutor::next_limits()
{
    TurnLimits limits;
    limits.messages = !faults_.has("yield") && random_.one_in(8) ? 16 : 1;
    if (faults_.has("yield") && random_.one_in(2)) {
        limits.iterations = static_cast<std::uint16_t>(1 + random_.below(64));
    }
    return limits;
}

// Turns take no virtual time, so rebalancing sees a fixed cost for each turn, or for each message
// of a grain. Remote messages have only the cost that the policy assumes.
void SimExecutor::run_and_sample(Cell& cell, TurnLimits limits)
{
    constexpr Duration turn_cost = microseconds(10);
    TurnSamples* const samples = cell.runtime->turn_samples.load();
    if (samples == nullptr) {
        return run_turn(cell, limits);
    }
    bool const is_program_turn = !is_housekeeping(cell);
    TurnSample sample = run_sampled_turn(cell, limits);
    sample.load_factor = load_factor;
    if (is_program_turn && sample.other_node == 0) {
        sample.cpu_time = turn_cost * std::max(sample.messages_taken, 1U);
    }
    samples->add(std::move(sample));
}

bool SimExecutor::run_one()
{
    if (order_.is_empty()) {
        return false;
    }
    if (turns_++ >= limits_.turns) {
        panic("", fmt::format("the run had not ended after {} turns; a higher --time raises this "
                              "limit too",
                              limits_.turns));
    }
    Cell& cell = order_.take();
    if (is_halted_ && is_halted_(cell)) {
        return true;
    }
    if (events_ != nullptr) {
        record(cell, node_of(cell.runtime));
    }
    if (!is_housekeeping(cell)) {
        last_program_turn_ = nanoseconds(clock_.boot_nanoseconds());
    }
    if (before_turn_) {
        before_turn_(cell);
    }
    Address const running = address_of(cell);
    Observer* const own = cell.runtime->observer();
    Observing const observing(own != nullptr ? own : observer_);
    current().spans = cell.runtime->spans.get();
    run_and_sample(cell, has_whole_turns_ ? TurnLimits() : next_limits());
    current().spans = nullptr;
    if (after_turn_) {
        after_turn_();
    }
    if (faults_.has("wake") && last_.cell != nullptr && random_.one_in(4) && is_alive(last_)) {
        wake(*last_.cell);
    }
    last_ = running;
    return true;
}

// Returns the time of the next timer or scheduled call, rounded up to whole milliseconds.
std::int64_t SimExecutor::next_event() const noexcept
{
    std::int64_t const call = timeline_.next();
    std::int64_t next = call == INT64_MAX ? call : (call / 1'000'000 + 1) * 1'000'000;
    for (Runtime* const node : nodes_) {
        std::int64_t const due = node == nullptr ? TimerWheel::never : node->next_timer();
        if (due != TimerWheel::never) {
            next = std::min(next, node->start_nanoseconds() + due * 1'000'000);
        }
    }
    return next;
}

// Advances to the next event, or to `limit` if that is earlier. Returns false if there is neither.
bool SimExecutor::let_time_pass(std::int64_t limit)
{
    std::int64_t until = std::min(next_event(), limit);
    if (until == INT64_MAX) {
        return false;
    }
    if (!has_requested_end_) {
        until = std::min(until, limits_.milliseconds * 1'000'000);
    }
    if (faults_.has("late") && random_.one_in(4)) {
        auto const late = static_cast<std::int64_t>(random_.below(10));
        until = std::min(until + late * 1'000'000, limit);
    }
    advance_to(until);
    return true;
}

void SimExecutor::advance_to(std::int64_t nanoseconds)
{
    clock_.advance_to(nanoseconds);
    for (Runtime* const node : nodes_) {
        if (node != nullptr) {
            node->fire_timers();
        }
    }
    timeline_.make_due_calls();
}

// Sometimes lets time pass although actors are ready, because real turns take time and bytes from
// other nodes arrive during them.
void SimExecutor::let_bytes_arrive()
{
    constexpr std::int64_t max_turn_duration = 2'000'000; // nanoseconds
    if (nodes_.size() > 1 && !order_.is_empty() && random_.one_in(16) &&
        timeline_.next() <= clock_.boot_nanoseconds() + max_turn_duration) {
        advance_to((timeline_.next() / 1'000'000 + 1) * 1'000'000);
    }
}

bool SimExecutor::others_are_idle(Scheduler const& asking) noexcept
{
    if (nodes_.size() < 2) {
        return true;
    }
    return is_quiet() && std::ranges::all_of(nodes_, [&](Runtime* node) {
               return node == nullptr || node == &asking || node->is_idle();
           });
}

bool SimExecutor::check_idle() noexcept
{
    bool woke = false;
    for (Runtime* const node : nodes_) {
        woke = (node != nullptr && node->is_idle_wanted() && node->check_idle()) || woke;
    }
    return woke;
}

bool SimExecutor::has_end_waiter() noexcept
{
    return std::ranges::any_of(
        nodes_, [](Runtime* node) { return node != nullptr && node->has_end_waiter(); });
}

// Asks all nodes to end, as a signal would. Returns false if they have already been asked.
bool SimExecutor::end_program() noexcept
{
    if (has_requested_end_) {
        return false;
    }
    has_requested_end_ = true;
    for (Runtime* const node : nodes_) {
        if (node != nullptr) {
            node->request_end();
        }
    }
    return true;
}

bool SimExecutor::run_until(bool (*done)(void*), void* context, std::int64_t due_nanoseconds)
{
    if (LockstepThread* const call = LockstepThread::of_this_thread()) {
        call->wait_until([&] { return done(context) || timeline_.now() >= due_nanoseconds; });
        return done(context);
    }
    for (;;) {
        if (done(context)) {
            return true;
        }
        let_bytes_arrive();
        if (run_one()) {
            continue;
        }
        if (when_quiet_ && is_quiet()) {
            std::exchange(when_quiet_, nullptr)();
        }
        if (nodes_.empty()) {
            return false;
        }
        if (check_idle()) {
            continue;
        }
        std::int64_t const now = clock_.boot_nanoseconds();
        if (now >= due_nanoseconds) {
            return false;
        }
        if (now >= limits_.milliseconds * 1'000'000 && !has_requested_end_) {
            cut_off_ = !has_end_waiter();
            end_program();
            continue;
        }
        // Nodes probe each other forever, so a cluster never runs out of events. Stop waiting after
        // three times the time limit.
        bool const gives_up = nodes_.size() > 1 && now / 3'000'000 > limits_.milliseconds &&
                              due_nanoseconds - now > limits_.milliseconds * 1'000'000;
        bool const is_at_rest = nodes_.size() == 1 && nodes_[0] != nullptr &&
                                due_nanoseconds == INT64_MAX &&
                                next_event() / 1'000'000 >= limits_.milliseconds &&
                                timeline_.next() == INT64_MAX && has_only_purge_timers(*nodes_[0]);
        if (!gives_up && !is_at_rest && let_time_pass(due_nanoseconds)) {
            continue;
        }
        // Nothing else will ever happen, so end the program if it is waiting in `cluster::run()`.
        if (!has_end_waiter() || !end_program()) {
            return false;
        }
    }
}

} // namespace janus::detail
