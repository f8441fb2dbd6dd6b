#include "api/feeds.hpp"

#include "values/assertion.hpp"

namespace janus::detail {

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

void Feeds::join(ApiTarget target, FeedCommand::Join viewer, CallerLimits::Permit permit,
                 std::int64_t memory_budget)
{
    Feed::Name name{target.api_case, target.key, target.message.bytes.view(),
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

std::size_t Feeds::count()
{
    LockGuard const guard(lock_);
    return feeds_.size();
}

} // namespace janus::detail
