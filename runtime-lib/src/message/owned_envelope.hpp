#pragma once
// OwnedEnvelope: a message that is in no mailbox. Dropped, it answers who asked with `Cancelled`.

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
