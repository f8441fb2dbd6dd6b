#include "parts/posts/post_messages.hpp"

#include "parts/posts/dead_letter_command.hpp"

janus::WireMessage const janus::type_info<janus::detail::PostDelivery>::wire =
    janus::wire_message<janus::detail::PostDelivery>();

janus::WireMessage const janus::type_info<janus::detail::OutboxQuery>::wire =
    janus::wire_message<janus::detail::OutboxQuery>();

janus::WireMessage const janus::type_info<janus::detail::DeadLetterCommand>::wire =
    janus::wire_message<janus::detail::DeadLetterCommand>();

namespace janus::detail {

OutboxReport report_of(StoredPosts const& posts, OutboxQuery const& query)
{
    if (posts.sender_type == query.sender_type) {
        for (auto const& [number, post] : posts.outbox) {
            if (post.receiver == query.receiver) {
                return {number, posts.clock};
            }
        }
    }
    return {posts.clock + 1, posts.clock};
}

} // namespace janus::detail
