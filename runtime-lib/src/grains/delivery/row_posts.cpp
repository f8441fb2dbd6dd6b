#include "delivery/row_posts.hpp"

#include <array>

#include <janus/codec.hpp>

#include "activation/grain_host.hpp"
#include "activation/type_names.hpp"
#include "codec/change_log.hpp"
#include "commit/stored_state.hpp"
#include "store/checksum.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

// A clock below the mark has started again after a deletion, or comes from a row that a failover
// has set back. The second cause is impossible for an old mark.
bool has_settled(StoredPosts const& sender, MarkToCheck const& mark, PurgePeriod const& period)
{
    if (sender.clock < mark.number) {
        return sender.outbox.is_empty() &&
               mark.number / 1'000 <= period.now().millis() - period.length().millis() / 2;
    }
    GrainId const receiver{mark.origin.receiver_type, mark.receiver_key};
    for (auto const& [number, post] : sender.outbox) {
        if (number <= mark.number && post.receiver == receiver) {
            return false;
        }
    }
    return true;
}

} // namespace

Option<StoredPosts> load_posts(StoreRow& row)
{
    if (!StoredState().load(row)) {
        return none;
    }
    Option<StoredPosts> posts;
    StateReader reader(std::string_view(row.bytes), Unknown::skip);
    reader.read_field(StoredPosts::tag, posts);
    if (reader.failed()) {
        return none;
    }
    return posts.is_some() ? *std::move(posts) : StoredPosts();
}

void store_posts(StoreRow& row, StoredPosts const& posts)
{
    StateWriter writer;
    writer.write_field(StoredPosts::tag, posts);
    std::string operations;
    append_replace(operations, std::array{StoredPosts::tag}, writer.take());
    Folded const folded = fold_changes(row.bytes += change_of(operations, false));
    JANUS_ASSERT(folded != Folded::damaged);
    row.bytes += layout_trailer(row.layout);
    row.checksum = checksum_of(row.bytes);
}

PostNumber floor_after_report(PurgePeriod const& period, PostNumber clock)
{
    return std::max(clock, period.horizon().nanoseconds() / 1'000);
}

// The rows are tried in the order in which an activation tries them.
PolledTask<Option<PostNumber>> check_sender_row(GrainHost& host, MarkToCheck mark,
                                                std::function<void()> notify)
{
    GrainId const& sender = mark.origin.sender;
    GrainType const* const type = type_known_as(host, sender.type.view());
    std::vector<std::string> const names =
        type != nullptr ? stored_names_of(*type) : std::vector(1, sender.type.to_std());
    StoreRow row;
    for (std::size_t i = 0; i < names.size() && row.etag == 0; ++i) {
        Completion<LoadResult> reading(notify);
        host.store().read({names[i], std::string(sender.key.view())}, reading.callback());
        LoadResult found = co_await reading;
        if (found.status != StoreStatus::done) {
            co_return none;
        }
        row = std::move(found.row);
    }
    Option<StoredPosts> const posts = load_posts(row);
    PurgePeriod const& period = host.runtime().get<PurgePeriod>();
    if (posts.is_none() || !has_settled(*posts, mark, period)) {
        co_return none;
    }
    co_return floor_after_report(period, posts->clock);
}

} // namespace janus::detail
