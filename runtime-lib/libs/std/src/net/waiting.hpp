#pragma once
// Helpers with which an actor or a task waits for the network without blocking a worker.

#include <janus/net.hpp>

#include "message/mailbox/backpressure.hpp"
#include "message/runtime.hpp"
#include "task/until.hpp"
#include "values/error_text.hpp"

namespace janus::detail {

// Waits until an overfilled receiver has capacity again. Yields false at the deadline.
inline auto until_capacity(Address full, Deadline deadline)
{
    return until([&sender = current_cell(), full] { return capacity_or_wait(sender, full); },
                 deadline);
}

// A scope guard. Its deleter also runs when a suspended coroutine is destroyed.
using AtExit = std::shared_ptr<void>;

// Thrown when a network operation fails. Public functions convert it with `as_result`.
struct NetFailure {
    NetError error;
};

template <class Case> [[noreturn]] void fail_with(Case error)
{
    throw NetFailure{{std::move(error)}};
}

[[noreturn]] inline void fail_because(std::string const& why)
{
    fail_with(NetError::Failed{String(why)});
}

template <class T> NetTask<T> as_result(Task<T> step)
{
    try {
        if constexpr (std::is_void_v<T>) {
            co_await step;
            co_return ok;
        } else {
            T value = co_await step;
            co_return value;
        }
    } catch (NetFailure const& failure) {
        co_return failure.error;
    } catch (Cancelled const&) {
        throw;
    } catch (EscapedError const& escaped) { // An accept function has failed.
        co_return NetError{NetError::Failed{error_with_details(escaped.error())}};
    } catch (ClusterError const& error) { // An address or a certificate is unusable.
        co_return NetError{NetError::Failed{String(error.what()).replace("\n", ". ")}};
    }
}

} // namespace janus::detail
