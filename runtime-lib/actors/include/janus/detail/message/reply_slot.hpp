#pragma once
// A ReplySlot receives the reply to one request. Each request has its own slot, so a late reply can
// never be mistaken for another. The waiting end, the sending copies and the handler share
// ownership of the slot. The first reply wins, and the slot fails by itself if the last sending
// copy is destroyed without a reply. A request made while another is being handled keeps the outer
// slot alive, and these links form the call chain.

#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/option.hpp>
#include <janus/result.hpp>
#include <janus/values/errors/ask_error.hpp>
#include <janus/values/memory/deep_drop.hpp>

namespace janus::detail {

// Is notified of the reply instead of a waiting actor, on the replying thread. A listener must
// outlive every slot that points to it.
class ReplyListener {
public:
    virtual void answered() noexcept = 0;

protected:
    ~ReplyListener() = default;
};

// See message/observation/request_trace.hpp.
struct RequestTrace;
struct ReleaseTrace {
    void operator()(RequestTrace* trace) const noexcept;
};
using OwnedTrace = std::unique_ptr<RequestTrace, ReleaseTrace>;

struct ReplyOperations {
    void (*fail)(ReplySlot& slot, AskError error);
    void (*destroy)(ReplySlot* slot) noexcept;
    // False if no caller waits for a reply. The slot then only links the call chain, or allows a
    // message to be withdrawn.
    bool is_request = true;
};

struct ReplySlot : Pooled {
    enum State : std::uint32_t {
        open,
        being_completed, // one thread has won `begin_reply`, and is storing the reply
        held_back,       // the reply is stored, but hidden until the replying grain has committed
        answered
    };

    explicit ReplySlot(ReplyOperations const& how) : operations(&how) {}

    ReplyOperations const* operations;
    std::atomic<std::uint32_t> state{open};
    std::atomic<std::uint32_t> senders{0};
    // Counts the waiting end, all sending copies as one, the handler, and each nested request.
    std::atomic<std::uint32_t> owners{1};
    std::uint32_t waiter_generation = 0;
    Cell* waiter = nullptr;
    ReplyListener* listener = nullptr;
    std::int64_t deadline = 0;   // in milliseconds, on the clock of `Runtime::elapsed_milliseconds`
    ReplySlot* parent = nullptr; // the request during which this one was made
    std::atomic<Cell*> handler{nullptr}; // the actor that makes nested requests for this one
    OwnedTrace trace;                    // is set before the slot is shared, if at all
    std::atomic<bool> abandoned{false};
    // The program's code has received the request or its `Reply`. Any error must then tell the
    // caller that the request may have taken effect; see `AskError::maybe_executed`.
    std::atomic<bool> maybe_executed{false};
    // True for the slot of an `ask`. Only a sending copy can then create another, so the last copy
    // needs no atomic decrement. That does not hold for `Reply::create`.
    bool is_asked = false;
    bool has_distant_deadline = false; // the deadline was far away when the slot was created
    // The request measures the wait in its mailbox; see MailboxAdmission. Only the owner of the
    // request's envelope uses this field.
    bool is_probe = false;
    // The slot belongs to a post (a durable message), and not to a call. An error in the slot means
    // that the receiver refuses the post.
    bool is_post = false;
    // The post's sender is waiting for the receiver, which backpressure must therefore not pause.
    bool is_sender_stalled = false;
    // The slot has failed because its last sending copy was destroyed without a reply.
    bool was_dropped_without_reply = false;

    bool has_reply() const noexcept { return state.load(std::memory_order_acquire) == answered; }
    // Returns whether the waiting end no longer wants the reply.
    bool is_abandoned() const noexcept { return abandoned.load(std::memory_order_seq_cst); }
};

// Returns true for the first caller, which must then store the reply and publish it.
bool begin_reply(ReplySlot& slot) noexcept;
// Gives the error the slot's `maybe_executed`, and records it in the request's trace. Every error
// passes through this function before it is stored in a slot.
void prepare_failure(ReplySlot& slot, AskError& error);
// Declares that the running handler has no effect. Does nothing unless the slot, which may be null,
// belongs to that handler's own request.
void declare_not_executed(ReplySlot* slot) noexcept;
void publish_reply(ReplySlot& slot) noexcept;
// Publishes at once, even when the turn's effects are held back.
void publish_reply_now(ReplySlot& slot) noexcept;
// Logs a warning, unless the request was abandoned and the reply is merely late.
void warn_of_second_reply(ReplySlot const* slot) noexcept;
// Marks the reply as unwanted. The request is dropped if its handler has not started, and otherwise
// the handler's nested requests are cancelled.
void abandon(ReplySlot& slot) noexcept;

void drop_sender(ReplySlot& slot) noexcept;
void drop_owner(ReplySlot& slot) noexcept;

// Initialises a slot that is not shared yet with one sending copy and `owners` owners.
inline void begin_sending(ReplySlot& slot, std::uint32_t owners) noexcept
{
    slot.senders.store(1, std::memory_order_relaxed);
    slot.owners.store(owners, std::memory_order_relaxed);
}

inline void add_sender(ReplySlot& slot) noexcept
{
    if (slot.senders.fetch_add(1, std::memory_order_relaxed) == 0) {
        slot.owners.fetch_add(1, std::memory_order_relaxed);
    }
}

// Adds an owner to the request that the cell is handling, and returns its slot.
ReplySlot* share_request(Cell const& cell) noexcept;

// Makes `waiter` the cell that the reply wakes, and links the slot to the request that `waiter` is
// handling.
inline void wait_with(ReplySlot& slot, Cell& waiter) noexcept
{
    slot.waiter = &waiter;
    slot.waiter_generation = waiter.generation.load(std::memory_order_relaxed);
    if (waiter.request != 0) {
        slot.parent = share_request(waiter);
    }
}

template <class T> struct TypedReplySlot final : ReplySlot {
    Option<Result<T>> result;

    TypedReplySlot() : ReplySlot(own_operations) {}

    static void fail(ReplySlot& slot, AskError error)
    {
        if (begin_reply(slot)) {
            prepare_failure(slot, error);
            static_cast<TypedReplySlot&>(slot).result.emplace(std::move(error));
            publish_reply(slot);
        }
    }
    static void destroy(ReplySlot* slot) noexcept
    {
        if constexpr (is_recursive<T>) {
            detail::delete_chained(static_cast<TypedReplySlot*>(slot));
        } else {
            delete static_cast<TypedReplySlot*>(slot);
        }
    }

    static constexpr ReplyOperations own_operations{&fail, &destroy};
};

/// `Reply<void>` and `Reply<Unit>` use the same slots.
template <class T> using ReplySlotOf = TypedReplySlot<UnitIfVoid<T>>;

} // namespace janus::detail
