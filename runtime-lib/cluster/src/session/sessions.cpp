// SessionPrimary runs the protocol for one session. SessionService holds all primaries and copies
// of a node, and schedules their maintenance. Sessions, at the end, is their thread-safe interface.

#include "session/sessions.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "activation/grain_types.hpp"
#include "commit/grain_metrics.hpp"
#include "commit/store_gate.hpp"
#include "message/observation/simulation_observer.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/cluster_metrics.hpp"
#include "peer/cluster_thresholds.hpp"
#include "peer/link/link.hpp"
#include "peer/peer.hpp"
#include "store/hashes.hpp"
#include "store/purging.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

// A change of the members starts a scan at once. Expiry and silent links can wait for this one.
constexpr Duration session_scan_interval = seconds(1);
// A drain waits for the scans that hand its sessions over.
constexpr Duration draining_scan_interval = milliseconds(100);
// After a scan that has found no work, this pause for each session keeps the scans of a large table
// at about 1 % of a core.
constexpr Duration quiet_pause_per_session = microseconds(200);

// A claim that the store has failed is not repeated, but the takeover begins again after this time.
constexpr Duration failed_claim_delay = milliseconds(50);

// A node keeps its copies when it is evicted, and usually rejoins within this time.
constexpr Duration rejoin_time = seconds(10);
// A node that has given up its id is known to run. This covers one attempt to join that fails.
constexpr Duration announced_rejoin_time = seconds(30);
// After a lossy failover, the holders of copies have written the rows again within this time.
constexpr Duration salvage_time = minutes(2);

// A lease that has lapsed wakes no session when it returns.
constexpr Duration lease_check_interval = milliseconds(50);
// A takeover fails if another node has claimed the row meanwhile, or if the store refuses the row.
constexpr Duration takeover_retry_delay = milliseconds(50);
// The next host of a migrating grain usually takes the session within this time, so that a draining
// node need not hand it over.
constexpr Duration handover_delay = milliseconds(300);

// A node leaves a sealed copy alone for this time, so that the next primary can finish its
// takeover.
constexpr Duration session_takeover_time = seconds(2);

// The replica through which one activation of a grain writes its session.
class OpenSession final : public Replica {
public:
    OpenSession(Sessions& sessions, SessionKey key, std::uint64_t user)
        : sessions_(sessions), key_(std::move(key)), user_(user)
    {}
    ~OpenSession() override
    {
        sessions_.post(
            [key = key_, user = user_](SessionService& service) { service.close(key, user); });
    }

    void write(ReplicaWrite write, Done done) override
    {
        sessions_.post([key = key_, user = user_, bytes = Bytes(write.bytes),
                        done = std::move(done)](SessionService& service) mutable {
            service.write(key, user, std::move(bytes), std::move(done));
        });
    }

private:
    Sessions& sessions_;
    SessionKey const key_;
    std::uint64_t const user_;
};

} // namespace

// -- The primary of one session

// SessionPrimary is one node's responsibility for one session. It takes the session over, copies
// each change to the backup, replaces the backup when necessary, and ends the session when it
// expires. It is independent of the grain, which may be inactive or unknown to this node. Use it
// only in the turns of the SessionService.
class SessionPrimary {
public:
    // `key` must outlive this object. Without a user, the first `poll` checks the row, and takes
    // the session over only if no other member is its primary.
    SessionPrimary(SessionService& service, SessionKey const& key)
        : service_(service), key_(key), self_(service.placement.lease.holder()),
          unused_since_(service.now()), task_(run())
    {}
    SessionPrimary(SessionPrimary const&) = delete;
    SessionPrimary& operator=(SessionPrimary const&) = delete;

    // Continues the protocol. Returns true when it has ended, and the object must be destroyed.
    // A node that has lost its member id keeps its copies, and the next primary fetches them.
    bool poll()
    {
        if (self_ != 0 && self_ == service_.placement.lease.holder() && !task_.poll()) {
            return false;
        }
        end_user();
        service_.copies().for_each(key_, [this](SessionCopy& copy) {
            copy.used_at = service_.now();
            copy.not_checked_before = copy.used_at + session_takeover_time;
        });
        return true;
    }

    // -- The grain. The calls of a user that has been replaced fail or have no effect.

    void open(SessionUser user)
    {
        if (is_opening()) {
            user_->opened(std::nullopt);
        }
        user_ = std::move(user);
    }

    void write(std::uint64_t user, Bytes bytes, Replica::Done done)
    {
        if (!user_ || user_->number != user) {
            return done(AskError{AskError::NodeLost{}});
        }
        JANUS_ASSERT(!change_ && !is_opening());
        change_ = Change{std::move(bytes), std::move(done)};
    }

    // A change in flight is still replicated, because a crash of the handler does not end its
    // commit.
    void close(std::uint64_t user)
    {
        if (user_ && user_->number == user) {
            if (is_opening()) {
                user_->opened(std::nullopt);
            }
            user_.reset();
            unused_since_ = service_.now();
        }
    }

    bool is_in_use() const { return user_.has_value(); }

    // -- The other members

    // Handles `done` and `refused`.
    void on_reply(NodeId from, SessionFrame const& reply)
    {
        if (reply.request != request_) {
            return;
        }
        if (reply.operation == SessionFrame::refused) {
            refusers_.insert(from);
            return;
        }
        asked_[from] = true;
        keep_if_later(reply.bytes, reply.epoch, reply.etag);
    }

    // Returns whether the session exists and its takeover is complete.
    bool is_established() const { return is_serving_ && row_.location.copy != 0; }
    bool has_backup() const { return !service_.is_lost(row_.location.backup); }

    // -- Maintenance is the work that no turn waits for. The service limits how much of it runs.

    bool needs_maintenance() const
    {
        return is_established() && (has_expired() || must_hand_over() ||
                                    service_.should_replace_backup(row_.location.backup));
    }

    // Allows one step of maintenance, and keeps the token until that step ends.
    void allow_maintenance(WorkCounter& running) { maintenance_.emplace(running); }
    bool is_maintaining() const { return maintenance_.has_value(); }

private:
    enum class Written : std::uint8_t { yes, no, unknown };
    struct Change {
        Bytes bytes;
        Replica::Done done;
    };

    bool is_opening() const { return user_ && user_->opened; }

    std::uint64_t lossy_timeline() const { return service_.placement.host.lossy_timeline(); }

    void keep_if_later(Bytes const& bytes, std::uint64_t epoch, std::uint64_t etag)
    {
        if (!reply_ || std::pair(epoch, etag) > reply_version_) {
            reply_ = bytes;
            reply_version_ = {epoch, etag};
        }
    }

    // The change may have reached a copy, so its callers learn that it may have taken effect.
    void end_user()
    {
        if (change_) {
            std::exchange(change_, std::nullopt)->done(AskError{AskError::NodeLost{}});
        }
        if (user_) {
            close(user_->number);
        }
    }

    // -- The protocol

    PolledTask<> run()
    {
        do {
            PolledTask<bool> claiming = claim_row();
            bool const is_claimed = co_await claiming;
            if (is_claimed) {
                PolledTask<bool> taking = take_copies_over();
                is_serving_ = co_await taking;
                maintenance_.reset();
                if (is_serving_) {
                    PolledTask<> serving = serve();
                    co_await serving;
                    is_serving_ = false;
                } else if (is_opening()) {
                    Countdown const pause = countdown(takeover_retry_delay);
                    co_await until_end_of(pause);
                }
                service_.placement.host.release(SessionRow::store_key(key_));
            }
            if (change_ || !is_opening()) {
                end_user();
            }
        } while (is_opening());
    }

    // Only the grain's host takes the row from another member. It reads the row before it checks
    // its lease, so that a host which has been replaced cannot take the row from its successor.
    PolledTask<bool> claim_row()
    {
        for (;;) {
            checked_user_ = user_ ? user_->number : 0;
            PolledTask<bool> reading = read_row();
            bool const is_read = co_await reading;
            if (!is_read) {
                end_user();
                co_return false;
            }
            while (!service_.refresh_members_under_lease(self_)) {
                Countdown const pause = countdown(lease_check_interval);
                co_await until_end_of(pause);
            }
            if (!is_opening() && row_.owner != self_ && !service_.is_lost(row_.owner)) {
                // The owner may have missed the handover, because it had just read the row.
                if (row_.location.primary == self_) {
                    request_adoption(row_.owner);
                }
                drop_unnamed_copies();
                co_return false;
            }
            PolledTask<bool> claiming = try_claim_for(self_);
            bool const is_claimed = co_await claiming;
            if (is_claimed) {
                drop_unnamed_copies();
                co_return true;
            }
        }
    }

    // A copy is installed before the row names it, so it is kept for as long as that write can
    // succeed. The owner counts too, because the epoch of a row that was never written may not
    // change. A failover may have lost that write, which only a later write rules out.
    void drop_unnamed_copies()
    {
        service_.copies().remove_if(key_, [this](SessionCopy const& copy) {
            if (copy.lossy_timeline < lossy_timeline()) {
                return row_.location.lossy_timeline == lossy_timeline();
            }
            bool const is_too_late =
                row_.epoch > copy.epoch || row_.etag > copy.etag || row_.owner == self_;
            return copy.id != row_.location.copy && is_too_late;
        });
    }

    // The two former copies may differ by an unacknowledged change. The grain therefore sees the
    // bytes only after the row names new copies, because the next takeover could otherwise undo
    // what it saw.
    PolledTask<bool> take_copies_over()
    {
        CopyLocation const former = row_.location;
        std::optional<Bytes> bytes;
        if (former.copy != 0) {
            PolledTask<std::optional<Bytes>> fetching = fetch_copy();
            bytes = co_await fetching;
        }
        if (!bytes && may_have_lost_location()) {
            PolledTask<std::optional<Bytes>> salvaging = salvage_copy();
            bytes = co_await salvaging;
        }
        if (!bytes && former.copy == 0) {
            co_return true;
        }
        PolledTask<bool> writing = bytes ? replace_copies(*bytes) : erase_copies();
        bool const is_written = co_await writing;
        if (is_written) {
            drop_unnamed_copies();
        }
        if (is_written && !bytes) {
            Runtime& runtime = service_.runtime();
            runtime.get<GrainMetrics>().sessions_lost.increment("copies_lost");
            service_.placement.host.report_once(
                LogLevel::warning,
                fmt::format(
                    "cluster: a session of {} starts from its defaults, because every node "
                    "that had a copy is gone; janus_sessions_lost_total counts such sessions",
                    key_.substr(0, key_.find(' '))));
            if (SimulationObserver* const sim_observer = runtime.sim_observer()) {
                sim_observer->loses_session(key_, former.primary, former.backup);
            }
        }
        co_return is_written;
    }

    PolledTask<> serve()
    {
        auto const is_over = [this] {
            return is_superseded() || (!user_ && !change_ && row_.location.copy == 0);
        };
        for (bool continues = true; continues;) {
            co_await until([&] { return is_over() || change_ || is_opening() || maintenance_; });
            if (is_over()) {
                break;
            }
            // Maintenance comes first, because a busy grain always has another change.
            PolledTask<bool> step = maintenance_ ? maintain()
                                    : change_    ? replicate_change()
                                                 : check_ownership();
            continues = co_await step;
        }
    }

    // The grain may have been active on another node, whose `drop` has not arrived yet.
    PolledTask<bool> check_ownership()
    {
        if (checked_user_ != user_->number) {
            checked_user_ = user_->number;
            std::pair const version(row_.epoch, row_.etag);
            PolledTask<bool> reading = read_row();
            bool const is_read = co_await reading;
            bool const is_owner =
                is_read && row_.owner == self_ && version == std::pair(row_.epoch, row_.etag);
            co_return is_owner;
        }
        SessionCopy const* const copy = own_copy();
        std::exchange(user_->opened,
                      nullptr)(std::string(copy != nullptr ? copy->bytes.view() : ""));
        co_return true;
    }

    PolledTask<bool> replicate_change()
    {
        bool is_replicated = false;
        if (row_.location.copy != 0 && !service_.must_replace_backup(row_.location.backup)) {
            PolledTask<bool> updating = update_copies(change_->bytes);
            is_replicated = co_await updating;
        }
        if (!is_replicated) {
            PolledTask<bool> replacing = replace_copies(change_->bytes);
            is_replicated = co_await replacing;
        }
        if (is_replicated) {
            std::exchange(change_, std::nullopt)->done(std::nullopt);
        }
        co_return is_replicated;
    }

    // Yields whether this node is still the primary.
    PolledTask<bool> maintain()
    {
        bool continues = true;
        NodeId const backup = row_.location.backup;
        if (has_expired()) {
            PolledTask<bool> erasing = erase_copies();
            continues = co_await erasing;
        } else if (is_established() && service_.should_replace_backup(backup)) {
            PolledTask<bool> replacing = replace_copies(own_copy()->bytes);
            continues = co_await replacing;
        } else if (must_hand_over()) {
            // If the outcome is unknown, this node finds out when it checks its copy.
            PolledTask<bool> giving = try_claim_for(backup);
            co_await giving;
            request_adoption(backup);
            continues = false;
        }
        maintenance_.reset();
        co_return continues;
    }

    void request_adoption(NodeId owner)
    {
        service_.send(owner, {.operation = SessionFrame::adopt, .key = Bytes(key_)});
    }

    bool is_superseded() const
    {
        SessionCopy const* const copy = own_copy();
        return row_.location.copy != 0 && (copy == nullptr || copy->is_sealed);
    }

    bool has_expired() const
    {
        return !user_ && !change_ && service_.now() >= unused_since_ + session_lifetime;
    }

    bool must_hand_over() const
    {
        return service_.placement.is_draining && service_.has_backup_candidate() && has_backup() &&
               !user_ && !change_ && service_.now() >= unused_since_ + handover_delay;
    }

    // -- The copies. One request to the other members is open at a time.

    // Returns this node's copy that the row names, or null.
    SessionCopy* own_copy() const { return service_.copies().find(key_, row_.location.copy); }

    void begin_request()
    {
        request_ = service_.placement.peers.new_number();
        reply_.reset();
        asked_.clear();
        refusers_.clear();
    }

    void send(NodeId node, SessionFrame frame) const
    {
        frame.key = Bytes(key_);
        frame.request = request_;
        service_.send(node, frame);
    }

    // There is no timeout, because a slow backup is usually an overloaded one, and copying its
    // sessions would overload the next node too.
    PolledTask<bool> ask_backup(NodeId backup, SessionFrame frame)
    {
        if (backup == 0) {
            co_return true;
        }
        begin_request();
        bool const is_update = frame.operation == SessionFrame::update;
        send(backup, std::move(frame));
        if (is_update && service_.runtime().should_inject(bugs::replies_before_backup)) {
            co_return true;
        }
        co_await until(
            [&] { return reply_ || !refusers_.empty() || service_.must_replace_backup(backup); });
        co_return reply_.has_value();
    }

    // Yields whether both copies have the bytes. This node's copy must exist and not be sealed.
    PolledTask<bool> update_copies(Bytes bytes)
    {
        SessionCopy* const copy = own_copy();
        JANUS_ASSERT(copy != nullptr && !copy->is_sealed);
        copy->bytes = bytes;
        return ask_backup(row_.location.backup,
                          {.operation = SessionFrame::update, .copy = copy->id, .bytes = bytes});
    }

    // Installs new copies, names them in the row, and then drops the former ones. Yields false if
    // this node has lost the row.
    PolledTask<bool> replace_copies(Bytes bytes)
    {
        CopyLocation const former = row_.location;
        if (service_.runtime().should_inject(bugs::drops_session_copy_early)) {
            drop_copies(former);
        }
        for (;;) {
            // The lowest bit is set because a CopyId is never 0.
            CopyLocation const next{.copy = service_.runtime().random().next() | 1,
                                    .primary = self_,
                                    .backup = service_.choose_backup(),
                                    .lossy_timeline = lossy_timeline()};
            PolledTask<bool> installing =
                ask_backup(next.backup, {.operation = SessionFrame::install,
                                         .copy = next.copy,
                                         .bytes = bytes,
                                         .epoch = row_.epoch,
                                         .etag = row_.etag});
            bool const is_installed = co_await installing;
            if (!is_installed) {
                drop_copies(next);
                continue;
            }
            service_.copies().add(key_, {next.copy, bytes, self_, self_, row_.epoch, row_.etag,
                                         service_.now(), lossy_timeline()});
            PolledTask<Written> writing = write_row(next);
            Written const written = co_await writing;
            if (written != Written::unknown) {
                drop_copies(written == Written::yes ? former : next);
            }
            co_return written == Written::yes;
        }
    }

    // Erases the row, and then drops the copies. Yields false if this node has lost the row.
    PolledTask<bool> erase_copies()
    {
        CopyLocation const former = row_.location;
        PolledTask<Written> writing = write_row({});
        Written const written = co_await writing;
        if (written == Written::yes) {
            drop_copies(former);
        }
        co_return written == Written::yes;
    }

    void drop_copies(CopyLocation const& location) const
    {
        service_.copies().remove_if(key_,
                                    [&](SessionCopy& copy) { return copy.id == location.copy; });
        for (NodeId const holder : {location.primary, location.backup}) {
            if (holder != self_ && !service_.is_lost(holder)) {
                send(holder, {.operation = SessionFrame::drop, .copy = location.copy});
            }
        }
    }

    // Seals one of the copies that the row names, and yields its bytes. Yields nothing if no
    // member has one.
    // Sealing one copy is enough, because the former primary needs both to acknowledge a change.
    PolledTask<std::optional<Bytes>> fetch_copy()
    {
        if (SessionCopy* const copy = own_copy()) {
            copy->is_sealed = true;
            co_return copy->bytes;
        }
        begin_request();
        co_await until([&] { return reply_ || !ask_for_copy(row_.location); });
        co_return std::exchange(reply_, std::nullopt);
    }

    // Asks the members that have not been asked yet, and returns whether a reply may still come.
    // The other members are asked only when the two holders have failed, because one of them may be
    // a holder that has rejoined under a new id.
    bool ask_for_copy(CopyLocation const& location)
    {
        auto const ask = [&](NodeId node) {
            if (node == self_ || service_.is_lost(node) || refusers_.contains(node)) {
                return false;
            }
            if (asked_.try_emplace(node, false).second) {
                send(node, {.operation = SessionFrame::fetch, .copy = location.copy});
            }
            return true;
        };
        bool const awaits_primary = ask(location.primary);
        if (ask(location.backup) || awaits_primary) {
            return true;
        }
        bool awaits_another = false;
        for (Member const& member : service_.membership().members) {
            if (member.status == Member::active && ask(member.id)) {
                awaits_another = awaits_another || !service_.is_silent(member.id);
            }
        }
        return awaits_another || may_rejoin(location.primary) || may_rejoin(location.backup);
    }

    // A session without a row is nearly always new, so other nodes are asked for it only until they
    // have had time to write the rows of their copies.
    bool may_have_lost_location() const
    {
        return row_.location.lossy_timeline < lossy_timeline() &&
               (row_.location.copy != 0 || service_.copies().find_older(key_, lossy_timeline()) ||
                service_.now() < service_.sessions.last_eviction.load() + salvage_time);
    }

    // Yields the latest copy that any member has from before the failover. No primary of that time
    // is left, because each node has dropped its grains.
    PolledTask<std::optional<Bytes>> salvage_copy()
    {
        begin_request();
        if (SessionCopy const* const copy = service_.copies().find_older(key_, lossy_timeline())) {
            keep_if_later(copy->bytes, copy->epoch, copy->etag);
        }
        auto const is_awaited = [this](Member const& member) {
            if (member.status != Member::active || member.id == self_) {
                return is_expected_back(member) && may_rejoin(member.id);
            }
            if (asked_.try_emplace(member.id, false).second) {
                send(member.id, {.operation = SessionFrame::salvage, .epoch = lossy_timeline()});
            }
            return !asked_[member.id] && !refusers_.contains(member.id) &&
                   !service_.is_silent(member.id);
        };
        Countdown const limit = countdown(rejoin_time); // an older version does not reply
        co_await until(
            [&] { return std::ranges::count_if(service_.membership().members, is_awaited) == 0; },
            limit);
        co_return std::exchange(reply_, std::nullopt);
    }

    // Returns whether a former member has announced its return, and has no successor yet.
    bool is_expected_back(Member const& member) const
    {
        auto const is_successor = [&](Member const& other) {
            return other.status == Member::active && other.address == member.address;
        };
        return (member.reason == Member::rejoining || member.has_evacuated()) &&
               std::ranges::none_of(service_.membership().members, is_successor);
    }

    // Returns whether a lost holder of a copy may still come back under a new id. One that has
    // announced this, and has no successor at its address yet, is awaited for longer.
    bool may_rejoin(NodeId node) const
    {
        Member const* const member = service_.membership().find(node);
        bool const may_be_running =
            member == nullptr ? node != 0
                              : member->has_evacuated() || (member->status == Member::dead &&
                                                            member->reason != Member::proof);
        Duration const wait =
            member != nullptr && is_expected_back(*member) ? announced_rejoin_time : rejoin_time;
        return may_be_running && service_.now() < service_.sessions.last_eviction.load() + wait;
    }

    // -- The row

    // Calls `request(store, done)` until its result is not a transient failure.
    template <class Result, class Request> PolledTask<Result> call_with_retries(Request request)
    {
        for (RetryBackoff backoff = store_backoff;;) {
            Completion<Result> calling(notifier());
            request(service_.placement.host.store(), calling.callback());
            Result result = co_await calling;
            // A conflict is not an error, because any member may take a session's row over.
            if (result.status == StoreStatus::done || result.status == StoreStatus::conflict) {
                co_return result;
            }
            service_.runtime().get<GrainMetrics>().store_errors.increment("session");
            if (!is_transient(result)) {
                service_.placement.host.outage().report_permanent("a session", result.failure);
                co_return result;
            }
            Countdown const pause = countdown(backoff.next(service_.runtime().random()));
            co_await until_end_of(pause);
        }
    }

    // Reads the row. Yields false after a permanent error, which it logs.
    PolledTask<bool> read_row()
    {
        auto const request = [this](Store& store, auto done) {
            store.read(SessionRow::store_key(key_), done);
        };
        PolledTask<LoadResult> reading = call_with_retries<LoadResult>(request);
        LoadResult const result = co_await reading;
        if (result.status == StoreStatus::done) {
            row_ = SessionRow::of(result.row);
        }
        co_return result.status == StoreStatus::done;
    }

    // Tries once to give the row, as it was last seen, to `node`. Yields whether that is known to
    // have succeeded.
    PolledTask<bool> try_claim_for(NodeId node)
    {
        Completion<LoadResult> claiming(notifier());
        service_.placement.host.store().claim(
            {SessionRow::store_key(key_), row_.owner, row_.epoch, node}, claiming.callback());
        LoadResult const result = co_await claiming;
        if (result.status == StoreStatus::done) {
            row_ = SessionRow::of(result.row);
        } else if (result.status != StoreStatus::conflict) {
            Countdown const pause = countdown(failed_claim_delay);
            co_await until_end_of(pause);
        }
        co_return result.status == StoreStatus::done;
    }

    // Writes the location, or erases the row if the location is empty. Unless it yields `yes`,
    // this node can no longer write the row.
    // Every attempt expects the same etag, so at most one of them succeeds. A conflict may be a
    // conflict with an earlier attempt, which the row's `write_id` reveals.
    PolledTask<Written> write_row(CopyLocation location)
    {
        StoreWrite write;
        write.key = SessionRow::store_key(key_);
        write.expect_etag = row_.etag;
        write.epoch = row_.epoch;
        write.write_id = service_.runtime().random().next();
        write.stored_at = RowTime(service_.runtime().clock().wall_time());
        write.erase = location.copy == 0;
        // The purge deletes the row if all nodes that have a copy end before the session does.
        write.purge_at = write.erase ? purge_at_once : write.stored_at + session_lifetime;
        if (!write.erase) {
            location.newer = row_.location.newer;
            write.bytes = encode(location).unwrap();
            write.checksum = checksum_of(write.bytes.str());
        }
        auto const commit = [&write](Store& store, auto done) { store.commit(write, done); };
        PolledTask<CommitResult> committing = call_with_retries<CommitResult>(commit);
        CommitResult const result = co_await committing;
        if (result.status != StoreStatus::done) {
            auto const request = [&write](Store& store, auto done) { store.read(write.key, done); };
            PolledTask<LoadResult> reading = call_with_retries<LoadResult>(request);
            LoadResult const found = co_await reading;
            if (found.status != StoreStatus::done) {
                co_return Written::unknown;
            }
            if (found.row.write_id != write.write_id) {
                co_return Written::no;
            }
            if (found.row.owner != row_.owner || found.row.epoch != row_.epoch) {
                co_return Written::unknown; // the next primary may be fetching the new copies
            }
        }
        ++row_.etag;
        row_.location = location;
        co_return Written::yes;
    }

    // Returns a function with which any thread can have the protocol polled.
    std::function<void()> notifier() const
    {
        return [&sessions = service_.sessions, key = key_] {
            sessions.post([key](SessionService& service) { service.poll(key); });
        };
    }

    Countdown countdown(Duration time) const
    {
        return Countdown(service_.runtime(), time, notifier());
    }

    SessionService& service_;
    SessionKey const& key_;
    NodeId const self_;
    SessionRow row_; // as it was last seen

    std::uint64_t request_ = 0;
    std::optional<Bytes> reply_; // from a node that has carried the request out
    std::pair<std::uint64_t, std::uint64_t> reply_version_; // the epoch and the etag of its copy
    std::map<NodeId, bool> asked_; // for a copy, and whether each has sent one
    std::set<NodeId> refusers_;

    std::optional<SessionUser> user_;
    std::uint64_t checked_user_ = 0; // the user that was waiting before the row was last read
    Duration unused_since_;
    std::optional<Change> change_;
    std::optional<WorkCounter::Token> maintenance_;
    bool is_serving_ = false;
    PolledTask<> task_;
};

// -- The service

SessionService::SessionService(Cell& cell, Placement& its_placement, Sessions& its_sessions)
    : Service(cell), placement(its_placement), sessions(its_sessions), scan_timer_(cell)
{
    refresh_members();
}

// The dropped work is destroyed without the lock, because its destructors may post.
SessionService::~SessionService()
{
    std::vector<Sessions::Work> dropped;
    LockGuard const guard(sessions.lock_);
    sessions.is_closed_ = true;
    sessions.service_ = nullptr;
    dropped.swap(sessions.waiting_);
}

bool SessionService::has_work() noexcept
{
    return sessions.has_work_.load() || scan_ || scan_timer_.has_fired();
}

Turn SessionService::work()
{
    {
        LockGuard const guard(sessions.lock_);
        sessions.waiting_.swap(running_);
        sessions.has_work_ = false;
    }
    for (Sessions::Work const& posted : running_) {
        posted(*this);
    }
    running_.clear();
    if (scan_timer_.take_fired()) {
        on_scan_timer();
    }
    if (scan_) {
        continue_scan();
    }
    start_maintenance();

    // One more scan resets the metrics after the last session has gone.
    if (!primaries_.empty() || !copies_.all().empty() || now() < next_scan_at_) {
        scan_timer_.start(placement.is_draining ? draining_scan_interval : session_scan_interval);
    }
    sessions.may_leave_.store(may_leave(), std::memory_order_relaxed);
    // Under load there is always more work, so the grains and the peers must get their turns.
    return has_work() && Pacing::try_yield(cell()) ? Turn::over : Turn::continues;
}

// -- The other members

bool SessionService::refresh_members()
{
    auto const former_membership = std::exchange(membership_, placement.membership());
    List<NodeId> const former_silent = std::exchange(silent_, placement.peers.disconnected());
    reach_ = placement.chooser.reach();
    best_rank_ = unsuitable;
    for (Member const& member : membership_->members) {
        best_rank_ = std::max(best_rank_, rank(member));
    }
    return membership_ != former_membership || silent_ != former_silent;
}

// The view is read after the lease, because no node can join without the confirmation of a node
// that holds one.
bool SessionService::refresh_members_under_lease(NodeId self)
{
    bool const has_lease = placement.lease.is_held_by(self);
    if (placement.membership() != membership_ ||
        placement.chooser.reach()->lagging != reach_->lagging) {
        refresh_members();
    }
    return has_lease && membership_->is_active(self);
}

SessionService::Rank SessionService::rank(Member const& member) const
{
    Member const* const self = membership_->find(placement.peers.self());
    if (self == nullptr || &member == self || member.status != Member::active ||
        member.is_draining) {
        return unsuitable;
    }
    if (is_silent(member.id)) {
        return silent;
    }
    if (reach_->lagging.contains(member.id)) {
        return lagging;
    }
    return member.zone == self->zone ? same_zone : other_zone;
}

bool SessionService::must_replace_backup(NodeId backup) const
{
    if (backup == 0) {
        return has_backup_candidate();
    }
    return is_lost(backup) || (is_silent(backup) && best_rank_ > silent);
}

// If all members are draining, a backup is useful until it has left.
bool SessionService::should_replace_backup(NodeId backup) const
{
    return must_replace_backup(backup) || (backup != 0 && membership_->find(backup)->is_draining &&
                                           (has_backup_candidate() || !placement.is_draining));
}

NodeId SessionService::choose_backup() const
{
    std::vector<NodeId> best;
    for (Member const& member : membership_->members) {
        if (has_backup_candidate() && rank(member) == best_rank_) {
            best.push_back(member.id);
        }
    }
    return best.empty() ? 0 : best[(runtime().random().next() >> 8) % best.size()];
}

// A caller waits for most of these frames, so the peer must not delay their write.
void SessionService::send(NodeId node, SessionFrame const& frame) const
{
    placement.peers.directory().of(node).handle.post([bytes = to_frame(frame)](Peer& peer) mutable {
        peer.send_frame(BulkLane::features, std::move(bytes));
        peer.calls().set_awaited();
    });
}

// -- Primaries

SessionPrimary* SessionService::find(std::string_view key) const
{
    auto const found = primaries_.find(key);
    return found != primaries_.end() ? found->second.get() : nullptr;
}

SessionPrimary& SessionService::find_or_add(SessionKey const& key)
{
    auto& [kept_key, primary] = *primaries_.try_emplace(key).first;
    if (primary == nullptr) {
        primary = std::make_unique<SessionPrimary>(*this, kept_key);
    }
    return *primary;
}

void SessionService::poll(std::string_view key)
{
    if (auto const found = primaries_.find(key);
        found != primaries_.end() && found->second->poll()) {
        primaries_.erase(found);
    }
}

void SessionService::open(SessionKey const& key, SessionUser user)
{
    poll(key); // ends a primary that belongs to a former member id
    find_or_add(key).open(std::move(user));
    poll(key);
}

void SessionService::write(SessionKey const& key, std::uint64_t user, Bytes bytes,
                           Replica::Done done)
{
    if (SessionPrimary* const primary = find(key)) {
        primary->write(user, std::move(bytes), std::move(done));
        poll(key);
    } else {
        done(AskError{AskError::NodeLost{}});
    }
}

void SessionService::close(SessionKey const& key, std::uint64_t user)
{
    if (SessionPrimary* const primary = find(key)) {
        primary->close(user);
        poll(key);
    }
}

// -- Frames

void SessionService::on_frame(NodeId from, SessionFrame const& frame)
{
    std::string_view const key = frame.key.view();
    switch (frame.operation) {
    case SessionFrame::install:
    case SessionFrame::update:
    case SessionFrame::fetch:
    case SessionFrame::salvage: {
        SessionFrame reply{.key = frame.key, .request = frame.request};
        bool const is_done = serve_request(from, frame, reply);
        reply.operation = is_done ? SessionFrame::done : SessionFrame::refused;
        send(from, reply);
        break;
    }
    case SessionFrame::drop:
        copies_.remove_if(key, [&](SessionCopy& copy) { return copy.id == frame.copy; });
        break;
    case SessionFrame::adopt:
        find_or_add(SessionKey(key));
        break;
    case SessionFrame::done:
    case SessionFrame::refused:
        if (SessionPrimary* const primary = find(key)) {
            primary->on_reply(from, frame);
        }
        break;
    default:
        return; // an operation of a newer version
    }
    poll(key);
}

bool SessionService::serve_request(NodeId from, SessionFrame const& request, SessionFrame& reply)
{
    if (request.operation == SessionFrame::install) {
        copies_.add(SessionKey(request.key.view()),
                    {request.copy, request.bytes, from, placement.peers.self(), request.epoch,
                     request.etag, now(), placement.host.lossy_timeline()});
        return true;
    }
    SessionCopy* const copy = request.operation == SessionFrame::salvage
                                  ? copies_.find_older(request.key.view(), request.epoch)
                                  : copies_.find(request.key.view(), request.copy);
    if (copy == nullptr) {
        return false;
    }
    if (request.operation != SessionFrame::update) {
        copy->is_sealed = true;
        copy->not_checked_before = now() + session_takeover_time;
        reply.bytes = copy->bytes;
        reply.epoch = copy->epoch;
        reply.etag = copy->etag;
        return true;
    }
    if (!copy->is_sealed) {
        copy->bytes = request.bytes;
        copy->used_at = now();
    }
    return !copy->is_sealed;
}

// -- Maintenance

// Call it only for the copy of a session that has no established primary on this node.
bool SessionService::may_lack_primary(SessionCopy const& copy) const
{
    return copy.is_sealed || copy.primary == copy.holder || is_lost(copy.primary) ||
           is_lost(copy.holder);
}

void SessionService::on_scan_timer()
{
    bool const have_members_changed = refresh_members();
    if (have_members_changed || (!scan_ && (now() >= next_scan_at_ || placement.is_draining))) {
        begin_scan();
    }
}

void SessionService::begin_scan()
{
    refresh_members();
    backlog_.clear();
    scan_ = Scan();
}

// Sessions come and go between two turns, so the scan keeps a key instead of iterators.
void SessionService::continue_scan()
{
    CopyTable::Copies const& all = copies_.all();
    for (std::size_t count = 0; count < ClusterThresholds::sessions_per_turn(); ++count) {
        auto const primary = primaries_.lower_bound(scan_->next_key);
        auto const copy = all.lower_bound(scan_->next_key);
        if (primary == primaries_.end() && copy == all.end()) {
            return finish_scan();
        }
        bool const is_primary_first =
            copy == all.end() || (primary != primaries_.end() && primary->first < copy->first);
        scan_->next_key = is_primary_first ? primary->first : copy->first;
        inspect(scan_->next_key);
        scan_->next_key.push_back('\0'); // the smallest key after that session
    }
}

void SessionService::inspect(SessionKey const& key)
{
    poll(key);
    SessionPrimary const* const primary = find(key);
    if (primary != nullptr && primary->is_established()) {
        ++scan_->primaries;
        scan_->single_copies += primary->has_backup() ? 0 : 1;
        if (primary->needs_maintenance()) {
            scan_->has_found_work = true;
            backlog_.push_back(key);
        }
        return;
    }
    scan_->has_found_work = scan_->has_found_work || primary != nullptr; // a takeover is running
    auto const found = copies_.all().find(key);
    if (found == copies_.all().end()) {
        return;
    }
    bool has_lost_primary = false;
    bool is_due = false;
    for (SessionCopy const& copy : found->second) {
        // A backup never drops a copy because of its age alone, because a session that is only read
        // sends no updates. It checks the row instead.
        bool const is_urgent = may_lack_primary(copy) || placement.is_draining;
        Duration const due = is_urgent ? copy.not_checked_before : copy.used_at + session_lifetime;
        is_due = is_due || now() >= due;
        has_lost_primary = has_lost_primary || is_lost(copy.primary);
        scan_->has_found_work = scan_->has_found_work || is_urgent;
    }
    ++scan_->backups;
    scan_->single_copies += has_lost_primary ? 1 : 0;
    if (is_due && primary == nullptr) {
        backlog_.push_back(key);
    }
}

void SessionService::finish_scan()
{
    Scan const scan = *std::exchange(scan_, std::nullopt);
    ClusterMetrics& metrics = runtime().get<ClusterMetrics>();
    metrics.sessions.set(static_cast<double>(scan.primaries), "primary");
    metrics.sessions.set(static_cast<double>(scan.backups), "backup");
    metrics.sessions_single_copy.set(static_cast<double>(scan.single_copies));
    std::int64_t const quiet_sessions = scan.has_found_work ? 0 : scan.primaries + scan.backups;
    next_scan_at_ = now() + quiet_pause_per_session * quiet_sessions;
}

// Changes wait while their session is being maintained, so no maintenance begins while its shard
// of the store is known to be away.
void SessionService::start_maintenance()
{
    if (backlog_.empty() || !placement.lease.is_held() || placement.host.is_stopping()) {
        return;
    }
    std::size_t left = std::min(backlog_.size(), ClusterThresholds::max_postponed_sessions());
    while (left != 0 && !backlog_.empty() &&
           maintenance_.count() < ClusterThresholds::max_maintained_sessions()) {
        SessionKey const key = std::move(backlog_.front());
        backlog_.pop_front();
        if (placement.host.outage().is_away(StoreAccess::write,
                                            store_shard_of(placement.host, key))) {
            backlog_.push_back(key);
            --left;
            continue;
        }
        if (find(key) == nullptr && !copies_.all().contains(key)) {
            continue;
        }
        if (SessionPrimary& primary = find_or_add(key); !primary.is_maintaining()) {
            primary.allow_maintenance(maintenance_);
            poll(key);
        }
    }
}

// A session that is in use moves with its grain, for which the drain waits anyway. If the grain
// cannot migrate, the backup takes the session over after this node has left.
bool SessionService::may_leave() const
{
    CopyTable::Copies const& all = copies_.all();
    if (!placement.is_draining) {
        return all.empty();
    }
    return !has_backup_candidate() || std::ranges::all_of(all, [this](auto const& entry) {
        SessionPrimary const* const primary = find(entry.first);
        return primary != nullptr && primary->is_in_use() && primary->has_backup();
    });
}

// -- The interface

SessionKey session_key_of(GrainContext const& grain)
{
    return std::string(grain.type().name) + ' ' + grain.key();
}

Sessions::Sessions(Placement& placement) : placement_(placement)
{
    placement.host.runtime().slots.set<SessionKeeper>(this);
    placement.peers.frames().add<SessionFrame>([this](Peer& peer, SessionFrame frame) {
        post([from = peer.context().node, frame = std::move(frame)](SessionService& service) {
            service.on_frame(from, frame);
        });
    });
}

void Sessions::post(Work work)
{
    LockGuard const guard(lock_);
    if (is_closed_) {
        return;
    }
    waiting_.push_back(std::move(work));
    bool const had_work = has_work_.exchange(true);
    if (service_ == nullptr) {
        service_ = &start_service<SessionService>(placement_.host.runtime(), placement_, *this);
    } else if (!had_work) {
        wake(service_->cell());
    }
}

SessionService* Sessions::service()
{
    LockGuard const guard(lock_);
    return service_;
}

std::shared_ptr<Replica> Sessions::open(GrainContext const& grain, Opened done)
{
    SessionKey key = session_key_of(grain);
    SessionUser const user{placement_.peers.new_number(), std::move(done)};
    post([key, user](SessionService& service) { service.open(key, user); });
    return std::make_shared<OpenSession>(*this, std::move(key), user.number);
}

void Sessions::on_view_changed(ViewChange const& change)
{
    for (Member const& member : change.changed_members()) {
        if (member.status == Member::dead || member.has_evacuated() || member.id == change.self) {
            last_eviction = milliseconds(placement_.host.runtime().elapsed_milliseconds());
        }
    }
    request_scan();
}

void Sessions::request_scan()
{
    if (service() != nullptr) {
        post([](SessionService& service) { service.begin_scan(); });
    }
}

} // namespace janus::detail
