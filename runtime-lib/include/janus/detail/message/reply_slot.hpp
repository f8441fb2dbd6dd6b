#pragma once
// ReplySlot: where the answer to one request is put. The waiting end, all sending copies and who
// handles the request hold it; each request has a slot of its own, so a late answer can never be
// taken for another one. The first answer wins; when the last sending copy dies unanswered, the
// slot answers by itself. A request made while another one is handled holds that one's slot: the
// chain of who asks whom.

#include <atomic>
#include <cstdint>
#include <utility>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/option.hpp>
#include <janus/result.hpp>
#include <janus/values/ask_error.hpp>

namespace janus::detail {

// Told when an answer is there, in place of a waiting actor. On the answering thread. It must
// outlive every slot that names it.
class ReplyListener {
public:
    virtual void answered() noexcept = 0;

protected:
    ~ReplyListener() = default;
};

struct ReplyOperations {
    void (*fail)(ReplySlot& slot, AskError error);
    void (*destroy)(ReplySlot* slot) noexcept;
    // False: nobody waits for an answer. The slot is a link in the chain of who asks whom, or lets
    // a message be taken back.
    bool is_request = true;
};

struct ReplySlot : Pooled {
    enum State : std::uint32_t { open, being_completed, held_back, answered };

    explicit ReplySlot(ReplyOperations const& how) : operations(&how) {}

    ReplyOperations const* operations;
    std::atomic<std::uint32_t> state{open};
    std::atomic<std::uint32_t> senders{0};
    // The waiting end; together, the sending copies; who handles it; requests made meanwhile.
    std::atomic<std::uint32_t> owners{1};
    std::uint32_t waiter_generation = 0;
    Cell* waiter = nullptr;
    ReplyListener* listener = nullptr;
    std::int64_t deadline = 0;
    ReplySlot* parent = nullptr;         // the request during which this one was made
    std::atomic<Cell*> handler{nullptr}; // the actor that asks others because of it
    std::atomic<bool> abandoned{false};
    // Only a sending copy makes another one, so the last is alone. Not so for `Reply::create`.
    bool is_asked = false;
    bool has_distant_deadline = false; // its deadline was distant when it was made

    bool has_reply() const noexcept { return state.load(std::memory_order_acquire) == answered; }
    // The waiting end has given up.
    bool is_abandoned() const noexcept { return abandoned.load(std::memory_order_seq_cst); }
};

// True for the first caller, who then stores the answer and publishes it.
bool begin_reply(ReplySlot& slot) noexcept;
void publish_reply(ReplySlot& slot) noexcept;
// Publishes at once, even when the turn's effects are held back.
void publish_reply_now(ReplySlot& slot) noexcept;
// Nothing if the answer merely comes too late.
void warn_of_second_reply(ReplySlot const* slot) noexcept;
// Nobody waits for the answer any more: the request is not begun, and what its handler asks others
// meanwhile is cancelled.
void abandon(ReplySlot& slot) noexcept;

void drop_sender(ReplySlot& slot) noexcept;
void drop_owner(ReplySlot& slot) noexcept;

// The first sending copy of a slot that nobody else knows yet, and the shares of others.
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

// A share of the request the cell handles.
ReplySlot* share_request(Cell const& cell) noexcept;

// The cell waits for the answer, as a part of what it handles.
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
            static_cast<TypedReplySlot&>(slot).result.emplace(std::move(error));
            publish_reply(slot);
        }
    }
    static void destroy(ReplySlot* slot) noexcept { delete static_cast<TypedReplySlot*>(slot); }

    static constexpr ReplyOperations own_operations{&fail, &destroy};
};

/// `Reply<void>` and `Reply<Unit>` use the same slots.
template <class T> using ReplySlotOf = TypedReplySlot<UnitIfVoid<T>>;

} // namespace janus::detail
