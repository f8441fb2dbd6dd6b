#pragma once
// OwnedEnvelope owns a message that is in no mailbox, because it is migrating with its grain. It is
// destroyed only if a node of that migration is lost, so its replies then fail with `NodeLost`.

#include <memory>

#include "message/dead_letter.hpp"

namespace janus::detail {

struct LoseEnvelope {
    void operator()(Envelope* envelope) const noexcept
    {
        drop_silently(envelope, AskError{AskError::NodeLost{}});
    }
};
using OwnedEnvelope = std::unique_ptr<Envelope, LoseEnvelope>;

} // namespace janus::detail
