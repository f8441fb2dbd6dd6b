// Implements the gate of one shard, the set of all gates, and the backoff of a failed request.

#include "commit/store_gate.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "store/grain_thresholds.hpp"

namespace janus::detail {

// -- StoreGate

Duration StoreGate::now() const noexcept
{
    return nanoseconds(runtime_.elapsed_nanoseconds());
}

// The holders give the store about a quarter of a second of work. The upper limit is two full
// batches, so that one can be filled while the other runs.
std::size_t StoreGate::max_holders() const noexcept
{
    constexpr Duration target_delay = milliseconds(250);
    constexpr std::int64_t min_permits = 32;
    std::int64_t const max_permits = std::clamp<std::int64_t>(
        gates_.max_permits_.load() / static_cast<std::int64_t>(gates_.shard_count()), 1,
        GrainThresholds::max_store_permits.as_signed());
    Duration const each = load_.time_per_request();
    std::int64_t const permits =
        each == Duration() ? max_permits / 2 : target_delay.nanoseconds() / each.nanoseconds();
    return static_cast<std::size_t>(std::min(std::max(permits, min_permits), max_permits));
}

std::size_t StoreGate::max_waiting() const noexcept
{
    bool const serves_all_shards = this == &gates_.stalled_lookups();
    return max_waiting_grains / (serves_all_shards ? 1 : gates_.shard_count());
}

bool StoreGate::try_acquire(StorePermit& permit, GrainContext const& grain, Reason reason)
{
    constexpr Duration min_restart_idle_time = seconds(1);
    bool const is_urgent = reason == Reason::urgent;
    bool const is_for_send = reason == Reason::send;
    JANUS_ASSERT(permit.state != StorePermit::held);
    LockGuard const guard(lock_);
    Window& window = window_of(permit, grain.type());
    if (window.holders == 0 && window.size > initial_window &&
        now() - window.idle_since > min_restart_idle_time) {
        window.size = initial_window;
    }
    if (permit.state == StorePermit::wanted) {
        auto const found = places_.find(&permit);
        if (found == places_.end()) {
            permit.state = StorePermit::held;
        } else if (is_urgent && !std::exchange(found->second->is_urgent, true)) {
            window.urgent_line.splice(window.urgent_line.end(), window.line, found->second);
        }
    } else if (busy_holders() < max_holders() && window.is_open() && !next_in_line()) {
        ++holders_;
        ++window.holders;
        permit.state = StorePermit::held;
    } else {
        Line& line = is_urgent ? window.urgent_line : window.line;
        line.push_back(
            {&permit, &window, &grain.cell(), now(), ++arrivals_, is_urgent, is_for_send});
        places_.emplace(&permit, std::prev(line.end()));
        waiting_sends_ += is_for_send ? 1 : 0;
        waiting_count_.store(places_.size(), std::memory_order_relaxed);
        permit.state = StorePermit::wanted;
        update_congestion();
    }
    return permit.state == StorePermit::held;
}

void StoreGate::release(StorePermit& permit, GrainType const& type) noexcept
{
    if (std::exchange(permit.state, StorePermit::none) == StorePermit::none) {
        return;
    }
    LockGuard const guard(lock_);
    if (auto const found = places_.find(&permit); found != places_.end()) {
        leave_line(found->second);
    } else {
        Window& window = window_of(permit, type);
        JANUS_ASSERT(holders_ > 0 && window.holders > 0);
        // A window grows only while most of it is in use (RFC 7661), and not while it is exceeded.
        window.size += window.holders * 2 > window.size && window.holders <= window.size ? 1 : 0;
        if (--window.holders == 0) {
            window.idle_since = now();
        }
        --holders_;
    }
    if (std::exchange(permit.has_reservation, false) && !reservations_.empty()) { // see `close`
        std::size_t const position = position_of_reservation(permit);
        if (position < reservations_.size() - waiting_reservations_) {
            granted_bytes_ -= reservations_[position].bytes;
        } else {
            --waiting_reservations_;
        }
        reservations_.erase(reservations_.begin() + static_cast<std::ptrdiff_t>(position));
    }
    serve_waiting();
}

std::size_t StoreGate::read_budget() const noexcept
{
    return gates_.read_budget() / gates_.shard_count();
}

// The n-th request may return an n-th of the budget, so rows of equal size stay within it. Rows of
// mixed sizes could reach ln(n) times as much, but only if they came in the worst order.
std::size_t StoreGate::max_row_bytes(StorePermit const& permit) noexcept
{
    if (permit.has_reservation) {
        return StoreRead::unlimited;
    }
    std::size_t const budget = read_budget();
    LockGuard const guard(lock_);
    std::size_t const unreserved = budget - std::min(granted_bytes_, budget);
    return std::max(unreserved / std::max<std::size_t>(busy_holders(), 1),
                    budget / GrainThresholds::max_store_permits());
}

bool StoreGate::try_reserve(StorePermit& permit, GrainContext const& grain, std::size_t bytes)
{
    JANUS_ASSERT(permit.state == StorePermit::held && bytes != 0);
    LockGuard const guard(lock_);
    if (!std::exchange(permit.has_reservation, true)) {
        reservations_.push_back({&permit, &grain.cell(), bytes});
        ++waiting_reservations_;
        if (granted_bytes_ != 0 && granted_bytes_ + bytes > read_budget()) {
            narrow_window(window_of(permit, grain.type()), bytes);
        }
        serve_waiting();
    }
    return position_of_reservation(permit) < reservations_.size() - waiting_reservations_;
}

void StoreGate::note_write(GrainType const& type, std::size_t bytes)
{
    if (bytes * GrainThresholds::max_store_permits() > read_budget()) {
        LockGuard const guard(lock_);
        for (bool const has_caller : {false, true}) {
            narrow_window(windows_[{&type, has_caller}], bytes);
        }
    }
}

// The caller holds the lock.
void StoreGate::narrow_window(Window& window, std::size_t row_bytes) const noexcept
{
    window.size = std::clamp(read_budget() / row_bytes, std::size_t{1}, window.size);
}

// The caller holds the lock.
std::size_t StoreGate::position_of_reservation(StorePermit const& permit) const noexcept
{
    auto const found = std::ranges::find(reservations_, &permit, &Reservation::permit);
    JANUS_ASSERT(found != reservations_.end());
    return static_cast<std::size_t>(found - reservations_.begin());
}

// Grants the reservations that fit, or one of any size, and then the permits that are free. A grain
// that waits for its reservation leaves the store to other types. The caller holds the lock.
void StoreGate::serve_waiting() noexcept
{
    for (; waiting_reservations_ != 0; --waiting_reservations_) {
        Reservation const& next = reservations_[reservations_.size() - waiting_reservations_];
        if (granted_bytes_ != 0 && granted_bytes_ + next.bytes > read_budget()) {
            break;
        }
        granted_bytes_ += next.bytes;
        wake(*next.cell);
    }
    while (auto const first = busy_holders() < max_holders() ? next_in_line() : std::nullopt) {
        ++holders_;
        ++(*first)->window->holders;
        wake(*(*first)->cell);
        leave_line(*first);
    }
    if (is_congested()) {
        update_congestion();
    }
}

// Returns the first of the grains whose window is open. The caller holds the lock.
std::optional<StoreGate::Line::iterator> StoreGate::next_in_line() noexcept
{
    if (places_.empty()) {
        return std::nullopt;
    }
    auto const rank = [](Line::iterator one) { return std::pair(!one->is_urgent, one->number); };
    std::optional<Line::iterator> first;
    for (auto& [key, window] : windows_) {
        Line& line = window.urgent_line.empty() ? window.line : window.urgent_line;
        if (!line.empty() && window.is_open() && (!first || rank(line.begin()) < rank(*first))) {
            first = line.begin();
        }
    }
    return first;
}

void StoreGate::leave_line(Line::iterator place) noexcept
{
    places_.erase(place->permit);
    waiting_sends_ -= place->is_for_send ? 1 : 0;
    (place->is_urgent ? place->window->urgent_line : place->window->line).erase(place);
    waiting_count_.store(places_.size(), std::memory_order_relaxed);
}

void StoreGate::close() noexcept
{
    LockGuard const guard(lock_);
    while (!places_.empty()) {
        Line::iterator const place = places_.begin()->second;
        ++holders_;
        ++place->window->holders;
        leave_line(place);
    }
    reservations_.clear();
    waiting_reservations_ = granted_bytes_ = 0;
    congested_cell_.store(nullptr);
}

// Only the work of sends counts, because admitted asks can keep the line long forever. Senders
// continue when half of that work is gone, as they do for a full mailbox. The caller holds the
// lock.
void StoreGate::update_congestion()
{
    constexpr Duration max_delay_for_sends = seconds(1);
    constexpr std::uint64_t requests_per_send = 2; // a load or a claim, and a commit
    bool const was_congested = is_congested();
    std::size_t const factor = was_congested ? 2 : 1;
    Duration const delay = std::max(
        load_.time_per_request() * static_cast<std::int64_t>(requests_per_send * waiting_sends_),
        load_.predict({requests_per_send}, now()));
    bool const is_behind =
        waiting_sends_ != 0 && (places_.size() * factor >= max_waiting() ||
                                delay * static_cast<std::int64_t>(factor) > max_delay_for_sends);
    if (is_behind && !was_congested) {
        if (store_cell_ == nullptr) {
            store_cell_ = &runtime_.allocate_unused_cell(0);
            store_cell_->kind.store(&unknown_kind, std::memory_order_relaxed);
            store_cell_->owner.store(Owner::none, std::memory_order_relaxed);
            store_cell_->signal_list.store(no_signals, std::memory_order_relaxed);
        }
        congested_cell_.store(store_cell_);
        gates_.publish_congestion();
        gates_.report_congestion(places_.size());
    } else if (was_congested && !is_behind) {
        congested_cell_.store(nullptr);
        gates_.publish_congestion();
        runtime_.release_waiting_senders(*store_cell_);
    }
}

bool StoreGate::admit(GrainContext const& grain, ReplySlot const& request, Need need)
{
    Duration const time = now();
    StoreLoad::Need whole{need.requests};
    if (need.permit != nullptr) {
        LockGuard const guard(lock_);
        Window const& own = window_of(*need.permit, grain.type());
        for (auto const& [key, window] : windows_) {
            if (&window != &own && (!window.is_open() || window.size < initial_window)) {
                continue; // the ask will pass this line
            }
            // Each waiting grain is assumed to need as many requests as the new one.
            whole.requests_ahead +=
                need.requests * (window.line.size() + window.urgent_line.size());
            if (!window.line.empty()) {
                whole.waited = std::max(whole.waited, time - window.line.front().since);
            }
        }
    }
    bool const is_full = need.permit != nullptr && waiting_count() >= max_waiting();
    Duration const delay = load_.predict(whole, time);
    Duration const left = time_left(request, time);
    if (!is_full && load_.admit(delay, left, time)) {
        return true;
    }
    auto const receiver = [&] {
        return fmt::format("grains of the type {}", shown_name(grain.type().name));
    };
    runtime_.overload.add(OverloadReport::Queue::store, grain.type().name, receiver, [&] {
        return is_full ? fmt::format("{} grains are waiting for the store", max_waiting())
                       : OverloadReport::delay_text("for the store", delay, left);
    });
    if (load_.has_backlog()) { // the store is then open
        load_.probe_if_stalled(grain.storage().store(), shard_, time);
    }
    return false;
}

// -- StoreGates

void StoreGates::set_shard_count(std::size_t count)
{
    JANUS_ASSERT(count <= std::numeric_limits<decltype(StorePermit::shard)>::max());
    if (others_.empty()) {
        for (std::size_t shard = 1; shard < count; ++shard) {
            others_.emplace_back(runtime_, *this, shard);
        }
        count_.store(count, std::memory_order_release);
    }
}

// An activity gets half of the memory that the MemoryGuard leaves for the work in progress. A load
// and its first turn take about four times as much as the row.
std::size_t StoreGates::read_budget() const noexcept
{
    return std::min(static_cast<std::size_t>(runtime_.memory_limit_bytes) / 10 / 4,
                    GrainThresholds::max_read_budget());
}

std::size_t StoreGates::small_row_bytes() const noexcept
{
    return read_budget() / GrainThresholds::max_store_permits();
}

void StoreGates::close() noexcept
{
    for (std::size_t shard = 0; shard < shard_count(); ++shard) {
        (*this)[shard].close();
    }
    stalled_lookups_.close();
    migrations_.close();
    publish_congestion();
}

bool StoreGates::is_congested_cell(Cell const& cell) noexcept
{
    for (std::size_t shard = 0; shard < shard_count(); ++shard) {
        if ((*this)[shard].congested_cell() == &cell) {
            return true;
        }
    }
    return stalled_lookups_.congested_cell() == &cell;
}

void StoreGates::publish_congestion() noexcept
{
    LockGuard const guard(lock_);
    Cell* any = stalled_lookups_.congested_cell();
    for (std::size_t shard = 0; shard < shard_count() && any == nullptr; ++shard) {
        any = (*this)[shard].congested_cell();
    }
    runtime_.congested_store.store(any);
}

// A steady sender pauses and continues every second, which counts as one period of congestion.
void StoreGates::report_congestion(std::size_t waiting_grains)
{
    constexpr Duration time_between_periods = minutes(1);
    LockGuard const guard(lock_);
    std::optional<Duration> const last =
        std::exchange(last_congestion_, nanoseconds(runtime_.elapsed_nanoseconds()));
    if (!last || *last_congestion_ - *last >= time_between_periods) {
        runtime_.log().write(LogLevel::warning,
                             fmt::format("backpressure: actors that send to inactive grains are "
                                         "paused, because {} grains are waiting for the store",
                                         waiting_grains));
    }
}

// -- StoreRetry

StoreRetry::~StoreRetry()
{
    if (backoff_.has_begun()) {
        grain_.storage().outage().remove_retry({shard_, access_});
        grain_.runtime().end_pending();
    }
}

void StoreRetry::back_off(StoreFailure const& failure)
{
    StoreOutage& outage = grain_.storage().outage();
    if (!backoff_.has_begun()) {
        grain_.runtime().begin_pending();
        shard_ = grain_.store_shard();
        outage.add_retry({shard_, access_});
    }
    outage.note_failure({shard_, access_}, grain_.text(), failure);
    pause_.emplace(grain_.cell(), backoff_.next(grain_.runtime().random()));
}

} // namespace janus::detail
