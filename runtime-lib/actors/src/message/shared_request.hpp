#pragma once
// SharedRequest keeps a reply slot alive for an observer that neither replies nor waits.

#include <memory>

#include <janus/detail/message/reply_slot.hpp>

namespace janus::detail {

struct DropOwner {
    void operator()(ReplySlot* slot) const noexcept { drop_owner(*slot); }
};
using SharedRequest = std::unique_ptr<ReplySlot, DropOwner>;

inline SharedRequest share(ReplySlot& slot) noexcept
{
    slot.owners.fetch_add(1, std::memory_order_relaxed);
    return SharedRequest(&slot);
}

} // namespace janus::detail
