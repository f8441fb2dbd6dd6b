#include "commit/stored_state.hpp"

#include <algorithm>
#include <utility>

#include "codec/change_log.hpp"
#include "store/checksum.hpp"
#include "values/assertion.hpp"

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
    size_ = row.bytes.size();
    was_loaded_ = row.has_fields();
    return folded != Folded::damaged;
}

void StoredState::begin(LiveState& state, std::string_view loaded)
{
    snapshot_ = state.encoded();
    size_ = snapshot_.size();
    checksum_ = snapshot_ == loaded ? checksum_ : 0;
    if (was_loaded_) {
        note_in_row(state);
    }
}

void StoredState::restart(std::string initial)
{
    *this = {};
    snapshot_ = std::move(initial);
    size_ = snapshot_.size();
}

void StoredState::adopt(LiveState& state, std::string loaded)
{
    snapshot_ = std::move(loaded);
    size_ = snapshot_.size();
    checksum_ = 0;
    note_in_row(state);
    advance_baseline(state, Moment::at_rest);
}

void StoredState::note_in_row(LiveState const& state)
{
    if (copy_ == Copy::required && state.begins_turns_unchanged()) {
        copy_ = Copy::until_baseline;
    }
}

void StoredState::drop_copy()
{
    copy_ = Copy::dropped;
    std::string().swap(snapshot_);
    std::string().swap(log_->changes);
    log_->numbers.clear();
}

// The state must equal what is stored.
void StoredState::advance_baseline(LiveState& state, Moment moment)
{
    if (moment != Moment::at_rest || size_ < GrainThresholds::large_state_bytes()) {
        return;
    }
    if (log_ == nullptr) {
        log_ = std::make_unique<Log>();
    } else if (!std::exchange(log_->is_open, false)) {
        return;
    }
    std::string().swap(log_->written);
    log_->baseline.advance(state);
    if (copy_ == Copy::until_baseline) {
        drop_copy();
    }
}

bool StoredState::has_changed(LiveState& state, Moment moment)
{
    // A snapshot needs fewer copies than a change that replaces most of a huge state.
    std::optional<std::string> operations =
        log_ ? log_->baseline.changes(state,
                                      std::max(size_ / 2, GrainThresholds::huge_state_bytes()))
             : std::nullopt;
    if (!operations && copy_ == Copy::dropped) {
        log_ = nullptr; // nothing is left to compare with until the next write
        next_ = state.encoded();
        return true;
    }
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
           size_ + log_->bytes + log_->count * row_overhead + size <
               std::max(size_, min_state_bytes) * GrainThresholds::max_log_percent() / 100;
}

void StoredState::write(LiveState& state, Moment moment, StoreWrite& write,
                        std::size_t min_state_bytes)
{
    std::string& bytes = write.bytes.edit();
    // A change without operations must not supersede one that has some.
    write.appends = may_append(next_.size(), min_state_bytes) && !(next_.empty() && log_->is_open);
    if (write.appends) {
        bytes = change_of(next_, std::exchange(log_->is_open, true));
        if (copy_ != Copy::dropped) {
            log_->changes += bytes;
        }
        ++log_->count;
        log_->bytes += bytes.size();
        log_->written = std::exchange(next_, {});
    } else {
        write_snapshot(state, moment, bytes);
    }
    write.checksum = checksum_ = checksum_of(bytes, write.appends ? checksum_ : 0);
    advance_baseline(state, moment);
}

void StoredState::write_snapshot(LiveState& state, Moment moment, std::string& bytes)
{
    if (log_ != nullptr || next_.empty()) {
        size_ += log_ != nullptr ? log_->bytes + next_.size() : 0; // see `expected_bytes`
        log_ = nullptr;
        std::string().swap(snapshot_);
        std::string().swap(next_);
        next_ = state.encoded();
    }
    size_ = next_.size();
    if (size_ < GrainThresholds::large_state_bytes()) {
        constexpr std::size_t usual_trailer_bytes = 128; // so that `add_trailer` copies nothing
        bytes.reserve(size_ + usual_trailer_bytes);
        bytes.append(next_);
        snapshot_ = std::move(next_);
        next_.clear();
        copy_ = copy_ == Copy::dropped ? Copy::until_baseline : copy_;
        return;
    }
    bytes = std::move(next_);
    next_.clear();
    note_in_row(state);
    // The copy of a huge state is made again only if another turn needs it.
    bool const is_needed = copy_ == Copy::required ||
                           (copy_ == Copy::for_undo && size_ < GrainThresholds::huge_state_bytes());
    std::string().swap(snapshot_);
    if (moment == Moment::at_rest && !is_needed) {
        copy_ = Copy::dropped;
    } else {
        snapshot_ = bytes;
        copy_ = copy_ == Copy::dropped ? Copy::until_baseline : copy_;
    }
}

void StoredState::add_trailer(StoreWrite& write, std::string_view trailer)
{
    write.bytes.edit() += trailer;
    write.checksum = checksum_ = checksum_of(trailer, checksum_);
}

void StoredState::prepare_roll_back(LiveState& state)
{
    if (copy_ == Copy::dropped) {
        snapshot_ = state.encoded();
        if (snapshot_.size() < GrainThresholds::huge_state_bytes()) {
            snapshot_.shrink_to_fit(); // the spare room of a huge one is never touched
        }
        // The change after an open one would supersede operations that the new copy includes.
        if (auto const operations = log_ != nullptr && !log_->is_open
                                        ? log_->baseline.number_elements(state, log_->numbers)
                                        : std::nullopt) {
            log_->changes = change_of(*operations, false);
        } else {
            log_ = nullptr;
            checksum_ = 0;
        }
    }
    if (copy_ != Copy::required) {
        copy_ = Copy::for_undo;
    }
}

void StoredState::trim()
{
    log_->baseline.trim();
    if (copy_ == Copy::for_undo && !log_->is_open) {
        drop_copy();
    }
}

void StoredState::roll_back(LiveState& state, std::function<void(std::string_view)> const& decode)
{
    next_.clear();
    if (log_ == nullptr || log_->is_open) {
        decode(rewind());
        return;
    }
    JANUS_ASSERT(copy_ != Copy::dropped);
    std::string folded = snapshot_ + log_->changes;
    ElementNumbers numbers = log_->numbers;
    fold_changes(folded, nullptr, &numbers);
    decode(folded);
    log_->baseline.restart_journals(state, folded, numbers);
}

std::string const& StoredState::rewind()
{
    JANUS_ASSERT(copy_ != Copy::dropped);
    if (auto const log = std::move(log_); log != nullptr && !log->changes.empty()) {
        fold_changes(snapshot_ += log->changes, nullptr,
                     log->numbers.empty() ? nullptr : &log->numbers);
        size_ = snapshot_.size();
        checksum_ = 0;
    }
    return snapshot_;
}

} // namespace janus::detail
