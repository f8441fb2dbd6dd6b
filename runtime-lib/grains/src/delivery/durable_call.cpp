#include "delivery/durable_call.hpp"

namespace janus::detail {

std::string shown_error_of(StoredPost const& post)
{
    if (post.outcome.is_none()) {
        return {};
    }
    AskError const* const refusal = post.outcome->refusal();
    return refusal != nullptr ? refusal->name().to_std() : "its reply";
}

AskError message_too_large()
{
    return {AskError::Failed{String("MessageTooLarge")}};
}

} // namespace janus::detail
