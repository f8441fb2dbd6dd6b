#include "message/runtime.hpp"

#include <algorithm>
#include <new>
#include <span>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/module_variables.hpp>
#include <janus/detail/seams/file_system.hpp>

#include "memory/pages.hpp"
#include "message/external_requests.hpp"
#include "message/observation/observer.hpp"
#include "observe/output.hpp"
#include "scheduler/this_thread.hpp"
#include "seams/lock.hpp"
#include "spans/span.hpp"
#include "values/never_destroyed.hpp"

namespace janus::detail {

namespace {

constexpr std::uint32_t kept_cells = 256; // the maximum number of free cells per worker
constexpr std::size_t slab_length = 32;   // the number of cells that are allocated at once

// The process-wide pool of cells. Cells are never returned to the system, so a reference is safe to
// follow even after its actor system has ended.
struct FreeCells {
    Lock lock;
    MemoryRegion memory;
    Runnable* free = nullptr;
};

Cell& take_cell()
{
    FreeCells& supply = never_destroyed<FreeCells>();
    LockGuard guard(supply.lock);
    if (supply.free == nullptr) {
        auto* const slab = static_cast<Cell*>(supply.memory.cut(slab_length * sizeof(Cell)));
        for (std::size_t i = slab_length; i-- > 0;) {
            Cell* const cell = ::new (slab + i) Cell;
            cell->link = supply.free;
            supply.free = cell;
        }
    }
    auto* const cell = static_cast<Cell*>(supply.free);
    supply.free = cell->link;
    return *cell;
}

void return_cell(Cell& cell) noexcept
{
    FreeCells& supply = never_destroyed<FreeCells>();
    LockGuard guard(supply.lock);
    cell.link = supply.free;
    supply.free = &cell;
}

void wake_cells(std::vector<Cell*> const& cells) noexcept
{
    for (Cell* const cell : cells) {
        wake(*cell);
    }
}

} // namespace

Runtime::Runtime(Settings const& initial, ActorLife& life)
    : Scheduler(initial), memory_limit_bytes(initial.memory_limit_bytes),
      sockets(initial.seams.sockets), life_(life),
      random_(initial.seams.random != nullptr ? initial.seams.random : &real_random_),
      tracer_(initial.seams.tracer), faults_(initial.seams.faults),
      sim_observer_(initial.seams.sim_observer),
      output_(initial.seams.output != nullptr ? *initial.seams.output : process_output()),
      files_(initial.seams.files != nullptr ? *initial.seams.files : machine_files()),
      observer_(initial.observe || tracer_ != nullptr ? std::make_unique<Observer>(sim_observer_)
                                                      : nullptr)
{
    if (initial.spans != nullptr) {
        spans = std::make_shared<SpanRecorder>(*initial.spans, clock(), random(), metrics);
        record_exemplars();
    }
    slots.emplace<ExternalRequests>(*this);
    show_to_debugger(*this);
    if (executor() == nullptr) {
        start_threads(initial);
    }
}

Runtime::~Runtime()
{
    stop_threads();
    get<ExternalRequests>().close();
    if (spans != nullptr) {
        spans->close(); // a `Reply` that outlives the node may still end a span
    }
    // A destructor may send to another actor, so destroy all actors before returning any cell.
    for (Cell* const cell : cells_) {
        life_.abandon(*cell);
    }
    variables.clear();
    close_timers();
    hide_from_debugger(*this);
    for (Cell* const cell : cells_) {
        return_cell(*cell);
    }
}

void Runtime::run_turns(Worker& worker)
{
    this_thread().spans = spans.get();
    life_.run_turns(*this, worker);
    if (worker.is_replaced()) {
        share_free_cells(worker, 0);
    }
}

bool Runtime::block_until(std::function<bool()> const& done, std::int64_t due_milliseconds)
{
    if (executor() == nullptr) {
        return Scheduler::block_until(done, due_milliseconds);
    }
    Observing const observing(observer());
    return Scheduler::block_until(done, due_milliseconds);
}

void Runtime::wake_waiting(Runnable* const* first, std::uint32_t count) noexcept
{
    for (std::uint32_t i = 0; i < count; ++i) {
        Cell& cell = static_cast<Cell&>(*first[i]);
        // A cell that is not parked needs the wake-up too: if its thread was preempted just before
        // parking, this is the only reminder to arm its timer that it will ever get.
        if ((cell.inbox.load(std::memory_order_relaxed) & (receiving | notified)) == 0) {
            wake(cell);
        }
    }
}

void Runtime::report_stuck_turn(StuckTurn const& turn)
{
    life_.report_stuck_turn(turn);
}

// -- cells

bool Runtime::is_main(Runnable const& runnable) const noexcept
{
    auto const& cell = static_cast<Cell const&>(runnable);
    return cell.current_owner() == Owner::function && !cell.actor_kind().name.empty();
}

bool Runtime::is_alike(Runnable const& a, Runnable const& b) const noexcept
{
    auto const code_of = [](Runnable const& runnable) {
        auto const& cell = static_cast<Cell const&>(runnable);
        return std::pair(cell.kind.load(std::memory_order_relaxed), cell.current_owner());
    };
    return code_of(a) == code_of(b);
}

Cell& Runtime::allocate_cell()
{
    Worker* const worker = this_thread().worker;
    bool const ours = worker != nullptr && worker->scheduler == this;
    if (ours && worker->free == nullptr) {
        LockGuard guard(cells_lock_);
        constexpr int batch = 32; // spreads the cost of the lock over many cells
        for (int i = 0; i < batch && free_cells_ != nullptr; ++i) {
            Runnable* const cell = free_cells_;
            free_cells_ = cell->link;
            cell->link = worker->free;
            worker->free = cell;
            ++worker->free_count;
        }
    }
    Cell* cell = nullptr;
    if (ours && worker->free != nullptr) {
        cell = static_cast<Cell*>(worker->free);
        worker->free = cell->link;
        --worker->free_count;
    } else {
        LockGuard guard(cells_lock_);
        if (free_cells_ != nullptr) {
            cell = static_cast<Cell*>(free_cells_);
            free_cells_ = cell->link;
        } else {
            cell = &take_cell();
            cells_.push_back(cell);
        }
    }
    cell->link = nullptr;
    // Holders of stale references may be reading it.
    if (cell->runtime != this) {
        cell->runtime = this;
    }
    cell->number.store(new_number(), std::memory_order_relaxed);
    return *cell;
}

Cell& Runtime::allocate_unused_cell(std::uint32_t number)
{
    LockGuard guard(cells_lock_);
    Cell& cell = *cells_.emplace_back(&take_cell());
    cell.link = nullptr;
    cell.runtime = this;
    cell.number.store(number, std::memory_order_relaxed);
    return cell;
}

// A sender that was preempted between checking the generation and pushing must still find the cell
// closed. A new occupant would forward the message, but possibly after that sender's next message.
void Runtime::release_cell_later(Cell& cell) noexcept
{
    constexpr std::int64_t reuse_delay_ms = 500; // far longer than a usual preemption
    std::int64_t const now = coarse_milliseconds();
    LockGuard guard(cells_lock_);
    for (; !retired_.empty() && retired_.front().second <= now; retired_.pop_front()) {
        retired_.front().first->link = std::exchange(free_cells_, retired_.front().first);
    }
    retired_.emplace_back(&cell, now + reuse_delay_ms);
}

void Runtime::release_cell(Cell& cell) noexcept
{
    Worker* const worker = this_thread().worker;
    if (worker != nullptr && worker->scheduler == this) {
        cell.link = worker->free;
        worker->free = &cell;
        if (++worker->free_count == kept_cells) {
            share_free_cells(*worker, kept_cells / 2);
        }
        return;
    }
    LockGuard guard(cells_lock_);
    cell.link = free_cells_;
    free_cells_ = &cell;
}

// If actors start on one worker and end on another, the first worker would run out of cells. The
// newest cells stay, because they are still in this core's cache.
void Runtime::share_free_cells(Worker& worker, std::uint32_t kept) noexcept
{
    Runnable** rest = &worker.free;
    for (std::uint32_t i = 0; i < kept; ++i) {
        rest = &(*rest)->link;
    }
    Runnable* const first = std::exchange(*rest, nullptr);
    worker.free_count = kept;
    if (first == nullptr) {
        return;
    }
    Runnable* last = first;
    while (last->link != nullptr) {
        last = last->link;
    }
    LockGuard guard(cells_lock_);
    last->link = free_cells_;
    free_cells_ = first;
}

void Runtime::for_each_cell(std::function<void(Cell&)> const& visit)
{
    std::vector<Cell*> all;
    {
        LockGuard guard(cells_lock_);
        all = cells_;
    }
    for (Cell* const cell : all) {
        visit(*cell);
    }
}

std::vector<Cell*> Runtime::next_cells(std::size_t& cursor, std::size_t limit)
{
    LockGuard const guard(cells_lock_);
    std::span<Cell* const> const rest = std::span(cells_).subspan(cursor);
    std::span<Cell* const> const part = rest.first(std::min(rest.size(), limit));
    cursor = part.size() < rest.size() ? cursor + part.size() : 0;
    return {part.begin(), part.end()};
}

// -- the end of the program

void Runtime::request_end() noexcept
{
    ending_.store(true, std::memory_order_release);
    if (!wake_run_waiters()) {
        cancel_main_.store(true, std::memory_order_release);
    }
    nudge();
}

void Runtime::wait_for_end(Cell& cell)
{
    LockGuard guard(idle_lock_);
    run_waiters_.push_back(&cell);
}

bool Runtime::has_end_waiter() noexcept
{
    LockGuard guard(idle_lock_);
    return !run_waiters_.empty();
}

bool Runtime::wake_run_waiters() noexcept
{
    std::vector<Cell*> waiters;
    {
        LockGuard guard(idle_lock_);
        waiters.swap(run_waiters_);
    }
    wake_cells(waiters);
    return !waiters.empty();
}

// -- senders that wait for capacity in a mailbox

void Runtime::add_waiting_sender(Address target, Cell& sender)
{
    LockGuard guard(waiting_senders_lock_);
    waiting_senders_[target.cell].push_back(&sender);
    last_waited_for_[&sender] = target;
    target.cell->backpressure.store(true, std::memory_order_seq_cst);
}

bool Runtime::is_waiting_sender(Cell const& target, Cell const& sender) noexcept
{
    return awaited_by(sender).cell == &target;
}

Address Runtime::awaited_by(Cell const& sender) noexcept
{
    LockGuard guard(waiting_senders_lock_);
    auto const last = last_waited_for_.find(&sender);
    return last != last_waited_for_.end() ? last->second : Address{};
}

void Runtime::add_paused_callee(Cell const& caller, Cell& sender)
{
    LockGuard guard(waiting_senders_lock_);
    std::vector<Cell*>& callees = paused_callees_[&caller];
    if (std::ranges::find(callees, &sender) == callees.end()) {
        callees.push_back(&sender);
    }
}

void Runtime::wake_paused_callees(Cell const& caller) noexcept
{
    std::vector<Cell*> callees;
    {
        LockGuard guard(waiting_senders_lock_);
        if (auto found = paused_callees_.extract(&caller)) {
            callees = std::move(found.mapped());
        }
    }
    wake_cells(callees);
}

bool Runtime::has_waiting_sender(Cell& target, Cell const& sender) noexcept
{
    LockGuard guard(waiting_senders_lock_);
    auto const waiting = waiting_senders_.find(&target);
    return waiting != waiting_senders_.end() && std::ranges::count(waiting->second, &sender) != 0;
}

void Runtime::release_waiting_senders(Cell& target) noexcept
{
    std::vector<Cell*> released;
    {
        LockGuard guard(waiting_senders_lock_);
        target.backpressure.store(false, std::memory_order_seq_cst);
        auto waiting = waiting_senders_.extract(&target);
        if (!waiting.empty()) {
            released = std::move(waiting.mapped());
        }
        for (Cell const* const sender : released) {
            if (auto const last = last_waited_for_.find(sender);
                last != last_waited_for_.end() && last->second.cell == &target) {
                last_waited_for_.erase(last);
            }
        }
    }
    wake_cells(released);
}

// -- idleness

void Runtime::went_idle() noexcept
{
    if (idle_wanted_.load(std::memory_order_seq_cst)) {
        check_idle();
    }
}

void Runtime::end_pending() noexcept
{
    if (pending_.fetch_sub(1, std::memory_order_seq_cst) == 1 &&
        idle_wanted_.load(std::memory_order_seq_cst)) {
        check_idle();
    }
}

void Runtime::wait_for_idle(Cell& cell)
{
    LockGuard guard(idle_lock_);
    idle_waiters_.push_back(&cell);
    idle_wanted_.store(true, std::memory_order_seq_cst);
}

bool Runtime::is_idle() noexcept
{
    return pending_.load(std::memory_order_seq_cst) == 0 && !has_work() && no_cell_is_busy();
}

bool Runtime::check_idle() noexcept
{
    // An executor has no count of active workers, but then this thread is the only one.
    bool const in_a_turn = executor() != nullptr && this_thread().cell != nullptr;
    if (in_a_turn || !is_idle() || (executor() != nullptr && !executor()->others_are_idle(*this))) {
        return false;
    }
    std::vector<Cell*> waiters;
    {
        LockGuard guard(idle_lock_);
        waiters.swap(idle_waiters_);
        idle_wanted_.store(false, std::memory_order_seq_cst);
    }
    for (Cell* const cell : waiters) {
        cell->idleness.fetch_or(idle_reached, std::memory_order_release);
        wake(*cell);
    }
    return !waiters.empty();
}

bool Runtime::no_cell_is_busy() noexcept
{
    LockGuard guard(cells_lock_);
    return std::none_of(cells_.begin(), cells_.end(), [](Cell* cell) {
        Phase const phase = cell->current_phase();
        if (phase == Phase::dead || phase == Phase::down ||
            (cell->idleness.load(std::memory_order_relaxed) & in_background) != 0) {
            return false;
        }
        std::uintptr_t const word = cell->inbox.load(std::memory_order_acquire);
        return (word & ~std::uintptr_t{closed}) != receiving;
    });
}

// -- slots

Slots::~Slots()
{
    while (!owned_.empty()) {
        owned_.pop_back();
    }
}

void Slots::store(std::atomic<std::size_t>& index, void* object) noexcept
{
    if (index == 0) {
        static Lock lock;
        static std::size_t type_count = 0;
        LockGuard const guard(lock); // several nodes may start at once
        if (index == 0) {
            JANUS_ASSERT(type_count < max_types);
            index = ++type_count;
        }
    }
    objects_[index].store(object, std::memory_order_release);
}

} // namespace janus::detail
