#include "parts/purge/row_purge.hpp"

#include <algorithm>

#include "activation/grain_types.hpp"
#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "codec/change_log.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_metrics.hpp"
#include "delivery/stored_posts.hpp"
#include "message/signal.hpp"
#include "store/hashes.hpp"
#include "store/runtime_rows.hpp"
#include "task/completion.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// An edit may hold a copy of its row. This is twice as much as the scan reads at once.
constexpr std::size_t max_open_request_bytes = std::size_t{64} << 20;
constexpr std::size_t bytes_per_request = 1'024; // roughly, and without a row
// A node with a copy of a session takes its row over within seconds, unless the node is cut off.
constexpr Duration min_orphaned_session_time = minutes(30);
// A row with many replies is rewritten about this often while they expire.
constexpr std::int64_t trims_per_retention = 8;

// An active grain tidies its own hidden fields, but it lacks their parts after a hibernation.
void begin_cleanup(GrainActivation& grain, GrainCleanup cleanup)
{
    GrainState& state = grain.incarnation().state();
    if (cleanup.folded) {
        grain.incarnation().committer().remove_change_log(*std::move(cleanup.folded));
    }
    if (auto* const posts = state.hidden.find<PostState>()) {
        posts->is_pruning_requested |= cleanup.prunes_marks;
    }
    StoreRow const unchanged{.bytes = {}, .next_reminder = state.due_time()};
    for (PartKind const* const kind : part_kinds()) {
        if (kind->is_needed_for(state, unchanged)) {
            kind->ensure(grain);
        }
    }
}

// Submits the edit at a moment in which this process does not rely on the row. The store keeps the
// order of requests, so a later activation finds the edited row.
void edit_while_unused(PurgeContext const& context, GrainOfRow const& grain, RowEdit change,
                       GrainCleanup cleanup, Store::Committed const& done)
{
    StorePurging& purging = *context.store.features().purging;
    if (grain.type == nullptr) { // No grain relies on the request of a tool.
        return purging.edit(std::move(change), done);
    }
    bool const is_unnoticed = change.kind == RowEdit::Kind::postpone ||
                              context.host.runtime().should_inject(bugs::purges_active_grain);
    bool const is_submitted =
        context.host.inspect(*grain.type, grain.key, [&](NameRecord const* name) {
            if (!is_unnoticed && name != nullptr &&
                (name->state_as<GrainActivation>() || name->idle_grain())) {
                return false;
            }
            purging.edit(std::move(change), done);
            return true;
        });
    if (is_submitted) {
        return;
    }
    auto const call = make_call([&purging, change = std::move(change), cleanup = std::move(cleanup),
                                 done](Cell& cell) mutable {
        GrainActivation& activation = activation_of(cell);
        if (activation.is_active() && activation.phase() == Phase::running) {
            begin_cleanup(activation, std::move(cleanup));
        }
        if (activation.is_active() || activation.commits() != nullptr ||
            (activation.route() != nullptr &&
             !activation.route()->try_give_up_row(change.kind == RowEdit::Kind::rewrite))) {
            done({StoreStatus::conflict});
        } else {
            purging.edit(change, done);
        }
    });
    post_call(context.host.find(*grain.type, grain.key), call);
}

} // namespace

Duration trim_interval(GrainType const& type, PurgePeriod const& period)
{
    return std::clamp(milliseconds(type.key_retention.millis() / trims_per_retention),
                      PurgePeriod::minimum, period.length());
}

// The key of a session's row is the name of the grain's type, a space and the grain's key.
GrainOfRow GrainOfRow::find(GrainHost const& host, StoreKey const& row)
{
    if (row.type != session_row_type) {
        return {find_grain_type(host, row.type), row.key};
    }
    // The name of a generic type can contain spaces itself.
    for (auto end = row.key.find(' '); end != row.key.npos; end = row.key.find(' ', end + 1)) {
        if (GrainType const* const type = find_grain_type(host, row.key.substr(0, end))) {
            return {type, row.key.substr(end + 1)};
        }
    }
    return {};
}

bool GrainOfRow::is_active_on(GrainHost& host) const
{
    auto const is_active = [](NameRecord const* name) {
        if (name == nullptr) {
            return false;
        }
        auto const* const activation = name->state_as<GrainActivation>();
        return activation != nullptr ? activation->phase() != Phase::inactive
                                     : name->state_as<Hibernation>() != nullptr;
    };
    return host.inspect(*type, key, is_active) &&
           !host.runtime().should_inject(bugs::purges_active_grain);
}

PolledTask<RowPurge::Outcome> RowPurge::run()
{
    auto reading = read(candidate_.key);
    std::optional<StoreRow> row = co_await reading;
    if (!row || row->owner != candidate_.owner) {
        co_return Outcome::skipped;
    }
    row_bytes_ = row->bytes.size();
    plan_ = {RowEdit::Kind::postpone, candidate_.key, *std::move(row)};
    plan_.row.purge_at = now_ + period_; // unless a rule below knows a better time
    if (plan_.row.etag == 0) {
        bool const is_damaged = plan_.row.checksum != 0;
        plan_.kind = is_damaged ? RowEdit::Kind::postpone : RowEdit::Kind::remove;
    } else if (plan_.key.type == handover_row_type) {
        plan_.kind = RowEdit::Kind::remove; // The tool that has written it has ended.
    } else if (plan_.key.type == session_row_type) {
        plan_for_session();
    } else {
        auto const times = std::pair(plan_.row.stored_at, plan_.row.next_reminder);
        PolledTask<> planning = plan_for_grain();
        co_await planning;
        // Bookkeeping does not postpone an expiry, and only remains are deleted.
        JANUS_ASSERT(times == std::pair(plan_.row.stored_at, plan_.row.next_reminder));
        JANUS_ASSERT(plan_.kind != RowEdit::Kind::remove ||
                     (!plan_.row.has_fields() && !plan_.row.next_reminder.is_set()));
    }
    if (plan_.kind == RowEdit::Kind::postpone && plan_.row.purge_at.is_set() &&
        plan_.row.purge_at <= now_ + min_row_lifetime) {
        co_return Outcome::soon_due;
    }
    PolledTask<bool> applying = apply(std::move(plan_));
    bool const is_applied = co_await applying;
    co_return is_applied ? Outcome::edited : Outcome::skipped;
}

// A row whose owner is dead first gets `orphaned_at`. A takeover writes a new location, so a row
// that keeps this field for long has no copies.
void RowPurge::plan_for_session()
{
    StoreRow& row = plan_.row;
    if (!row.has_state) {
        return remove_at(row.stored_at + period_);
    }
    Duration const wait = std::max(period_, min_orphaned_session_time);
    if (row.owner == context_.store.owner()) {
        row.purge_at = now_ + wait;
        return;
    }
    CopyLocation location = CopyLocation::in(row);
    if (location.orphaned_at == 0) {
        location.orphaned_at = now_.millis();
        plan_.kind = RowEdit::Kind::rewrite;
        row.bytes = encode(location).unwrap();
        row.checksum = checksum_of(row.bytes);
    }
    remove_at(RowTime(location.orphaned_at) + wait);
}

// A rewrite keeps `stored_at` and `next_reminder`, and so does not renew the grain's expiry.
PolledTask<> RowPurge::plan_for_grain()
{
    StoreRow& row = plan_.row;
    bool const has_change_log = has_changes(row.bytes);
    Option<StoredPosts> loaded = load_posts(row);
    Option<StoredReplies> replies = loaded.is_some() ? decode_replies(row.bytes) : none;
    if (replies.is_none()) {
        co_return; // a damaged row may have pending posts
    }
    if (has_change_log) {
        plan_.kind = RowEdit::Kind::rewrite;
        seal_folded_row(cleanup_.folded.emplace(row));
    }
    StoredPosts posts = *std::move(loaded);
    remove_expired_replies(*replies);
    bool const is_remains = !row.has_fields() && !row.next_reminder.is_set() &&
                            posts.outbox.is_empty() && posts.dead_letters.is_empty() &&
                            replies->is_empty();
    bool const is_old = row.stored_at + period_ <= now_;
    cleanup_.prunes_marks = posts.has_outcomes();
    PolledTask<> settling = remove_settled_marks(posts, !(is_remains && is_old));
    co_await settling;
    if (posts.has_outcomes()) {
        row.purge_at = row.purge_at.or_earlier(now_ + context_.period.cleanup_interval());
    }
    if (plan_.kind == RowEdit::Kind::rewrite) {
        seal_folded_row(row);
    }
    if (!is_remains || (is_old && !posts.marks.is_empty())) {
        co_return;
    }
    RowTime const time = posts.marks.is_empty() ? deletion_time(posts) : row.stored_at + period_;
    if (time <= now_ && grain_.type->has_session) {
        // The row's write id decides whether the last change of the session was committed.
        auto reading = read({std::string(session_row_type), plan_.key.type + ' ' + grain_.key});
        std::optional<StoreRow> const session = co_await reading;
        if (!session || session->has_state) {
            co_return;
        }
    }
    // A row stays while a sender may still repeat a post.
    JANUS_ASSERT(posts.marks.is_empty() || time > now_);
    if (!posts.has_outcomes()) {
        plan_.logical_time = time_that_passes(std::max(posts.clock, posts.floor));
        remove_at(time);
    }
}

// Also schedules the next examination for the replies that are left.
void RowPurge::remove_expired_replies(StoredReplies& replies)
{
    std::vector<CallKey> expired;
    RowTime next_expiry = max_row_time;
    for (auto const& [key, reply] : replies.by_key) {
        if (RowTime(reply.expires_at) <= now_) {
            expired.push_back(key);
        } else {
            next_expiry = std::min(next_expiry, RowTime(reply.expires_at));
        }
    }
    for (CallKey const& key : expired) {
        replies.by_key.remove(key);
    }
    bool const has_expired_tombstones = replies.tombstones.try_expire(now_.timestamp());
    if (!replies.tombstones.is_empty()) {
        next_expiry = std::min(next_expiry, RowTime(replies.tombstones.expires_at));
    }
    if ((!expired.empty() || has_expired_tombstones) &&
        try_replace_replies(plan_.row.bytes, replies)) {
        plan_.kind = RowEdit::Kind::rewrite;
    }
    if (!replies.is_empty()) {
        Duration const pause = trim_interval(*grain_.type, context_.period);
        plan_.row.purge_at = std::max(next_expiry, now_ + pause);
    } else if (plan_.row.has_fields()) {
        plan_.row.purge_at = {};
    }
}

PolledTask<> RowPurge::remove_settled_marks(StoredPosts& posts, bool only_with_outcome)
{
    std::int64_t const count_before = posts.marks.len();
    std::vector<MarkToCheck> marks;
    for (auto const& [sender, mark] : posts.marks) {
        if (only_with_outcome && mark.outcome.is_handled()) {
            continue;
        }
        marks.push_back({sender,
                         {String(grain_.type->name), Bytes(std::string_view(grain_.key))},
                         mark.number});
    }
    for (MarkToCheck const& mark : marks) {
        auto checking = check_sender_row(context_.host, mark, context_.notify);
        Option<PostNumber> const floor = co_await checking;
        if (floor.is_some()) {
            posts.floor = std::max(posts.floor, *floor);
        }
        if (floor.is_some() || context_.host.runtime().should_inject(bugs::purges_needed_mark)) {
            posts.marks.remove(mark.sender);
        }
    }
    if (posts.marks.len() < count_before && try_replace_posts(plan_.row.bytes, posts)) {
        plan_.kind = RowEdit::Kind::rewrite;
    }
}

// A row that never had a post protects nothing.
RowTime RowPurge::deletion_time(StoredPosts const& posts) const
{
    PostNumber const last_number = std::max(posts.clock, posts.floor);
    if (last_number == PostNumber::none) {
        return plan_.row.stored_at + min_row_lifetime;
    }
    return std::max(plan_.row.stored_at, RowTime(time_that_passes(last_number)) + milliseconds(1)) +
           period_;
}

void RowPurge::remove_at(RowTime time)
{
    plan_.row.purge_at = time;
    if (time <= now_) {
        plan_.kind = RowEdit::Kind::remove;
    }
}

PolledTask<std::optional<StoreRow>> RowPurge::read(StoreKey key)
{
    Completion<LoadResult> reading(context_.notify);
    Store::Loaded done = reading.callback();
    if (!context_.requests.try_add(done, max_open_request_bytes, bytes_per_request)) {
        co_return std::nullopt;
    }
    context_.store.read(std::move(key), std::move(done));
    LoadResult found = co_await reading;
    if (found.status != StoreStatus::done) {
        co_return std::nullopt;
    }
    co_return std::move(found.row);
}

// The row of another process may be edited whenever it could be claimed.
PolledTask<bool> RowPurge::apply(RowEdit change)
{
    using OwnerKind = GrainRoutes::OwnerKind;
    GrainRoutes* const routes = context_.host.routes;
    if (routes != nullptr && !routes->holds_lease()) {
        co_return false;
    }
    if (change.row.owner != context_.store.owner()) {
        OwnerKind const owner =
            routes != nullptr ? routes->kind_of_owner(change.row.owner) : OwnerKind::outsider;
        if (owner == OwnerKind::live_member) {
            co_return false;
        }
        change.only_if_owner_dead = owner == OwnerKind::outsider;
    }
    RowEdit::Kind const kind = change.kind;
    Completion<CommitResult> editing(context_.notify);
    Store::Committed done = editing.callback();
    if (!context_.requests.try_add(done, max_open_request_bytes, bytes_per_request + row_bytes_)) {
        co_return false;
    }
    edit_while_unused(context_, grain_, std::move(change), std::move(cleanup_), done);
    CommitResult const result = co_await editing;
    if (result.status == StoreStatus::done && kind != RowEdit::Kind::postpone) {
        context_.host.runtime().get<GrainMetrics>().purged_rows.increment(
            kind == RowEdit::Kind::remove ? "deleted" : "trimmed");
    }
    co_return result.status == StoreStatus::done;
}

} // namespace janus::detail
