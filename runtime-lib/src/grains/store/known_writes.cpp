#include "store/known_writes.hpp"

#include <algorithm>
#include <utility>

#include "store/recent_writes.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// A little less than the second after which an idle engine wakes.
constexpr Duration known_writes_check_interval = milliseconds(900);
// A member has forgotten a write of this age, unless it has used the row again.
constexpr Duration max_write_back_age = RecentWrites::aging_period * 2;
// The precision with which the age of a loss is known.
constexpr Duration write_sampling_interval = seconds(30);

} // namespace

// The commits of a batch share one transaction, so one commit with fields stands for all of them.
void KnownWrites::note(BatchingStore::Requests requests)
{
    using Kind = BatchingStore::Call;
    StoreWrite const* with_fields = nullptr;
    for (BatchingStore::Request const& request : requests) {
        StoreWrite const& write = request.write;
        StoreRow const& row = request.load_result.row;
        // A process reads a row before it deletes it, and claims a row in order to give it away.
        if (row.etag != 0 && (!row.has_fields() || row.owner != owner_)) {
            allow_deletion(write.key, row.etag);
        }
        // A blind claim that has not taken the row is only a read.
        bool const has_claimed =
            request.call == Kind::claim && (!request.from_any || row.owner == request.to);
        if (request.call == Kind::load || has_claimed) {
            if (request.load_result.status == StoreStatus::done && row.etag != 0 &&
                (writes_.empty() || row.stored_at > writes_.back().stored_at)) {
                add({write.key, row.etag, row.write_id, row.stored_at,
                     !row.has_fields() || row.owner != owner_});
            }
        } else if (request.call == Kind::edit) {
            if (request.purge->edit.kind == RowEdit::Kind::remove) {
                std::erase_if(writes_, [&](Write const& known) { return known.key == write.key; });
            }
        } else if (request.call != Kind::commit ||
                   request.commit_result.status != StoreStatus::done) {
            continue;
        } else if (write.erase || write.revision == no_fields_revision) {
            add({write.key, write.expect_etag + 1, write.write_id, write.stored_at, true});
            if (with_fields != nullptr && with_fields->key == write.key) {
                with_fields = nullptr;
            }
        } else {
            with_fields = &write;
        }
    }
    if (StoreWrite const* const write = with_fields) {
        add({write->key, write->expect_etag + 1, write->write_id, write->stored_at});
    }
}

void KnownWrites::note_in_doubt(BatchingStore::Requests requests)
{
    for (BatchingStore::Request const& request : requests) {
        if (request.call == BatchingStore::Call::edit || request.write.erase) {
            allow_deletion(request.write.key, UINT64_MAX);
        }
    }
}

void KnownWrites::allow_deletion(StoreKey const& key, std::uint64_t etag)
{
    for (Write& known : writes_) {
        known.may_vanish = known.may_vanish || (known.etag <= etag && known.key == key);
    }
}

// A write whose row may vanish proves less, so it does not replace a write whose row must stay.
void KnownWrites::add(Write write)
{
    if (write.may_vanish) {
        allow_deletion(write.key, write.etag);
    }
    while (!writes_.empty() && !writes_.back().sampled_at &&
           (writes_.back().may_vanish || !write.may_vanish)) {
        writes_.pop_back();
    }
    writes_.push_back(std::move(write));
}

bool KnownWrites::is_check_due(Duration now) const
{
    return now - checked_at_ >= known_writes_check_interval;
}

// Ages count up to the previous check, so that the length of an outage does not add to them.
KnownWrites::Loss KnownWrites::check(std::span<StoreRow const> rows, std::uint64_t owner,
                                     Duration now)
{
    JANUS_ASSERT(rows.size() == writes_.size());
    Loss loss = Loss::none;
    std::vector<Write> checked = std::exchange(writes_, {});
    for (std::size_t i = 0; i < checked.size(); ++i) {
        Write& write = checked[i];
        StoreRow const& row = rows[i];
        bool const was_deleted = row.etag == 0 || row.stored_at > write.stored_at;
        if (row.etag > write.etag || (row.etag == write.etag && row.write_id == write.write_id)) {
            write.may_vanish = !row.has_fields() || row.owner != owner;
            writes_.push_back(std::move(write));
        } else if (!write.may_vanish || !was_deleted) {
            Duration const age = checked_at_ - write.sampled_at.value_or(checked_at_);
            loss = std::max(loss, age > max_write_back_age ? Loss::old : Loss::recent);
        }
    }
    owner_ = owner;
    checked_at_ = now;
    update_samples();
    return loss;
}

// Of the samples that are too old to be written back, only the newest is needed.
void KnownWrites::update_samples()
{
    auto const unsampled =
        std::ranges::find_if(writes_, [](Write const& write) { return !write.sampled_at; });
    if (unsampled != writes_.end() && checked_at_ >= next_sample_at_) {
        unsampled->sampled_at = checked_at_;
        next_sample_at_ = checked_at_ + write_sampling_interval;
    }
    while (writes_.size() > 1 &&
           checked_at_ - writes_[1].sampled_at.value_or(checked_at_) > max_write_back_age) {
        writes_.erase(writes_.begin());
    }
}

} // namespace janus::detail
