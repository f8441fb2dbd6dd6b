// The requests of threads that run no actor: how each begins and ends, and the node's table of
// pending requests, whose threads time them out and run their callbacks.

#include "message/external_requests.hpp"

#include <cstdlib>

#include <fmt/format.h>

#include <janus/values/panic.hpp>

#include "message/dead_letter.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "observe/output.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

namespace {

// A callback that asks again after every error would otherwise recurse until the stack overflows.
constexpr int max_nested_refusals = 100;
thread_local constinit int refusals_in_progress = 0; // since the outermost one began
thread_local constinit ExternalRequests const* served_by_this_thread = nullptr;

} // namespace

// -- one request

bool ExternalRequest::try_begin(std::shared_ptr<ExternalRequest> const& self, Address to,
                                Duration timeout)
{
    if (to.cell != nullptr) {
        to.cell->runtime->refuse_if_inherited(); // before taking a lock that the parent may hold
        self->runtime_ = to.cell->runtime;
        self->slot_.deadline = self->runtime_->elapsed_milliseconds() + timeout.millis();
        if (self->runtime_->get<ExternalRequests>().try_add(self)) {
            self->self_ = self;
            self->slot_.listener = self.get();
            return true;
        }
    }
    self->state_ = State::refused;
    int const earlier = refusals_in_progress++;
    if (earlier < max_nested_refusals || self->kind_ != CallbackKind::deferred) {
        self->run_callback();
    } else if (earlier == max_nested_refusals) {
        log_for_host(self->runtime_, "a callback keeps asking although its system has stopped or "
                                     "its reference is empty, so it is no longer called");
    }
    if (earlier == 0) {
        refusals_in_progress = 0;
    }
    return false;
}

void ExternalRequest::send(std::shared_ptr<ExternalRequest> const& self, Address to,
                           Envelope* message, Duration timeout)
{
    // The span comes first, because another thread may end a request as soon as it has begun.
    if (to.cell != nullptr && to.cell->runtime->spans != nullptr) {
        begin_ask_span(*to.cell->runtime, *message, self->slot_);
    }
    if (!try_begin(self, to, timeout)) {
        drop_undelivered(to, message, Delivery::dead);
        return;
    }
    post_request(to, message, self->slot_);
}

void ExternalRequest::check_may_block(char const* function)
{
    if (this_thread().worker != nullptr) {
        panic("", fmt::format("{} would block a worker thread; inside an actor or a task, use the "
                              "form that is awaited",
                              function));
    }
}

// The thread keeps its own deadline, so that a program which only blocks needs no thread for that.
// Neither could a simulation have one.
void ExternalRequest::wait()
{
    if (state() == State::pending) {
        runtime_->block_until([this] { return state() != State::pending; }, slot_.deadline);
        end(State::timed_out);
    }
}

// The slot cannot record a timeout itself, because a grain may hold its reply back for any time.
void ExternalRequest::end(State outcome) noexcept
{
    State expected = state();
    if (expected != State::pending || runtime_ == nullptr) { // without a node, it has never begun
        return;
    }
    if (outcome != State::replied) {
        abandon(slot_); // first, so that no handler starts after the caller has seen the error
    }
    if (state_.compare_exchange_strong(expected, outcome)) {
        runtime_->get<ExternalRequests>().finish(*this);
    }
}

AskError ExternalRequest::error() const
{
    JANUS_ASSERT(state() != State::pending && state() != State::replied);
    if (state() == State::refused) {
        return AskError{AskError::ActorDead{}};
    }
    return state() == State::timed_out ? AskError{AskError::Timeout{}}
                                       : AskError{AskError::Cancelled{}};
}

void ExternalRequest::run_callback() noexcept
try {
    call();
} catch (std::exception const& error) {
    log_for_host(runtime_, fmt::format("the callback of an ask has thrown: {}", error.what()));
} catch (...) {
    log_for_host(runtime_, "the callback of an ask has thrown");
}

void ExternalRequest::answered() noexcept
{
    std::shared_ptr<ExternalRequest> const last_use = std::move(self_);
    end(State::replied);
}

// -- the pending requests of a node

bool ExternalRequests::try_add(std::shared_ptr<ExternalRequest> const& request)
{
    std::int64_t const deadline = request->slot_.deadline;
    LockGuard const guard(lock_);
    if (is_closed_) {
        return false;
    }
    if (request->kind_ != CallbackKind::unblocks && !timeout_thread_) {
        timeout_thread_.emplace([this] { return serve_timeouts(); });
    }
    if (request->kind_ == CallbackKind::deferred && !callback_thread_) {
        callback_thread_.emplace([this] { return run_callbacks(); });
    }
    if (timeout_thread_ && deadline < next_check_) {
        next_check_ = deadline;
        wakes_.wake_one();
    }
    pending_.emplace_hint(pending_.end(), std::pair(deadline, request.get()), request);
    return true;
}

// The request leaves `pending_` last, because `close` lets the node be destroyed after that.
void ExternalRequests::finish(ExternalRequest& request) noexcept
{
    if (request.kind_ == CallbackKind::unblocks) {
        runtime_.nudge();
    } else if (request.kind_ == CallbackKind::immediate) {
        request.run_callback();
    }
    LockGuard const guard(lock_);
    auto const entry = pending_.extract({request.slot_.deadline, &request});
    if (request.kind_ == CallbackKind::deferred) {
        ended_.push_back(std::move(entry.mapped()));
        if (ended_.size() == 1) {
            callback_thread_->notify();
        }
    }
}

void ExternalRequests::refuse_stop_from_callback() const noexcept
{
    if (served_by_this_thread == this) {
        process_output().error("janus: the callback of an ask must not stop or destroy its system; "
                               "leave that to another thread\n");
        std::abort();
    }
}

void ExternalRequests::close()
{
    {
        LockGuard const guard(lock_);
        is_closed_ = true;
    }
    end_until(TimerWheel::never, ExternalRequest::State::cancelled);
    wakes_.wake_all();
    timeout_thread_.reset();
    callback_thread_.reset();
}

// Returns when no request with such a deadline is left, even if another thread is finishing one.
void ExternalRequests::end_until(std::int64_t deadline, ExternalRequest::State outcome)
{
    for (;;) {
        std::shared_ptr<ExternalRequest> first;
        {
            LockGuard const guard(lock_);
            if (next_check_ > deadline) {
                return;
            }
            if (pending_.empty() || pending_.begin()->first.first > deadline) {
                next_check_ = pending_.empty() ? TimerWheel::never : pending_.begin()->first.first;
                return;
            }
            first = pending_.begin()->second;
        }
        first->end(outcome);
    }
}

// Ends the overdue requests, and sleeps until the next deadline. Returns false after `close`.
bool ExternalRequests::serve_timeouts()
{
    std::uint32_t const epoch = wakes_.epoch();
    std::int64_t const now = runtime_.elapsed_milliseconds();
    end_until(now, ExternalRequest::State::timed_out);
    Duration time_left;
    {
        LockGuard const guard(lock_);
        if (is_closed_) {
            return false;
        }
        time_left = clamped_milliseconds(next_check_ - now);
    }
    if (time_left > Duration()) {
        wakes_.sleep_for(epoch, time_left.nanoseconds() / 1'000);
    }
    return true;
}

// Returns false if no callback was queued.
bool ExternalRequests::run_callbacks()
{
    served_by_this_thread = this;
    std::vector<std::shared_ptr<ExternalRequest>> ended;
    {
        LockGuard const guard(lock_);
        ended.swap(ended_);
    }
    for (auto const& request : ended) {
        request->run_callback();
    }
    return !ended.empty();
}

} // namespace janus::detail
