#include "commit/stored_state.hpp"

#include <algorithm>
#include <utility>

#include "codec/change_log.hpp"
#include "store/checksum.hpp"

namespace janus::detail {

bool StoredState::load(StoreRow& row)
{
    if (row.checksum != 0 && (!row.has_state || row.checksum != checksum_of(row.bytes))) {
        return false;
    }
    Folded const folded = fold_changes(row.bytes, &row.layout);
    // A checksum of 0 forces a snapshot. That is needed after folding, which renumbers the
    // elements.
    checksum_ = folded == Folded::nothing ? row.checksum : 0;
    return folded != Folded::damaged;
}

void StoredState::begin(LiveState& state, std::string_view loaded)
{
    snapshot_ = state.encoded();
    checksum_ = snapshot_ == loaded ? checksum_ : 0;
}

void StoredState::restart(std::string initial)
{
    *this = {};
    snapshot_ = std::move(initial);
}

void StoredState::adopt(LiveState& state, std::string loaded)
{
    snapshot_ = std::move(loaded);
    checksum_ = 0;
    advance_baseline(state, Moment::at_rest);
}

// The state must equal what is stored.
void StoredState::advance_baseline(LiveState& state, Moment moment)
{
    if (moment != Moment::at_rest || snapshot_.size() < GrainThresholds::large_state_bytes()) {
        return;
    }
    if (log_ == nullptr) {
        log_ = std::make_unique<Log>();
    } else if (!std::exchange(log_->is_open, false)) {
        return;
    }
    std::string().swap(log_->written);
    log_->baseline.advance(state);
}

bool StoredState::has_changed(LiveState& state, Moment moment)
{
    std::optional<std::string> operations = log_ ? log_->baseline.changes(state) : std::nullopt;
    std::string const& stored = operations ? log_->written : rewind();
    std::string next = operations ? *std::move(operations) : state.encoded();
    if (next != stored) {
        next_ = std::move(next);
        return true;
    }
    next_.clear(); // an earlier call may have found a change that was never written
    advance_baseline(state, moment);
    return false;
}

// A state takes at most about twice its size in the store, and the cost of a snapshot is amortised
// over as many bytes of changes. A state that is known to have grown would gain little from one.
bool StoredState::may_append(std::size_t size, std::size_t min_state_bytes) const
{
    constexpr std::size_t row_overhead = 32; // about what an engine adds to each change
    return log_ != nullptr && checksum_ != 0 &&
           snapshot_.size() + log_->changes.size() + log_->count * row_overhead + size <
               std::max(snapshot_.size(), min_state_bytes) * GrainThresholds::max_log_percent() /
                   100;
}

void StoredState::write(LiveState& state, Moment moment, StoreWrite& write,
                        std::size_t min_state_bytes)
{
    std::string next = std::exchange(next_, {});
    // A change without operations must not supersede one that has some.
    write.appends = may_append(next.size(), min_state_bytes) && !(next.empty() && log_->is_open);
    if (write.appends) {
        write.bytes = change_of(next, std::exchange(log_->is_open, true));
        log_->changes += write.bytes.str();
        ++log_->count;
        log_->written = std::move(next);
    } else {
        snapshot_ = log_ != nullptr || next.empty() ? state.encoded() : std::move(next);
        log_ = nullptr;
        constexpr std::size_t usual_trailer_bytes = 128; // so that `add_trailer` copies nothing
        write.bytes.edit().reserve(snapshot_.size() + usual_trailer_bytes);
        write.bytes.edit() = snapshot_;
    }
    write.checksum = checksum_ = checksum_of(write.bytes.str(), write.appends ? checksum_ : 0);
    advance_baseline(state, moment);
}

void StoredState::add_trailer(StoreWrite& write, std::string_view trailer)
{
    write.bytes.edit() += trailer;
    write.checksum = checksum_ = checksum_of(trailer, checksum_);
}

void StoredState::roll_back(LiveState& state, std::function<void(std::string_view)> const& decode)
{
    next_.clear();
    if (log_ == nullptr || log_->is_open) {
        decode(rewind());
        return;
    }
    std::string folded = snapshot_ + log_->changes;
    ElementNumbers numbers;
    fold_changes(folded, nullptr, &numbers);
    decode(folded);
    log_->baseline.restart_journals(state, folded, numbers);
}

std::string const& StoredState::rewind()
{
    if (auto const log = std::move(log_); log != nullptr && log->count != 0) {
        fold_changes(snapshot_ += log->changes);
        checksum_ = 0;
    }
    return snapshot_;
}

} // namespace janus::detail
