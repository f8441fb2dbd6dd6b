#include "delivery/row_posts.hpp"

#include <janus/codec.hpp>

#include "activation/grain_host.hpp"
#include "activation/limited_reads.hpp"
#include "codec/change_log.hpp"
#include "commit/stored_state.hpp"
#include "store/checksum.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

// A clock below the mark has started again after a deletion, and only the sender of an old mark can
// have been deleted.
bool has_settled(StoredPosts const& sender, MarkToCheck const& mark, PurgePeriod const& period)
{
    if (sender.clock < mark.number) {
        return sender.outbox.is_empty() &&
               time_that_passes(mark.number) <= period.now() - divide(period.length(), 2);
    }
    for (auto const& [number, post] : sender.outbox) {
        if (number <= mark.number && post.receiver == mark.receiver) {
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
    return decode_posts(row.bytes);
}

Option<StoredPosts> decode_posts(std::string_view state)
{
    StoredPosts posts;
    StateReader reader(state, Unknown::skip);
    reader.read_field(StoredPosts::tag, posts);
    if (reader.failed()) {
        return none;
    }
    return posts;
}

std::string encode_posts(StoredPosts const& posts)
{
    StateWriter writer;
    writer.write_field(StoredPosts::tag, posts);
    return writer.take();
}

bool try_replace_posts(std::string& state, StoredPosts const& posts)
{
    return try_replace_field(state, StoredPosts::tag, encode_posts(posts));
}

void seal_folded_row(StoreRow& row)
{
    row.bytes += layout_trailer(row.layout);
    row.checksum = checksum_of(row.bytes);
}

PostNumber floor_after_report(PurgePeriod const& period, PostNumber clock)
{
    return std::max(clock, lowest_number_at(period.horizon()));
}

PolledTask<Option<StoredPosts>> read_posts_of(GrainHost& host, GrainId grain,
                                              std::function<void()> notify)
{
    Completion<LoadResult> reading(std::move(notify));
    LimitedReads(host).read({grain.type.to_std(), std::string(grain.key.view())},
                            reading.callback());
    LoadResult found = co_await reading;
    if (found.status != StoreStatus::done) {
        co_return none;
    }
    co_return load_posts(found.row);
}

PolledTask<Option<PostNumber>> check_sender_row(GrainHost& host, MarkToCheck mark,
                                                std::function<void()> notify)
{
    auto reading = read_posts_of(host, mark.sender, std::move(notify));
    Option<StoredPosts> const posts = co_await reading;
    PurgePeriod const& period = host.runtime().get<PurgePeriod>();
    if (posts.is_none() || !has_settled(*posts, mark, period)) {
        co_return none;
    }
    co_return floor_after_report(period, posts->clock);
}

} // namespace janus::detail
