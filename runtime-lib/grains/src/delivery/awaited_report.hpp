#pragma once
// AwaitedReport is the receiver's end of `PostReceipt::report`. The report wakes no cell, because
// it is of use only at the receiver's next write. The receiver may therefore hibernate meanwhile.

#include <utility>

#include <janus/reply.hpp>

#include "delivery/post_number.hpp"

namespace janus::detail {

class AwaitedReport {
public:
    AwaitedReport() = default;
    AwaitedReport(AwaitedReport const& other) noexcept : slot_(other.slot_)
    {
        if (slot_ != nullptr) {
            slot_->owners.fetch_add(1, std::memory_order_relaxed);
        }
    }
    AwaitedReport(AwaitedReport&& other) noexcept : slot_(std::exchange(other.slot_, nullptr)) {}
    AwaitedReport& operator=(AwaitedReport other) noexcept
    {
        std::swap(slot_, other.slot_);
        return *this;
    }
    ~AwaitedReport()
    {
        if (slot_ != nullptr) {
            drop_owner(*slot_);
        }
    }

    /// Begins to wait for a new report, and returns the sender's end.
    Reply<PostNumber> request()
    {
        *this = {};
        slot_ = new ReplySlotOf<PostNumber>;
        begin_sending(*slot_, 2);
        slot_->is_asked = true;
        return Reply<PostNumber>::adopt(slot_);
    }
    /// Returns true if the sender has neither reported nor dropped the request.
    bool is_pending() const { return slot_ != nullptr && !slot_->has_reply(); }
    /// Returns the clock that the sender has reported, if it has.
    Option<PostNumber> clock() const
    {
        if (slot_ == nullptr || !slot_->has_reply() || !slot_->result->is_ok()) {
            return none;
        }
        return **slot_->result;
    }

private:
    ReplySlotOf<PostNumber>* slot_ = nullptr;
};

} // namespace janus::detail
