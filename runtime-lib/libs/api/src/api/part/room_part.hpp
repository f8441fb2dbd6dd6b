#pragma once
// A room is a grain that knows its viewers. RoomPart keeps them, and runs the turns that they
// cause: `on_join`, `on_leave`, `on_tick` and their inputs. See docs/internals/api.md.

#include <deque>
#include <map>
#include <set>

#include "api/part/exposed_calls.hpp"
#include "commit/grain_part.hpp"
#include "message/timer.hpp"

namespace janus::detail {

/// Each feed through which a caller follows the grain holds a *lease* for that caller, which its
/// polls renew. A caller is a viewer until it has no lease left. Only the grain's turns use this
/// class.
class RoomPart final : public GrainPart {
public:
    static constexpr int rank = part_rank::viewers;

    /// The grain's type must be a room.
    explicit RoomPart(GrainActivation& grain);

    // -- For the part that handles the polls

    ApiRoom const& settings() const { return *type_.room; }
    /// Returns for how long a poll may be kept.
    Duration max_poll_wait() const;
    /// Returns a number that changes with each tick.
    std::uint64_t ticks() const { return ticks_; }
    bool is_viewer(String const& caller) const { return leases_.contains(caller); }
    /// Returns true while a viewer's `on_join` has yet to run, so that no view may be read.
    bool is_joining() const { return !joining_.empty(); }
    /// Returns true if this caller's `on_join` has just crashed the grain.
    bool has_failed_to_join(String const& caller) const;
    /// Makes an authorised caller a viewer, in the next turn.
    void join(Caller const& caller, std::uint64_t feed);
    /// Renews or adds a feed's lease for a caller. Returns false if the caller is not a viewer.
    bool try_renew(Caller const& viewer, std::uint64_t feed);
    /// Ends a feed's lease for a caller, if there is one.
    void release(String const& caller, std::uint64_t feed);

    // -- Called by the activation; see GrainPart

    std::optional<PolledTask<bool>> load(StoreRow&) override;
    void on_restore(StoreRow const&) override;
    bool accept(Envelope& request, bool may_stay) override;
    void before_commit() override;
    Step next_step(bool is_committing) override;
    Behaviour begin_turn() override;
    std::optional<Duration> on_end(IncarnationEnd const&) override;
    bool needs(PartNeed what) const override;

private:
    // The number of sweeps that each lease has left, by feed.
    using Leases = std::map<std::uint64_t, std::int64_t>;

    bool can_run_turn() const;
    Duration now() const;
    std::int64_t sweeps_of_lease() const;
    HashMap<String, Caller>& viewers() const;
    void sweep_leases();
    void count_viewers(std::size_t count);
    void schedule_tick();
    std::optional<RoomHook> due_hook();
    bool may_begin(RoomHook hook) const;
    Behaviour begin_hook(RoomHook hook);
    Task<> run_hook(RoomHook hook, Caller caller);
    Behaviour begin_input();
    OwnedEnvelope admit(ApiInput const& input);

    GrainActivation& grain_;
    ApiType const& type_;
    std::map<String, Leases> leases_; // by viewer; a viewer without any waits for `on_leave`
    std::deque<Caller> joining_;
    std::deque<String> leaving_; // a viewer in here may have got a lease again
    std::optional<Countdown> next_sweep_;
    std::size_t counted_viewers_ = 0; // in the node's gauge

    std::optional<Duration> tick_at_;    // of the next tick, or of the last until that is committed
    std::optional<Countdown> next_tick_; // until `tick_at_`
    std::uint64_t ticks_ = 0;

    std::deque<ApiInputs> batches_;
    std::int64_t next_input_ = 0; // in the first batch
    bool is_input_running_ = false;

    // These two outlive the activation.
    std::set<String> failed_joins_;
    std::optional<Countdown> failures_expiry_;
};

/// Returns the kind of grain part that belongs to rooms, and handles an ApiInputs.
PartKind const& room_kind();

/// While it exists, `grain_viewers` returns no viewers on this thread, and needs no grain.
class WithoutViewers {
public:
    WithoutViewers();
    WithoutViewers(WithoutViewers const&) = delete;
    WithoutViewers& operator=(WithoutViewers const&) = delete;
    ~WithoutViewers();
};

} // namespace janus::detail
