#pragma once
// Reply<T>: the right to answer one request, carried in a message. It may be copied, stored and
// forwarded; the first answer wins, later ones are ignored with a warning. When the last sending
// copy dies unanswered, the caller gets NoReply (ActorCrashed if by a crash). `Reply<T>::create()`
// is the waiting end; copying it makes sending copies. Copies may answer on any thread.

#include <cstdint>
#include <type_traits>
#include <utility>

#include <janus/detail/message/reply_slot.hpp>
#include <janus/error.hpp>
#include <janus/values/ask_error.hpp>
#include <janus/values/time_values.hpp>
#include <janus/values/unit.hpp>

namespace janus {

template <class T> class Asking;

// How long an `ask` waits unless it says otherwise.
inline constexpr Duration default_ask_timeout = seconds(5);

namespace detail {

// A handler's own error, as the caller sees it.
inline AskError to_ask_error(AskError error)
{
    return error;
}
template <class E>
    requires(!std::is_same_v<std::remove_cvref_t<E>, AskError>)
AskError to_ask_error(E const& error)
{
    return AskError{AskError::Failed{error_name(error)}};
}

} // namespace detail

template <class T> class Reply {
    using Slot = detail::ReplySlotOf<T>;
    using Value = std::conditional_t<std::is_void_v<T>, Unit, T>;

public:
    using value_type = T;

    Reply() = default;
    Reply(Reply const& other) noexcept
        : bits_(other.has_slot() ? other.bits_ & ~waiting_end : other.bits_)
    {
        if (has_slot()) {
            detail::add_sender(*slot());
        }
    }
    Reply(Reply&& other) noexcept : bits_(std::exchange(other.bits_, 0)) {}
    /// Converts between `Reply<void>` and `Reply<Unit>`.
    template <detail::OtherNothing<T> Other>
    Reply(Reply<Other> other) noexcept : bits_(std::exchange(other.bits_, 0))
    {}
    Reply& operator=(Reply other) noexcept
    {
        std::swap(bits_, other.bits_);
        return *this;
    }
    ~Reply() { release(); }

    static Reply create();

    // The same end once more, where a copy of the waiting end would be a sending one.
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

    // Waits for the answer; only in the actor, task or `main` that made it: panics elsewhere.
    Asking<T> wait(Duration timeout = default_ask_timeout) const;

    void send() requires detail::Nothing<T> { complete(Unit{}); }
    void ok() requires detail::Nothing<T> { complete(Unit{}); }
    template <class U>
        requires(!std::is_void_v<T> && std::is_convertible_v<U&&, Value>)
    void send(U&& value) { complete(static_cast<Value>(std::forward<U>(value))); }
    template <class E> void fail(E&& error)
    {
        complete(detail::to_ask_error(std::forward<E>(error)));
    }

    // A constant binding (`if let Some(reply) = kept`) answers, and stays as it is.
    void send() const requires detail::Nothing<T> { publish(Unit{}); }
    void ok() const requires detail::Nothing<T> { publish(Unit{}); }
    template <class U>
        requires(!std::is_void_v<T> && std::is_convertible_v<U&&, Value>)
    void send(U&& value) const { publish(static_cast<Value>(std::forward<U>(value))); }
    template <class E> void fail(E&& error) const
    {
        publish(detail::to_ask_error(std::forward<E>(error)));
    }

    String to_text() const { return String("Reply"); }

    // Somebody can be answered.
    explicit operator bool() const { return has_slot(); }
    friend bool operator==(Reply const& a, Reply const& b) { return a.slot() == b.slot(); }

    // For the runtime: a sending copy of a slot that already counts it.
    static Reply adopt(detail::ReplySlot* slot)
    {
        Reply reply;
        reply.bits_ = reinterpret_cast<std::uintptr_t>(slot);
        return reply;
    }
    // Null if it answers nobody.
    detail::ReplySlot* reply_slot() const { return has_slot() ? slot() : nullptr; }

private:
    template <class> friend class Reply;

    static constexpr std::uintptr_t waiting_end = 1;
    static constexpr std::uintptr_t already_sent = 2;

    bool has_slot() const { return (bits_ & ~std::uintptr_t{3}) != 0; }
    Slot* slot() const
    {
        auto* base = reinterpret_cast<detail::ReplySlot*>(bits_ & ~std::uintptr_t{3});
        return static_cast<Slot*>(base);
    }

    // False if nobody is left to answer.
    template <class U> bool publish(U&& value) const
    {
        if (!has_slot()) {
            if (bits_ == already_sent) {
                detail::warn_of_second_reply(nullptr);
            }
            return false;
        }
        Slot& target = *slot();
        if (!detail::begin_reply(target)) {
            detail::warn_of_second_reply(&target);
            return false;
        }
        target.result.emplace(std::forward<U>(value));
        detail::publish_reply(target);
        return true;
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
