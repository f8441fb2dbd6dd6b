#pragma once
// Reply, the handle through which a request is completed.

#include <cstdint>
#include <type_traits>
#include <utility>

#include <janus/detail/message/reply_slot.hpp>
#include <janus/error.hpp>
#include <janus/values/errors/ask_error.hpp>
#include <janus/values/light_utilities.hpp>
#include <janus/values/time_values.hpp>
#include <janus/values/unit.hpp>

namespace janus {

template <class T> class Asking;

/// The timeout of an `ask` that does not specify one.
inline constexpr Duration default_ask_timeout = seconds(5);

namespace detail {

// Converts a handler's error to the error that the caller of `ask` sees.
inline AskError to_ask_error(AskError error)
{
    return error;
}
template <class E>
    requires(!std::is_same_v<std::remove_cvref_t<E>, AskError>)
AskError to_ask_error(E const& error)
{
    if constexpr (std::is_same_v<E, Error>) {
        if (AskError const* const passed_on = error.template as<AskError>()) {
            return *passed_on;
        }
    }
    ErrorValue const value = Error(error).declared_value();
    return AskError{AskError::Failed{error_name(error), value.can_travel() ? value : ErrorValue()}};
}

} // namespace detail

/// Completes one request with a value of type `T`, or with an error.
///
/// A `Reply` travels in a message, and may be copied, stored, forwarded and used on any thread. The
/// first reply wins, and later replies are ignored with a warning. If the last sending copy is
/// destroyed without a reply, the caller gets `NoReply`, or `ActorCrashed` if a crash destroyed it.
template <class T> class Reply {
    using Slot = detail::ReplySlotOf<T>;
    using Value = std::conditional_t<std::is_void_v<T>, Unit, T>;

public:
    /// The type of the value that the caller receives.
    using value_type = T;

    /// Creates an empty reply, which discards whatever is sent through it.
    Reply() = default;
    /// Creates a sending copy, even if `other` is the waiting end.
    Reply(Reply const& other) noexcept
        : bits_(other.has_slot() ? other.bits_ & ~waiting_end : other.bits_)
    {
        if (has_slot()) {
            detail::add_sender(*slot());
        }
    }
    /// Takes over the role of `other`, which is left empty.
    Reply(Reply&& other) noexcept : bits_(detail::take_and_reset(other.bits_)) {}
    /// Converts between `Reply<void>` and `Reply<Unit>`.
    template <detail::OtherNothing<T> Other>
    Reply(Reply<Other> other) noexcept : bits_(detail::take_and_reset(other.bits_))
    {}
    /// Releases the current request and takes over that of `other`.
    Reply& operator=(Reply other) noexcept
    {
        detail::swap_scalars(bits_, other.bits_);
        return *this;
    }
    ~Reply() { release(); }

    /// Creates the waiting end of a new reply. Pass copies of it to other actors, and then call
    /// `wait`. Panics outside an actor, a task or `main`.
    static Reply create();

    /// Returns a copy that keeps this reply's role, so the waiting end yields another waiting end.
    /// Used by generated code.
    Reply held() const
    {
        if (!has_slot() || (bits_ & waiting_end) == 0) {
            return *this;
        }
        slot()->owners.fetch_add(1, std::memory_order_relaxed);
        Reply same;
        same.bits_ = bits_;
        return same;
    }

    /// Returns an awaitable that yields the reply, or fails with `Timeout` after `timeout`. Panics
    /// unless the caller is the actor, task or `main` that called `create`.
    Asking<T> wait(Duration timeout = default_ask_timeout) const;

    /// Completes a request that has no result.
    void send()
        requires detail::Nothing<T>
    {
        complete(Unit{});
    }
    /// Does the same as `send()`.
    void ok()
        requires detail::Nothing<T>
    {
        complete(Unit{});
    }
    /// Completes the request with `value`.
    template <class U>
        requires(!std::is_void_v<T> && detail::Converts<U &&, Value>)
    void send(U&& value)
    {
        complete(static_cast<Value>(std::forward<U>(value)));
    }
    /// Fails the request. The caller gets an `AskError` as the same case, even if an `Error` holds
    /// it, and any other error in an `AskError::Failed`. Either way, `maybe_executed()` is true.
    template <class E> void fail(E&& error)
    {
        complete(detail::to_ask_error(std::forward<E>(error)));
    }

    /// Completes a request that has no result. The `const` overloads serve constant bindings such
    /// as `if let Some(reply) = kept`, and do not release the request.
    void send() const
        requires detail::Nothing<T>
    {
        publish(Unit{});
    }
    /// Does the same as `send()`.
    void ok() const
        requires detail::Nothing<T>
    {
        publish(Unit{});
    }
    /// Completes the request with `value`.
    template <class U>
        requires(!std::is_void_v<T> && detail::Converts<U &&, Value>)
    void send(U&& value) const
    {
        publish(static_cast<Value>(std::forward<U>(value)));
    }
    /// Fails the request with `error`.
    template <class E> void fail(E&& error) const
    {
        publish(detail::to_ask_error(std::forward<E>(error)));
    }
    /// Fails the request that the running handler was called for, and keeps the error's own
    /// `maybe_executed()`. The handler must have no effect, before or after this call. Generated
    /// code uses it where the compiler has proven that. For any other request it works like `fail`.
    void refuse(AskError error) const
    {
        detail::declare_not_executed(reply_slot());
        publish(std::move(error));
    }

    /// Returns the string "Reply".
    String to_text() const { return String("Reply"); }

    /// Returns whether this reply refers to a request.
    explicit operator bool() const { return has_slot(); }
    /// Returns whether both replies refer to the same request.
    friend bool operator==(Reply const& a, Reply const& b) { return a.slot() == b.slot(); }

    /// Wraps a slot that has already counted this sending copy. Used by the runtime.
    static Reply adopt(detail::ReplySlot* slot)
    {
        Reply reply;
        reply.bits_ = reinterpret_cast<std::uintptr_t>(slot);
        return reply;
    }
    /// Returns the slot, or null if the reply is empty. Used by the runtime.
    detail::ReplySlot* reply_slot() const { return has_slot() ? slot() : nullptr; }

private:
    template <class> friend class Reply;

    // `bits_` holds the address of the slot, with these flags in its two low bits.
    static constexpr std::uintptr_t waiting_end = 1;
    static constexpr std::uintptr_t already_sent = 2;
    static constexpr std::uintptr_t flag_bits = waiting_end | already_sent;

    bool has_slot() const { return (bits_ & ~flag_bits) != 0; }
    detail::ReplySlot* slot() const
    {
        return reinterpret_cast<detail::ReplySlot*>(bits_ & ~flag_bits);
    }

    // Returns false if the reply is empty or the request was already completed.
    template <class U> bool publish(U&& value) const
    {
        if (!has_slot()) {
            if (bits_ == already_sent) {
                detail::warn_of_second_reply(nullptr);
            }
            return false;
        }
        detail::ReplySlot& target = *slot();
        if constexpr (std::is_same_v<std::remove_cvref_t<U>, AskError>) {
            // An error fits a slot of any type, on which `any_reply` relies.
            if (target.state.load(std::memory_order_relaxed) == detail::ReplySlot::open) {
                target.operations->fail(target, std::forward<U>(value));
                return true;
            }
        } else if (detail::begin_reply(target)) {
            static_cast<Slot&>(target).result.emplace(std::forward<U>(value));
            detail::publish_reply(target);
            return true;
        }
        detail::warn_of_second_reply(&target);
        return false;
    }

    template <class U> void complete(U&& value)
    {
        if (publish(std::forward<U>(value)) && (bits_ & waiting_end) == 0) {
            detail::drop_sender(*slot());
            bits_ = already_sent;
        }
    }

    void release() noexcept
    {
        if (has_slot()) {
            if ((bits_ & waiting_end) != 0) {
                detail::drop_owner(*slot());
            } else {
                detail::drop_sender(*slot());
            }
        }
    }

    std::uintptr_t bits_ = 0;
};

} // namespace janus
