#pragma once
// A request whose caller is not an actor. It ends exactly once, and then runs its callback. The
// forms of `ask` for callbacks, blocked threads, futures and Asio differ only in that callback.

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/asking.hpp>

namespace janus::detail {

// Says where the callback of a request runs.
enum class CallbackKind : std::uint8_t {
    // Wakes the thread in `ExternalRequest::wait`.
    unblocks,
    // Runs on the thread that ends the request, which may hold locks of the runtime. Such a
    // callback must do no more than pass the result on.
    immediate,
    // Runs on the node's callback thread, and so may be the code of a user.
    deferred
};

// The untyped part of a request, with its state and its deadline. Any thread may use it.
class ExternalRequest : ReplyListener {
public:
    enum class State : std::uint8_t { pending, replied, timed_out, cancelled, refused };

    // Starts the timeout, after which the caller must send the message. If `to` belongs to no
    // running node, runs the callback instead and returns false.
    static bool try_begin(std::shared_ptr<ExternalRequest> const& self, Address to,
                          Duration timeout);
    // Begins the request and delivers its message.
    static void send(std::shared_ptr<ExternalRequest> const& self, Address to, Envelope* message,
                     Duration timeout);
    // Panics on a worker thread. Call it before sending a request for which the thread will `wait`.
    static void check_may_block(char const* function);
    // Blocks until the request has ended.
    void wait();
    // Does nothing if the request has ended already.
    void end(State outcome) noexcept;

protected:
    ExternalRequest(ReplySlot& slot, CallbackKind kind) : slot_(slot), kind_(kind) {}
    ~ExternalRequest() = default;

    State state() const noexcept { return state_.load(std::memory_order_acquire); }
    // Returns the error of a request that has ended without a reply.
    AskError error() const;

private:
    friend class ExternalRequests;

    virtual void call() {}
    void run_callback() noexcept;
    void answered() noexcept override;

    ReplySlot& slot_;
    CallbackKind const kind_;
    std::atomic<State> state_{State::pending};
    Runtime* runtime_ = nullptr;
    std::shared_ptr<ExternalRequest> self_; // a listener must live until its slot has called it
};

// A request that owns the slot for a reply of type `T`.
template <class T> class RequestFor : SlotOwner<T>, public ExternalRequest {
public:
    explicit RequestFor(CallbackKind kind) : ExternalRequest(*slot, kind) {}
    virtual ~RequestFor() = default;

    using SlotOwner<T>::slot;
    // Returns the result. Call it once, after the request has ended.
    Result<T> take() { return state() == State::replied ? SlotOwner<T>::take() : error(); }
};

// A request that passes its `Result<T>` to a callback.
template <class T, class F> class CallbackRequest final : public RequestFor<T> {
public:
    CallbackRequest(CallbackKind kind, F callback)
        : RequestFor<T>(kind), callback_(std::move(callback))
    {}

private:
    void call() override
    {
        // After a timeout the request may live on for long, but the callback's captures must not.
        F callback = std::move(*callback_);
        callback_.reset();
        callback(this->take());
    }

    std::optional<F> callback_;
};

} // namespace janus::detail
