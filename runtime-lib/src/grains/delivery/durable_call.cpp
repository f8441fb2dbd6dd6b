#include "delivery/durable_call.hpp"

#include <janus/encoding.hpp>

namespace janus::detail {

namespace {

// No error of a program has such a name. The rest is base64, because a name must be valid UTF-8.
constexpr std::string_view packed_reply_prefix = "@reply ";

} // namespace

AskError pack_reply(Bytes const& reply)
{
    String name(packed_reply_prefix);
    name += base64_encode(reply);
    return {AskError::Failed{std::move(name)}};
}

bool is_packed_reply(AskError const& outcome)
{
    auto const* const failed = get_if<AskError::Failed>(&outcome.value);
    return failed != nullptr && failed->name.view().starts_with(packed_reply_prefix);
}

Option<Bytes> unpack_reply(AskError const& outcome)
{
    if (!is_packed_reply(outcome)) {
        return none;
    }
    String const name = outcome.name();
    auto const reply = base64_decode(String(name.view().substr(packed_reply_prefix.size())));
    return reply.is_ok() ? Option<Bytes>(*reply) : none;
}

std::string shown_error_of(StoredPost const& post)
{
    if (post.error.is_none()) {
        return {};
    }
    return is_packed_reply(*post.error) ? "its reply" : post.error->name().to_std();
}

AskError message_too_large()
{
    return {AskError::Failed{String("MessageTooLarge")}};
}

} // namespace janus::detail
