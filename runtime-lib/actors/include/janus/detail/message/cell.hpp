#pragma once
// A Cell is the fixed memory of one actor, task, supervisor or `main`. An actor reference consists
// of a cell and a generation. Cells are never returned to the system, so following a stale
// reference is safe. The word `inbox` holds both the newest envelope and the actor's wait state, so
// that one compare-and-swap enqueues a message and decides whether to wake the actor.

#include <atomic>
#include <coroutine>
#include <cstdint>
#include <exception>

#include <janus/detail/message/mailbox_level.hpp>
#include <janus/detail/scheduler/runnable.hpp>

namespace janus::detail {

class Body;
class EffectBuffer;
class Keeper;
class Observer;
class Runtime;
class Strand;
struct ActorKind;
struct ReplySlot;
struct Cell;
struct Envelope;
struct ColdState;
struct Signal;
struct Worker;

// The low bits of `Cell::inbox`.
enum InboxTag : std::uintptr_t {
    receiving = 1, // parked in receive: a message or a wake-up makes it ready
    waiting = 2,   // parked elsewhere: only a wake-up makes it ready
    closed = 4,    // accepts no messages
    notified = 8,  // a wake-up arrived while the cell was not parked
    inbox_tags = 15
};

// An actor that was told to stop cuts short all waits but those for `work` and `io`; see
// `StopGrace`. Only the waits for `work` and `others` can depend on a message of the waiting actor.
enum class WaitsFor : std::uint8_t {
    work,   // its tasks, its commit, or anything that is not listed here
    others, // other actors
    time,
    io,     // a file, a database or a blocking call
    server, // the other end of a connection that the actor itself reads and writes
    entries // the entries of a grain's table; nothing interrupts the grain, not even its tasks
};

// The condition that a suspended coroutine waits for. It lives in the coroutine's frame. Only the
// actor's turn evaluates it, so a spurious wake-up is harmless.
struct Waiter {
    bool (*ready)(Waiter const&) noexcept; // null means "a message is available"
    bool receives = false;
    bool cancellable = false; // also resume when the cell is cancelled
    bool asks = false;        // also resume when the request being handled is abandoned
    bool yields = false;      // waits only because the turn's iterations are used up
    bool keeps = false;       // leaves each message in its envelope until the next is requested
    bool joins = false;       // waits for work that others do on its behalf, like an ask
    WaitsFor waits_for = WaitsFor::work;
    bool is_at_send = false; // an actor's handler pauses at a `send` in a loop
};

// Waits only for a message. Its `ready` is null.
struct MessageWaiter : Waiter {
    Envelope* taken = nullptr; // set by the turn for the coroutine that it resumes
};

// The stages in the life of a cell. A grain without an activation is `inactive`, and a supervised
// child without an incarnation is `down`. Before it runs `on_stop` in the phase `stopping`, an
// actor finishes either its mailbox (`draining`) or only its current message (`halting`).
enum class Phase : std::uint8_t {
    inactive,
    down,
    starting,
    running,
    draining,
    halting,
    stopping,
    dead
};

// Names what ends the actor at shutdown. The system itself stops actors without an owner, youngest
// first. The cell of a `peer` forwards to all actors of another node.
enum class Owner : std::uint8_t { none, function, supervisor, grain, peer };

// Flags that relate a cell to `cluster.idle()`, and to its pauses for a full mailbox.
enum Idleness : std::uint8_t {
    in_background = 1, // `cluster.idle()` does not wait for this cell
    idle_reached = 2,  // this cell called `cluster.idle()`, and the node has become idle
    may_be_paused = 4, // a request must wake this cell, because it may end the pause
    was_asked = 8      // a request has had to wait in this cell's mailbox
};

// The cache line that senders touch. The fields that the actor changes for every message are on the
// next line, so that a sender on another core does not steal that line.
struct alignas(64) CellFront {
    std::atomic<std::uintptr_t> inbox{closed};
    // The level of the messages that were taken from `inbox` but not yet received. It may lag; see
    // `Consumption`.
    std::atomic<Level> backlog{0};
    std::atomic<ActorKind const*> kind{nullptr};
    std::atomic<std::uint32_t> generation{1};
    std::atomic<Phase> phase{Phase::dead};
    std::atomic<std::uint8_t> idleness{0};
    // Set if senders wait for capacity, or if the oldest messages must be dropped.
    std::atomic<bool> backpressure{false};
    std::atomic<Owner> owner{Owner::none};
    Runtime* runtime = nullptr;
    // The time of the planned restart while the actor is down, or 0. Negative values encode
    // `near_end`.
    std::atomic<std::int64_t> restart_due{0};
    Body* body = nullptr;
    ColdState* cold_state = nullptr;

    // These accesses are relaxed, so another thread may see an outdated value.
    Phase current_phase() const noexcept { return phase.load(std::memory_order_relaxed); }
    void set_phase(Phase next) noexcept { phase.store(next, std::memory_order_relaxed); }
    Owner current_owner() const noexcept { return owner.load(std::memory_order_relaxed); }
    ActorKind const& actor_kind() const noexcept { return *kind.load(std::memory_order_relaxed); }
};

// Adds the second cache line. Apart from the atomic members, only the cell's turn touches it.
struct Cell : CellFront, Runnable {
    std::atomic<std::uint8_t> handled{0}; // see `message_number`
    std::atomic<Signal*> signal_list{nullptr};
    Envelope* queue = nullptr;    // the messages that were taken from `inbox`, oldest first
    std::coroutine_handle<> next; // resumed by the next step of the turn
    Waiter* waiter = nullptr;     // what `next` waits for, or null if it can run
    // The slot of the request being handled, which the cell co-owns. It is encoded like
    // `Envelope::slot`.
    std::uintptr_t request = 0;
    std::coroutine_handle<> root; // the actor's own coroutine, or the hook that is running
};

static_assert(sizeof(Cell) == 128); // two cache lines

// Set in `Cell::handled` while HandlerAges times the handler.
inline constexpr std::uint8_t watched_handler_bit = 128;
inline constexpr std::uint8_t max_message_number = watched_handler_bit - 1;

// Returns the number of the last message taken, or 0; see ActorKind. Any thread may call it.
inline std::uint8_t message_number(Cell const& cell) noexcept
{
    return cell.handled.load(std::memory_order_relaxed) & max_message_number;
}

// Uses up one message of the turn's budget, and returns false if it was the last. Call it only in
// the cell's turn.
inline bool spend_message(Cell& cell) noexcept
{
    std::uint8_t const left = cell.messages_left.load(std::memory_order_relaxed);
    if (left <= 1) {
        cell.messages_left.store(0, std::memory_order_relaxed);
        return false;
    }
    cell.messages_left.store(static_cast<std::uint8_t>(left - 1), std::memory_order_relaxed);
    return true;
}

// Makes the actor re-evaluate what it waits for. Any thread may call it.
void wake(Cell& cell) noexcept;

} // namespace janus::detail
