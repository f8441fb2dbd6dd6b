#pragma once
// resume_after<E...>(message, handling) implements `@resume(E)` on an arm. If an error of a listed
// type escapes, the message is dropped and its caller gets the error. The actor keeps its state,
// and no crash is counted. Other exceptions propagate. Use it only in a message handler.

#include <algorithm>
#include <concepts>
#include <string_view>
#include <type_traits>
#include <utility>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/error.hpp>
#include <janus/log.hpp>
#include <janus/mailbox.hpp>
#include <janus/reply.hpp>
#include <janus/task.hpp>
#include <janus/values/reflection/type_info.hpp>

namespace janus {

namespace detail {

// Returns whether the error is of type `E`. Every error is of type `Error`.
template <class E> bool is_error_of(Error const& error)
{
    if constexpr (std::is_same_v<E, Error>) {
        return true;
    } else {
        // Two types may have a case of one name, so names decide only if the type is unknown.
        if (!error.declared_value().is_empty()) {
            return error.declared_value().as<E>() != nullptr;
        }
        auto const& names = type_info<E>::cases;
        return std::find(names.begin(), names.end(), std::string_view(error.name().view())) !=
               names.end();
    }
}

// Call it from a `catch` block. The handler of a post crashes instead, so that the post is retried.
template <class M> void drop_failed_message(M& message, Error const& error)
{
    if (ReplySlot const* const slot = request_slot(current_cell().request); slot && slot->is_post) {
        throw;
    }
    log::warn(String("resumed after the error ") + error.name());
    if (ReplySlot* const slot = share_acknowledgement(current_cell())) {
        Reply<void>::adopt(slot).fail(error);
    }
    // A `Reply` that the arm has not taken from the message fails like one that it has taken.
    AskError const crashed{AskError::ActorCrashed{}};
    AskError const* const outer = std::exchange(current().drop_reason, &crashed);
    {
        [[maybe_unused]] M const dropped = std::move(message);
    }
    current().drop_reason = outer;
}

} // namespace detail

/// Runs an arm that does not wait, and drops `message` if one of `Errors` escapes from the arm.
template <class... Errors, class M, std::invocable Handling>
void resume_after(M& message, Handling handling)
{
    try {
        handling();
    } catch (Cancelled const&) {
        throw;
    } catch (EscapedError const& escaped) {
        if (!(detail::is_error_of<Errors>(escaped.error()) || ...)) {
            throw;
        }
        detail::drop_failed_message(message, escaped.error());
    }
}

/// Works like the other overload, for an arm that waits.
template <class... Errors, class M> Task<> resume_after(M& message, Task<> handling)
{
    try {
        // Owning the task here destroys the arm's variables during unwinding, as in a plain arm.
        Task<> own = std::move(handling);
        co_await own;
    } catch (Cancelled const&) {
        throw;
    } catch (EscapedError const& escaped) {
        if (!(detail::is_error_of<Errors>(escaped.error()) || ...)) {
            throw;
        }
        detail::drop_failed_message(message, escaped.error());
    }
}

} // namespace janus
