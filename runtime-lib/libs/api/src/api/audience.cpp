#include "api/audience.hpp"

#include <fmt/format.h>

#include "api/api_bugs.hpp"
#include "api/conversion/api_json.hpp"
#include "api/front_end.hpp"
#include "message/runtime.hpp"
#include "wire/wire_values.hpp"

namespace janus::detail {

namespace {

// A client that has lost its connection is usually back long before this time has passed.
constexpr Duration max_absence = seconds(30);
// An estimate for the actor and the poll of a feed, so that small views count too.
constexpr std::size_t feed_overhead_bytes = 2'048;

} // namespace

Audience::Audience(Runtime& runtime, Feeds& feeds, Feed& feed)
    : runtime_(runtime), feeds_(feeds), feed_(feed), metrics_(runtime.get<ApiMetrics>())
{}

Audience::~Audience()
{
    for (auto const& [number, viewer] : viewers_) {
        viewer.link->close();
        metrics_.viewers.add(-1);
    }
}

void Audience::handle_commands()
{
    if (feed_.has_commands()) {
        for (FeedCommand& command : feed_.take_commands()) {
            handle(std::move(command));
        }
    }
}

void Audience::handle(FeedCommand command)
{
    if (auto const* const eviction = std::get_if<FeedCommand::Evict>(&command.action)) {
        return evict(eviction->callers);
    }
    if (auto* const joining = std::get_if<FeedCommand::Join>(&command.action)) {
        return join(command.viewer, std::move(*joining));
    }
    auto const viewer = viewers_.find(command.viewer);
    if (viewer == viewers_.end()) {
        return;
    }
    if (auto const* const leaving = std::get_if<FeedCommand::Leave>(&command.action)) {
        leave(viewer, leaving->may_return);
    } else if (auto const* const refresh = std::get_if<FeedCommand::Refresh>(&command.action)) {
        viewer->second.refresh_wanted = refresh->number;
        needs_fresh_value_ = true;
    } else if (!runtime_.should_inject(bugs::forgets_slow_viewer)) {
        viewer->second.is_blocked = false;
        if (Deltas deltas; viewer->second.is_admitted) {
            update(viewer->second, deltas, front_end_time());
        }
    }
}

// A new viewer never gets `latest_`, which it may not be allowed to see, and which may be older
// than what it has seen through another node.
void Audience::join(std::uint64_t number, FeedCommand::Join joining)
{
    Viewer viewer{std::move(joining.link), joining.id};
    if (joining.resumes) {
        viewer.base = find_base(*joining.resumes, viewer.link->caller.id);
    }
    viewer.position.tag = fmt::format("{:016x}", runtime_.random().next());
    if (latest_ != nullptr && runtime_.should_inject(bugs::serves_cached_view)) {
        Deltas deltas;
        update(viewer, deltas, front_end_time());
    }
    if (!message_memory_) {
        message_memory_.emplace(feeds_, feed_, metrics_,
                                feed_overhead_bytes + 2 * feed_.target.message.bytes.view().size() +
                                    feed_.target.arguments.view().size());
    }
    feed_.count_for_caller(viewer.link->caller.id, 1);
    viewers_.emplace(number, std::move(viewer));
    metrics_.viewers.add(1);
    have_callers_changed_ = needs_fresh_value_ = true;
}

// The server may not yet have noticed that the former connection has broken.
Audience::Base Audience::find_base(ViewPosition const& position, String const& caller)
{
    auto const matches = [&](ViewPosition const& known, String const& known_caller) {
        return known.tag == position.tag && known_caller == caller &&
               (known.frames == position.frames ||
                runtime_.should_inject(bugs::resumes_wrong_base));
    };
    for (Departed& departed : departed_) {
        if (matches(departed.position, departed.caller)) {
            return std::exchange(departed.base, nullptr);
        }
    }
    for (auto const& [number, viewer] : viewers_) {
        if (matches(viewer.position, viewer.link->caller.id)) {
            return viewer.base;
        }
    }
    return nullptr;
}

void Audience::leave(Viewers::iterator viewer, bool may_return)
{
    Viewer const& leaving = viewer->second;
    if (may_return && leaving.position.frames != 0) {
        departed_.push_back({leaving.link->caller.id, leaving.position, leaving.base,
                             front_end_time() + max_absence});
    }
    feed_.count_for_caller(leaving.link->caller.id, -1);
    viewers_.erase(viewer);
    metrics_.viewers.add(-1);
    have_callers_changed_ = true;
    release_if_unused();
}

void Audience::forget_oldest_departed()
{
    departed_.pop_front();
    release_if_unused();
}

void Audience::release_if_unused()
{
    if (viewers_.empty()) {
        latest_ = nullptr;
        callers_ = {};
        if (departed_.empty()) {
            message_memory_.reset();
        }
    }
}

void Audience::enforce_budget()
{
    std::int64_t const value_size = latest_ != nullptr ? latest_->memory.size : 0;
    feed_.needed_bytes.store(viewers_.empty() ? 0 : message_memory_->size + value_size,
                             std::memory_order_relaxed);
    feeds_.enforce_budget(feed_.memory_budget);
}

// An earlier value only saves bytes, because a viewer without one gets the whole value.
void Audience::evict(Set<String> const& callers)
{
    while (!departed_.empty()) {
        forget_oldest_departed();
    }
    for (auto& [number, viewer] : viewers_) {
        if (viewer.base != latest_) {
            viewer.base = nullptr;
        }
    }
    for (auto next = viewers_.begin(); next != viewers_.end();) {
        auto const entry = next++;
        if (Viewer const& viewer = entry->second; callers.contains(viewer.link->caller.id)) {
            viewer.link->fail(viewer.id, entry->first,
                              ApiFailure::too_many("the live views of this node have reached "
                                                   "`view_memory`, and this caller uses the most"));
            leave(entry, false);
        }
    }
}

Option<Duration> Audience::expire_departed()
{
    if (departed_.empty()) {
        return none;
    }
    Duration const now = front_end_time();
    while (!departed_.empty() && departed_.front().expires_at <= now) {
        forget_oldest_departed();
    }
    return departed_.empty() ? none : Option<Duration>(departed_.front().expires_at - now);
}

List<Caller> const& Audience::begin_poll()
{
    if (std::exchange(needs_fresh_value_, false)) {
        for (auto& [number, viewer] : viewers_) {
            if (viewer.refresh_wanted) {
                viewer.refresh_polled = std::exchange(viewer.refresh_wanted, none);
            }
        }
    }
    if (std::exchange(have_callers_changed_, false)) {
        callers_ = {};
        for (auto& [number, viewer] : viewers_) {
            if (callers_.is_empty() || !feed_.target.has_caller) {
                callers_.push(viewer.link->caller);
            }
            viewer.caller_index = callers_.len() - 1;
        }
    }
    return callers_;
}

// Ends the subscriptions that the poll was made for, or only those of the callers at `only`.
void Audience::fail_polled(ApiFailure const& failure, List<std::int64_t> const* only)
{
    for (auto next = viewers_.begin(); next != viewers_.end();) {
        auto const entry = next++;
        Viewer const& viewer = entry->second;
        if (viewer.caller_index < 0 ||
            (only != nullptr &&
             !std::binary_search(only->begin(), only->end(), viewer.caller_index))) {
            continue;
        }
        viewer.link->fail(viewer.id, entry->first, failure);
        leave(entry, false);
    }
}

Option<ApiFailure> Audience::end_poll(PollReply const& reply)
{
    if (!reply.denied.is_empty()) {
        fail_polled(ApiFailure::forbidden(), &reply.denied);
    }
    if (viewers_.empty() || reply.result.outcome == ApiOutcome::denied) {
        return none;
    }
    bool const is_first_value = latest_ == nullptr;
    Deltas deltas;
    try {
        set_latest(value_in(reply, *feed_.target.api_case), deltas);
    } catch (ApiFailure const& failure) {
        if (failure.is_transient()) {
            return failure;
        }
        fail_polled(failure, nullptr);
        latest_ = nullptr;
        return none;
    }
    // A new view that is about to be evicted is not sent first.
    if (is_first_value) {
        enforce_budget();
        handle_commands();
    }
    Duration const now = front_end_time();
    for (auto& [number, viewer] : viewers_) {
        if (viewer.caller_index >= 0) {
            viewer.is_admitted = true;
            if (viewer.refresh_polled) {
                viewer.refresh_covered = std::exchange(viewer.refresh_polled, none);
            }
            update(viewer, deltas, now);
        }
    }
    return none;
}

// Whatever a value gains appears in its delta. The whole JSON is therefore needed only when the
// deltas add up to the limit, and every number in `latest_` has been checked once.
void Audience::set_latest(ApiValue value, Deltas& deltas)
{
    ApiCase const& api_case = *feed_.target.api_case;
    std::string delta;
    try {
        if (latest_ != nullptr && !write_api_delta(delta, latest_->content.get(), value.get(),
                                                   api_case.reply->wire, max_api_bytes)) {
            return;
        }
    } catch (...) {
        latest_ = nullptr; // `json_of` reports the problem
    }
    max_json_bytes_ += delta.size();
    if (latest_ == nullptr || max_json_bytes_ > max_api_bytes) {
        std::string whole = json_of(value, api_case);
        max_json_bytes_ = whole.size();
        make_replacement(whole, 0);
        deltas.emplace_back(nullptr, std::move(whole));
    }
    if (latest_ != nullptr) {
        deltas.emplace_back(std::move(latest_), std::move(delta));
    }
    WireType const& type = api_case.reply->wire;
    std::size_t const size = type.size + footprint_of(value.get(), type);
    latest_ = Base(new Value{std::move(value), {feeds_, feed_, metrics_, size}});
}

// Every value here has passed `set_latest`, so writing it cannot fail.
std::string const& Audience::delta_from(Base const& base, Deltas& deltas) const
{
    if (auto const known = std::ranges::find(deltas, base, &Deltas::value_type::first);
        known != deltas.end()) {
        return known->second;
    }
    ApiValueType const& type = *feed_.target.api_case->reply;
    std::string delta;
    if (base == nullptr) {
        write_api(delta, latest_->content.get(), type.wire);
        make_replacement(delta, 0);
    } else if (base != latest_) {
        write_api_delta(delta, base->content.get(), latest_->content.get(), type.wire,
                        max_api_bytes);
    }
    return deltas.emplace_back(base, std::move(delta)).second;
}

void Audience::update(Viewer& viewer, Deltas& deltas, Duration now)
{
    if (viewer.base != latest_ || !viewer.is_live) {
        viewer.is_blocked = !viewer.link->has_capacity(viewer.id, now);
        if (viewer.is_blocked) {
            return;
        }
        std::string const& delta = delta_from(viewer.base, deltas);
        viewer.base = latest_;
        if (!delta.empty() || !viewer.is_live) {
            fmt::memory_buffer frame;
            fmt::format_to(fmt::appender(frame), "[{},{}", viewer.id,
                           delta.empty() ? std::string_view("{}") : delta);
            if (viewer.position.frames++ == 0) {
                fmt::format_to(fmt::appender(frame), ",\"{}\"", viewer.position.tag.view());
            }
            frame.push_back(']');
            viewer.link->send_data(viewer.id, String(std::string_view(frame.data(), frame.size())),
                                   now);
            viewer.is_live = true;
            viewer.stale_reason = {};
        }
    }
    if (Option<std::int64_t> const number = std::exchange(viewer.refresh_covered, none)) {
        viewer.link->send_fresh(viewer.id, *number);
    }
}

// A blocked viewer must wait for the next poll too, because a data frame would make it live.
void Audience::mark_stale(Option<ApiFailure> const& reason)
{
    for (auto& [number, viewer] : viewers_) {
        viewer.is_admitted = false;
        bool const is_news =
            reason && std::exchange(viewer.stale_reason, reason->name) != reason->name;
        if (std::exchange(viewer.is_live, false) || is_news) {
            viewer.link->send_stale(viewer.id, reason);
        }
    }
}

} // namespace janus::detail
