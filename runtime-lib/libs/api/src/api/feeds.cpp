#include "api/feeds.hpp"

#include <queue>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// The callers of a feed have equal shares in its memory.
struct CallerUsage {
    struct Share {
        std::int64_t bytes;
        std::size_t feed; // its position among all feeds

        friend auto operator<=>(Share const&, Share const&) = default;
    };

    std::int64_t bytes = 0;
    std::priority_queue<Share> shares;
};

// Takes the earlier values of the feeds, and then the largest share from the largest user, until
// they add up to `bytes`. Returns the callers that lose their share, by the position of the feed.
std::map<std::size_t, Set<String>> choose_evictions(std::vector<Feed*> const& feeds,
                                                    std::int64_t bytes)
{
    std::map<String, CallerUsage> usages;
    std::priority_queue<CallerUsage::Share> earlier_values;
    for (std::size_t position = 0; position < feeds.size(); ++position) {
        std::vector<String> const callers = feeds[position]->callers();
        std::int64_t const size = feeds[position]->needed_bytes.load(std::memory_order_relaxed);
        std::int64_t const all = feeds[position]->retained_bytes.load(std::memory_order_relaxed);
        if (all > size) {
            earlier_values.push({all - size, position});
        }
        for (String const& caller : callers) {
            CallerUsage& usage = usages[caller];
            usage.bytes += size / std::ssize(callers);
            usage.shares.push({size / std::ssize(callers), position});
        }
    }
    std::priority_queue<std::pair<std::int64_t, String>> largest_first;
    for (auto const& [caller, usage] : usages) {
        largest_first.emplace(usage.bytes, caller);
    }
    std::map<std::size_t, Set<String>> evictions;
    for (; bytes > 0 && !earlier_values.empty(); earlier_values.pop()) {
        evictions.try_emplace(earlier_values.top().feed);
        bytes -= earlier_values.top().bytes;
    }
    while (bytes > 0 && !largest_first.empty()) {
        String const caller = largest_first.top().second;
        largest_first.pop();
        CallerUsage& usage = usages.at(caller);
        CallerUsage::Share const share = usage.shares.top();
        usage.shares.pop();
        evictions[share.feed].insert(caller);
        bytes -= share.bytes;
        usage.bytes -= share.bytes;
        if (!usage.shares.empty()) {
            largest_first.emplace(usage.bytes, caller);
        }
    }
    return evictions;
}

} // namespace

bool Feed::post(FeedCommand command)
{
    LockGuard const guard(lock_);
    if (is_closed_) {
        return false;
    }
    commands_.push_back(std::move(command));
    if (!has_commands_.exchange(true, std::memory_order_acq_rel) && cell_ != nullptr) {
        wake(*cell_);
    }
    return true;
}

void Feed::attach(Cell& cell)
{
    LockGuard const guard(lock_);
    cell_ = &cell;
}

std::vector<FeedCommand> Feed::take_commands()
{
    LockGuard const guard(lock_);
    has_commands_.store(false, std::memory_order_release);
    return std::exchange(commands_, {});
}

bool Feed::try_close(bool is_forced)
{
    LockGuard const guard(lock_);
    is_closed_ = is_closed_ || is_forced || commands_.empty();
    return is_closed_;
}

void Feed::count_for_caller(String const& caller, std::int64_t change)
{
    LockGuard const guard(lock_);
    if ((counts_by_caller_[caller] += change) == 0) {
        counts_by_caller_.erase(caller);
    }
}

std::vector<String> Feed::callers()
{
    LockGuard const guard(lock_);
    std::vector<String> ids;
    for (auto const& [caller, count] : counts_by_caller_) {
        ids.push_back(caller);
    }
    return ids;
}

void Feeds::join(ApiTarget target, FeedCommand::Join viewer, CallerLimits::Permit permit,
                 std::int64_t memory_budget)
{
    Feed::Name name{target.api_case, target.key, target.message.bytes.view(), target.arguments,
                    target.has_caller ? json_stringify(viewer.link->caller.roles).to_std() +
                                            viewer.link->caller.id.to_std()
                                      : std::string()};
    std::shared_ptr<Feed> made;
    {
        LockGuard const guard(lock_);
        std::shared_ptr<Feed>& feed = feeds_[name];
        if (feed == nullptr) {
            feed = made = std::make_shared<Feed>(std::move(name), std::move(target), memory_budget);
        }
        viewer.link->add(viewer.id, {feed, ++last_viewer_, std::move(permit)});
        bool const is_posted = feed->post({last_viewer_, std::move(viewer)});
        JANUS_ASSERT(is_posted);
    }
    if (made != nullptr) {
        spawn_feed_actor(shared_from_this(), std::move(made));
    }
}

bool Feeds::try_close(Feed& feed, bool is_forced)
{
    LockGuard const guard(lock_);
    if (!feed.try_close(is_forced)) {
        return false;
    }
    if (auto const found = feeds_.find(feed.name);
        found != feeds_.end() && found->second.get() == &feed) {
        feeds_.erase(found);
    }
    return true;
}

// A round looks at every subscription, so it frees enough memory to be rare.
void Feeds::enforce_budget(std::int64_t budget)
{
    std::int64_t const excess = retained_bytes.load(std::memory_order_relaxed) - budget;
    if (excess <= 0) {
        return;
    }
    LockGuard const guard(lock_);
    if (!eviction_round_.expired()) {
        return;
    }
    auto const round = std::make_shared<char const>();
    eviction_round_ = round;
    std::vector<Feed*> all;
    for (auto const& [name, feed] : feeds_) {
        all.push_back(feed.get());
    }
    for (auto& [position, callers] : choose_evictions(all, excess + budget / 16)) {
        all[position]->post({0, FeedCommand::Evict{std::move(callers), round}});
    }
}

std::size_t Feeds::count()
{
    LockGuard const guard(lock_);
    return feeds_.size();
}

} // namespace janus::detail
