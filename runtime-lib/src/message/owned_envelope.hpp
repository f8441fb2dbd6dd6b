#pragma once
// OwnedEnvelope owns a message that is in no mailbox. Destroying it fails the message's replies
// with `Cancelled`.

#include <memory>

#include "message/dead_letter.hpp"

namespace janus::detail {

struct CancelEnvelope {
    void operator()(Envelope* envelope) const noexcept
    {
        drop_silently(envelope, AskError{AskError::Cancelled{}});
    }
};
using OwnedEnvelope = std::unique_ptr<Envelope, CancelEnvelope>;

} // namespace janus::detail
