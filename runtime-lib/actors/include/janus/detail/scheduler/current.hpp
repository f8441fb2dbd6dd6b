#pragma once
// The state of the turn that runs on this thread. It is read through a function that is never
// inlined, because a coroutine may resume on another thread, and the compiler would otherwise keep
// the address of the thread-local variable across the suspension.

#include <cstdint>

namespace janus {
struct AskError;
}

namespace janus::detail {

class EffectBuffer;
class Observer;
class SpanRecorder;
class Strand;
struct Cell;
struct Worker;

// Counts the messages that the running actor has received but not yet subtracted from its cell's
// `backlog`. Senders read `backlog`, so updating it for each message would bounce a cache line
// between cores. A sender may therefore overestimate the mailbox by up to `slack`.
struct Consumption {
    std::uint64_t level = 0; // a Level
    std::uint64_t slack = 0; // with the guards set
};

struct Current {
    Cell* cell = nullptr;
    Worker* worker = nullptr;
    // Holds the effects of a durable turn until its commit. It is null in all other turns.
    EffectBuffer* effects = nullptr;
    // Records the spans of the turn's node. It is null unless the node is tracing.
    SpanRecorder* spans = nullptr;
    // The error for a Reply that is destroyed unused. Null means NoReply.
    AskError const* drop_reason = nullptr;
    // The strand that the turn has entered, if any.
    Strand* strand = nullptr;
    // Counts messages and time. It is null unless the system is being observed.
    Observer* observer = nullptr;
    Consumption consumed;
    // The number of messages sent in this turn to actors with short inboxes.
    std::uint8_t sent_to_few = 0;
    // Replaces `Cell::messages_left` for sends while a long handler may take no further message.
    std::uint8_t sends_left = 0;
};

// Returns the state of this thread. Do not keep the reference across a suspension.
Current& current() noexcept;

// Returns the running actor, task or `main`. Panics if this thread runs none.
Cell& current_cell();

} // namespace janus::detail
