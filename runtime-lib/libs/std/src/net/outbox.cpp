// Queues the messages of a socket, applies its policy for a slow peer, and writes the queues of
// many sockets in batches.
#include "net/outbox.hpp"

#include "message/mailbox/backpressure.hpp"
#include "net/network.hpp"

namespace janus::detail {

// -- the flusher

void Flusher::add(std::shared_ptr<Outbox> outbox)
{
    mark_active();
    LockGuard const guard(lock_);
    waiting_.emplace_back(std::move(outbox), clock());
    if (waiting_.size() == 1) {
        wake(cell());
    }
}

// This clock excludes the time spent in writes. Otherwise a long pass would make the next one
// overdue at once, and actors would have no time to fill a batch.
std::int64_t Flusher::clock() const
{
    return cell().runtime->elapsed_nanoseconds() - writing_;
}

bool Flusher::has_work() noexcept
{
    LockGuard const guard(lock_);
    return !waiting_.empty();
}

std::shared_ptr<Outbox> Flusher::dequeue(std::int64_t added_until)
{
    std::shared_ptr<Outbox> first;
    if (LockGuard const guard(lock_); !waiting_.empty() && waiting_.front().second <= added_until) {
        first = std::move(waiting_.front().first);
        waiting_.pop_front();
    }
    return first;
}

Turn Flusher::work()
{
    constexpr std::int64_t max_delay_ns = 4'000'000; // while actors keep sending
    bool const is_active = has_more_.exchange(false, std::memory_order_relaxed);
    std::int64_t const now = clock();
    // Write eight outboxes per turn, and then only the outboxes that have waited for three times
    // the usual delay, so that other actors can run without delaying the writes for too long. An
    // outbox waits for that usual delay only while actors keep sending.
    for (int written = 0; auto const outbox = dequeue(now - (written >= 8 ? 3 * max_delay_ns
                                                             : is_active  ? max_delay_ns
                                                                          : 0));
         ++written) {
        outbox->write_if_possible();
    }
    writing_ += clock() - now;
    current().worker->others_first.store(true, std::memory_order_relaxed);
    current().worker->push_back(cell());
    return Turn::over;
}

// -- the outbox

void Outbox::send(Outgoing const& message)
{
    LockGuard const guard(lock_);
    if (is_open_ && is_full()) {
        on_full();
    }
    if (!is_open_) {
        return;
    }
    cell_.cell->runtime->get<NetMetrics>().socket_messages.increment("sent");
    std::size_t const before = bytes_.size();
    if (message.is_framed) {
        bytes_ += message.data;
    } else {
        framing->write(bytes_, message);
    }
    if (settings.slow == NetSlow::drop_oldest) {
        sizes_.push_back(bytes_.size() - before);
    }
    // Reporting only at each step keeps the cost away from most messages.
    if (constexpr std::size_t step = Connection::min_progress_bytes;
        before / step != bytes_.size() / step) {
        connection_->set_queued_bytes(bytes_.size());
    }
    bool const waits = settings.slow == NetSlow::wait && is_full();
    if (waits) { // Apply the same backpressure as a full mailbox does.
        cell_.cell->backlog = one_message * MailboxLimits().messages;
        pause_before_next_message(cell_);
    }
    if (waits || flusher_ == nullptr || cell_.cell->runtime->is_stopping()) {
        wake(*cell_.cell);
    } else if (before == 0) {
        flusher_->add(shared_from_this());
    } else {
        flusher_->mark_active();
    }
}

void Outbox::send_reply(std::string_view frame)
{
    LockGuard const guard(lock_);
    if (!is_open_) {
        return;
    }
    if (replies_.empty() && !is_congested()) {
        connection_->write(frame);
        return;
    }
    if (replies_.size() >= Connection::chunk_size) {
        replies_.clear();
    }
    replies_ += frame;
}

void Outbox::send_ping()
{
    LockGuard const guard(lock_);
    if (is_open_ && !is_congested()) {
        connection_->write(framing->ping());
        bytes_since_ping_ = 0;
        ++unanswered_pings_;
    }
}

void Outbox::on_pong()
{
    LockGuard const guard(lock_);
    if (unanswered_pings_ != 0 && --unanswered_pings_ == 0) {
        unconfirmed_bytes_ = bytes_since_ping_;
    }
}

std::size_t Outbox::unconfirmed_bytes()
{
    LockGuard const guard(lock_);
    return unconfirmed_bytes_;
}

void Outbox::write_if_possible()
{
    LockGuard const guard(lock_);
    if (is_open_ && connection_->stream().unsent() == 0) {
        write_out();
    }
}

void Outbox::on_full()
{
    // Backpressure cannot pause a sender that is in a loop or that other actors wait for, so even
    // `wait` needs a hard limit.
    constexpr std::size_t max_excess = std::size_t{64} << 20;
    auto const limit = static_cast<std::size_t>(std::max<std::int64_t>(settings.outbox, 0));
    NetMetrics& metrics = cell_.cell->runtime->get<NetMetrics>();
    if (connection_->stream().unsent() == 0) {
        write_out(); // The peer is keeping up, and only the flush is late.
    } else if (settings.slow == NetSlow::drop_oldest) {
        // Free a quarter of the queue at a time, because erasing moves the remaining bytes.
        std::size_t dropped = 0;
        auto next = sizes_.begin();
        while (bytes_.size() - dropped > limit - limit / 4) {
            dropped += *next++;
        }
        metrics.socket_messages.add(static_cast<double>(next - sizes_.begin()), "dropped");
        sizes_.erase(sizes_.begin(), next);
        bytes_.erase(0, dropped);
    } else if (settings.slow == NetSlow::close || bytes_.size() > limit + max_excess) {
        metrics.connections_evicted.increment("slow");
        end(NetEvent::Closed{"too slow", policy_violation}, /*at_once=*/true);
    }
}

void Outbox::write_out()
{
    if (!replies_.empty()) {
        unsent_ += replies_.size();
        connection_->write(std::exchange(replies_, {}));
    }
    if (!bytes_.empty()) {
        connection_->set_queued_bytes(0);
        connection_->write(bytes_);
        unsent_ += bytes_.size();
        unconfirmed_bytes_ += bytes_.size();
        bytes_since_ping_ += bytes_.size();
        if (connection_->idle_since != no_deadline) {
            // A client that only receives does not count as idle while data is sent to it.
            connection_->idle_since = now_milliseconds(*cell_.cell) + Connection::stall_timeout_ms;
        }
    }
    // A large buffer is freed, so that an idle socket holds little memory.
    if (constexpr std::size_t max_kept_bytes = 2'048; bytes_.capacity() > max_kept_bytes) {
        std::string().swap(bytes_);
    } else {
        bytes_.clear();
    }
    sizes_ = std::vector<std::size_t>();
    cell_.cell->backlog.store(0, std::memory_order_relaxed);
}

void Outbox::end(std::optional<NetEvent::Closed> reason, bool at_once)
{
    if (connection_ == nullptr) {
        return;
    }
    if (at_once) {
        connection_->stream().abort();
    }
    if (is_open_.exchange(false)) {
        bytes_ += framing->closing_bytes(reason.value_or(NetEvent::Closed{{}, normal_closure}));
        write_out();
        connection_->stream().finish();
    }
    reason_ = reason_ ? reason_ : std::move(reason);
    has_new_state_ = true;
    wake(*cell_.cell);
}

void Outbox::close(NetEvent::Closed reason)
{
    LockGuard const guard(lock_);
    end(std::move(reason), /*at_once=*/false);
}

void Outbox::abort(NetEvent::Closed reason)
{
    LockGuard const guard(lock_);
    end(std::move(reason), /*at_once=*/true);
}

void Outbox::finish()
{
    LockGuard const guard(lock_);
    end({}, /*at_once=*/false);
}

bool Outbox::poll_sent()
{
    LockGuard const guard(lock_);
    bool const is_empty =
        connection_ == nullptr || bytes_.size() + connection_->stream().unsent() == 0;
    if (!is_empty && std::ranges::count(waiting_, &current_cell()) == 0) {
        waiting_.push_back(&current_cell());
        wake(*cell_.cell);
    }
    return is_empty;
}

bool Outbox::is_due()
{
    LockGuard const guard(lock_);
    bool const has_backlog = !replies_.empty() || !bytes_.empty() || !waiting_.empty();
    return has_new_state_ || (has_backlog && connection_->stream().unsent() == 0);
}

std::optional<NetEvent::Closed> Outbox::flush()
{
    LockGuard const guard(lock_);
    has_new_state_ = false;
    if (connection_->stream().unsent() == 0) {
        write_out();
        for (Cell* const cell : std::exchange(waiting_, {})) {
            wake(*cell);
        }
    }
    return reason_;
}

void Outbox::on_message_received()
{
    LockGuard const guard(lock_);
    connection_->idle_since = no_deadline;
}

Outbox::Backlog Outbox::check_backlog()
{
    LockGuard const guard(lock_);
    std::size_t const before = std::exchange(unsent_, connection_->backlog());
    if (!std::exchange(had_backlog_, unsent_ != 0)) {
        return Backlog::none;
    }
    return unsent_ < before ? Backlog::draining : Backlog::stalled;
}

void Outbox::detach()
{
    LockGuard const guard(lock_);
    is_open_ = false;
    connection_ = nullptr;
    std::string().swap(bytes_);
    for (Cell* const cell : std::exchange(waiting_, {})) {
        wake(*cell);
    }
}

} // namespace janus::detail
