#include "session/session_copies.hpp"

#include <algorithm>

#include "peer/cluster_bugs.hpp"

namespace janus::detail {

namespace {

// A node keeps its copies when it is evicted, and usually rejoins within this time.
constexpr Duration rejoin_time = seconds(10);
// A node that has given up its id is known to run. This covers one attempt to join that fails.
constexpr Duration announced_rejoin_time = seconds(30);

} // namespace

void SessionCopies::begin_request()
{
    request_ = context_.placement.peers.new_number();
    reply_.reset();
    asked_.clear();
    refusers_.clear();
}

void SessionCopies::send(NodeId node, SessionFrame frame) const
{
    frame.key = Bytes(key_);
    frame.request = request_;
    context_.send(node, frame);
}

void SessionCopies::on_reply(NodeId from, SessionFrame const& reply)
{
    if (reply.request != request_) {
        return;
    }
    if (reply.operation == SessionFrame::refused) {
        refusers_.insert(from);
    } else if (!reply_) {
        reply_ = reply.bytes;
    }
}

// There is no timeout, because a slow backup is usually an overloaded one, and copying its sessions
// would overload the next node too.
PolledTask<bool> SessionCopies::ask_backup(NodeId backup, SessionFrame frame)
{
    if (backup == 0) {
        co_return true;
    }
    begin_request();
    bool const is_update = frame.operation == SessionFrame::update;
    send(backup, std::move(frame));
    if (is_update && context_.runtime().should_inject(bugs::replies_before_backup)) {
        co_return true;
    }
    co_await until(
        [&] { return reply_ || !refusers_.empty() || context_.must_replace_backup(backup); });
    co_return reply_.has_value();
}

PolledTask<bool> SessionCopies::update(Bytes bytes)
{
    SessionCopy* const copy = own();
    JANUS_ASSERT(copy != nullptr && !copy->is_sealed);
    copy->bytes = bytes;
    return ask_backup(row_.location().backup,
                      {.operation = SessionFrame::update, .copy = copy->id, .bytes = bytes});
}

PolledTask<bool> SessionCopies::replace(Bytes bytes)
{
    CopyLocation const former = row_.location();
    if (context_.runtime().should_inject(bugs::drops_session_copy_early)) {
        drop(former);
    }
    for (;;) {
        CopyLocation const next{context_.runtime().random().next() | 1, self_,
                                context_.choose_backup()};
        PolledTask<bool> installing = ask_backup(next.backup, {.operation = SessionFrame::install,
                                                               .copy = next.copy,
                                                               .bytes = bytes,
                                                               .epoch = row_.epoch(),
                                                               .etag = row_.etag()});
        bool const is_installed = co_await installing;
        if (!is_installed) {
            drop(next);
            continue;
        }
        context_.copies.add(
            key_, {next.copy, bytes, self_, self_, row_.epoch(), row_.etag(), context_.now()});
        PolledTask<SessionRow::Written> writing = row_.write(next);
        SessionRow::Written const written = co_await writing;
        if (written != SessionRow::Written::unknown) {
            drop(written == SessionRow::Written::yes ? former : next);
        }
        co_return written == SessionRow::Written::yes;
    }
}

PolledTask<bool> SessionCopies::erase()
{
    CopyLocation const former = row_.location();
    PolledTask<SessionRow::Written> writing = row_.write({});
    SessionRow::Written const written = co_await writing;
    if (written == SessionRow::Written::yes) {
        drop(former);
    }
    co_return written == SessionRow::Written::yes;
}

void SessionCopies::drop(CopyLocation const& location) const
{
    context_.copies.remove_if(key_, [&](SessionCopy& copy) { return copy.id == location.copy; });
    for (NodeId const holder : {location.primary, location.backup}) {
        if (holder != self_ && !context_.is_lost(holder)) {
            send(holder, {.operation = SessionFrame::drop, .copy = location.copy});
        }
    }
}

// Sealing one copy is enough, because the former primary needs both to acknowledge a change.
PolledTask<std::optional<Bytes>> SessionCopies::fetch()
{
    if (SessionCopy* const copy = own()) {
        copy->is_sealed = true;
        co_return copy->bytes;
    }
    begin_request();
    co_await until([&] { return reply_ || !ask_for_copy(row_.location()); });
    co_return std::exchange(reply_, std::nullopt);
}

// Asks the members that have not been asked yet, and returns whether a reply may still come. The
// other members are asked only when the two holders have failed, because one of them may be a
// holder that has rejoined under a new id.
bool SessionCopies::ask_for_copy(CopyLocation const& location)
{
    auto const ask = [&](NodeId node) {
        if (node == self_ || context_.is_lost(node) || refusers_.contains(node)) {
            return false;
        }
        if (asked_.insert(node).second) {
            send(node, {.operation = SessionFrame::fetch, .copy = location.copy});
        }
        return true;
    };
    bool const awaits_primary = ask(location.primary);
    if (ask(location.backup) || awaits_primary) {
        return true;
    }
    bool awaits_another = false;
    for (Member const& member : context_.membership().members) {
        if (member.status == Member::active && ask(member.id)) {
            awaits_another = awaits_another || !context_.is_silent(member.id);
        }
    }
    return awaits_another || may_rejoin(location.primary) || may_rejoin(location.backup);
}

bool SessionCopies::may_rejoin(NodeId node) const
{
    Member const* const member = context_.membership().find(node);
    bool const may_be_running =
        member == nullptr ? node != 0
                          : member->has_evacuated() ||
                                (member->status == Member::dead && member->reason != Member::proof);
    auto const is_successor = [member](Member const& other) {
        return other.status == Member::active && other.address == member->address;
    };
    bool const is_expected = member != nullptr &&
                             (member->reason == Member::rejoining || member->has_evacuated()) &&
                             std::ranges::none_of(context_.membership().members, is_successor);
    Duration const wait = is_expected ? announced_rejoin_time : rejoin_time;
    return may_be_running && context_.now() < context_.inbox.last_eviction.load() + wait;
}

} // namespace janus::detail
