// ViewersField stores a room's viewers. RoomPart follows with their leases, the hooks and the
// inputs, and RoomKind connects both to the activation.
#include "api/part/room_part.hpp"

#include <janus/api.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "activation/grain_host.hpp"
#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "actor/cancellation.hpp"
#include "actor/cold_state.hpp"
#include "api/decoding.hpp"
#include "api/instrumentation.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/observation/simulation_observer.hpp"
#include "turn/turn_runner.hpp"

janus::WireMessage const janus::type_info<janus::detail::ApiInputs>::wire =
    janus::wire_message<janus::detail::ApiInputs>();

namespace janus::detail {

namespace {

// Leases are measured in sweeps and not by the clock, so that a grain which was held up for a long
// time does not take its viewers for absent.
constexpr std::int64_t sweeps_per_grace = 12;
// Stands for the unknown feeds of a viewer that an earlier activation has left.
constexpr std::uint64_t former_feeds = 0;
// The feed of a caller whose `on_join` has crashed the grain polls again well within this time.
constexpr Duration failed_join_memory = seconds(5);

constinit thread_local bool hides_viewers = false;

// The viewers are bookkeeping, because `erase` disconnects no client.
class ViewersField final : public HiddenField {
public:
    static constexpr int rank = field_rank::viewers;

    bool is_bookkeeping() const override { return true; }
    bool is_empty() const override { return stored.callers.is_empty(); }
    bool has_pending_work() const override { return false; }
    std::int64_t due_time() const override { return 0; }
    void erase() override {}
    void write(StateWriter& writer) const override
    {
        if (!is_empty()) {
            writer.write_field(StoredViewers::tag, stored);
        }
    }
    void show(StateParts& parts) const override
    {
        if (!is_empty()) {
            parts.show(StoredViewers::tag, stored);
        }
    }
    // No turn that can be undone changes the field.
    void roll_back(StateReader& written) override
    {
        Bytes ignored;
        written.read_hidden_field(StoredViewers::tag, ignored);
    }
    void write_session(StateWriter& writer) const override
    {
        if (is_in_session) {
            write(writer);
        }
    }
    void read_session(StateReader& reader) override
    {
        if (StoredViewers found = read(reader); is_in_session && !found.callers.is_empty()) {
            stored = std::move(found);
        }
    }
    static StoredViewers read(StateReader& reader)
    {
        StoredViewers found;
        reader.read_hidden_field(StoredViewers::tag, found);
        return found;
    }

    StoredViewers stored;
    bool is_in_session = false; // because the session is more recent than the row
};

} // namespace

RoomPart::RoomPart(GrainActivation& grain) : grain_(grain), type_(*find_api_type(grain.type())) {}

bool RoomPart::can_run_turn() const
{
    return grain_.phase() == Phase::running && grain_.is_in_use() &&
           grain_.incarnation().scheduler().is_between_handlers();
}

Duration RoomPart::now() const
{
    return nanoseconds(grain_.runtime().elapsed_nanoseconds());
}

HashMap<String, Caller>& RoomPart::viewers() const
{
    return grain_.incarnation().state().ensure_field<ViewersField>().stored.callers;
}

// -- The life of an incarnation

// The session is decoded only into fields that exist.
std::optional<PolledTask<bool>> RoomPart::load(StoreRow&)
{
    if (grain_.type().has_session) {
        grain_.incarnation().state().ensure_field<ViewersField>().is_in_session =
            grain_.type().persist != Persist::turn;
    }
    return std::nullopt;
}

// The former viewers join at once, so that no turn finds a viewer whose `on_join` has not run.
void RoomPart::on_restore(StoreRow const&)
{
    if (auto const* const field = grain_.incarnation().state().hidden.find<ViewersField>()) {
        for (auto const& [id, viewer] : field->stored.callers) {
            if (has_failed_to_join(id)) {
                leases_[id] = {};
                leaving_.push_back(id);
            } else {
                join(viewer, former_feeds);
            }
        }
    }
}

void RoomPart::before_commit()
{
    if (!can_run_turn()) {
        return;
    }
    if (std::exchange(is_input_running_, false)) {
        grain_.incarnation().scheduler().is_crash_uncounted = false;
    }
    Cell& cell = grain_.cell();
    has_message(cell); // passes the inputs at the front of the mailbox to `accept`
    if (Address& target = cell.cold_state->full_target;
        target.cell != nullptr && !batches_.empty() && capacity_or_wait(cell, target)) {
        target = {};
    }
    sweep_leases();
}

std::optional<Duration> RoomPart::on_end(IncarnationEnd const&)
{
    for (ApiInputs& batch : std::exchange(batches_, {})) {
        batch.reply.fail(AskError{AskError::Restarting{}});
    }
    next_input_ = 0;
    is_input_running_ = false;
    leases_.clear();
    joining_.clear();
    leaving_.clear();
    next_sweep_.reset();
    next_tick_.reset();
    tick_at_.reset();
    count_viewers(0);
    return std::nullopt;
}

bool RoomPart::needs(PartNeed what) const
{
    switch (what) {
    case PartNeed::turn: // like messages, inputs wait for a mailbox that the grain has overfilled
        return !batches_.empty() && grain_.cell().cold_state->full_target.cell == nullptr;
    case PartNeed::to_reply:
        return !batches_.empty();
    case PartNeed::to_stay_active:
    case PartNeed::to_keep_timers:
        return !leases_.empty() && grain_.is_in_use();
    case PartNeed::cell:
        return !leases_.empty() || !batches_.empty() ||
               (failures_expiry_ && !failures_expiry_->has_ended());
    default:
        return false;
    }
}

// -- Leases

Duration RoomPart::max_poll_wait() const
{
    return std::min(ApiPoll::max_wait, milliseconds(settings().grace.millis() / 3));
}

// A viewer may be lost at any time until the next poll is read, and its grace period begins then.
std::int64_t RoomPart::sweeps_of_lease() const
{
    Duration const tick = settings().tick;
    Duration const wait = tick > Duration() ? std::min(tick, max_poll_wait()) : max_poll_wait();
    return sweeps_per_grace + sweeps_per_grace * wait.millis() / settings().grace.millis() + 2;
}

bool RoomPart::has_failed_to_join(String const& caller) const
{
    return failed_joins_.contains(caller) && !failures_expiry_->has_ended();
}

void RoomPart::join(Caller const& caller, std::uint64_t feed)
{
    leases_[caller.id][feed] = sweeps_of_lease();
    joining_.push_back(caller);
}

// Only a new lease updates the roles, because two tabs may differ in them for some time.
bool RoomPart::try_renew(Caller const& viewer, std::uint64_t feed)
{
    auto const found = leases_.find(viewer.id);
    if (found == leases_.end()) {
        return false;
    }
    if (Leases& leases = found->second; leases.insert_or_assign(feed, sweeps_of_lease()).second) {
        leases.erase(former_feeds);
        if (viewers().get(viewer.id) != viewer) {
            grain_.incarnation().state().withdraw_promise();
            viewers().set(viewer.id, viewer);
        }
    }
    return true;
}

void RoomPart::release(String const& caller, std::uint64_t feed)
{
    if (auto const found = leases_.find(caller);
        found != leases_.end() &&
        found->second.erase(feed) + found->second.erase(former_feeds) != 0 &&
        found->second.empty()) {
        leaving_.push_back(caller);
    }
}

// While the store is away, the replies to polls are held back, and so no feed can poll again.
void RoomPart::sweep_leases()
{
    if (next_sweep_ && next_sweep_->has_ended()) {
        next_sweep_.reset();
        if (grain_.has_unstored_turns() && grain_.is_store_away(StoreAccess::write)) {
            return sweep_leases();
        }
        for (auto& [viewer, leases] : leases_) {
            for (auto& [feed, sweeps] : leases) {
                --sweeps;
            }
            if (std::erase_if(leases, [](auto const& one) { return one.second == 0; }) != 0 &&
                leases.empty()) {
                leaving_.push_back(viewer);
            }
        }
    }
    if (!next_sweep_ && !leases_.empty()) {
        next_sweep_.emplace(grain_.cell(),
                            milliseconds(settings().grace.millis() / sweeps_per_grace + 1));
    }
    count_viewers(leases_.size());
}

void RoomPart::count_viewers(std::size_t count)
{
    if (std::size_t const before = std::exchange(counted_viewers_, count); before != count) {
        grain_.runtime().get<ApiMetrics>().room_viewers.add(static_cast<double>(count) -
                                                            static_cast<double>(before));
    }
}

// -- The hooks

// Hooks overtake the mailbox, but wait for commits as a `send` does. The next tick is chosen only
// when the last one is committed, so that slow ticks leave time for messages. Only the first tick
// waits for `on_join`, which must have run for the viewers of an earlier activation.
GrainPart::Step RoomPart::next_step(bool is_committing)
{
    if (leases_.empty() || !can_run_turn()) {
        return Step::proceed;
    }
    if (settings().tick > Duration() && !next_tick_ && (tick_at_ || !is_joining())) {
        if (is_committing) {
            return Step::wait;
        }
        schedule_tick();
    }
    std::optional<RoomHook> const hook = due_hook();
    if (!hook) {
        return Step::proceed;
    }
    if (!may_begin(*hook)) {
        return Step::wait;
    }
    grain_.cell().messages_left.store(1, std::memory_order_relaxed); // it may have hibernated
    return Step::begin_turn;
}

// A wave of joins shares its commits, because views wait for it. A feed repeats a join that is
// lost.
bool RoomPart::may_begin(RoomHook hook) const
{
    CommitQueue* const commits = grain_.commits();
    return commits == nullptr || (hook == RoomHook::join && !commits->is_full());
}

// Each time is derived from the last one and not from the clock, so that delays do not add up.
void RoomPart::schedule_tick()
{
    Duration const period = settings().tick;
    Duration const time = now();
    Duration const last = tick_at_.value_or(time);
    std::int64_t const skipped = (time - last).nanoseconds() / period.nanoseconds();
    if (skipped > 0) {
        grain_.runtime().get<ApiMetrics>().late_ticks.add(static_cast<double>(skipped));
    }
    tick_at_ = last + period * (skipped + 1);
    next_tick_.emplace(grain_.cell(), *tick_at_ - time);
}

std::optional<RoomHook> RoomPart::due_hook()
{
    if (next_tick_ && next_tick_->has_ended()) {
        return RoomHook::tick;
    }
    if (is_joining()) {
        return RoomHook::join;
    }
    for (; !leaving_.empty(); leaving_.pop_front()) {
        if (auto const found = leases_.find(leaving_.front());
            found != leases_.end() && found->second.empty()) {
            return RoomHook::leave;
        }
    }
    return std::nullopt;
}

Behaviour RoomPart::begin_turn()
{
    std::optional<RoomHook> const hook = due_hook();
    return hook && may_begin(*hook) ? begin_hook(*hook) : begin_input();
}

Behaviour RoomPart::begin_hook(RoomHook hook)
{
    Caller caller;
    if (hook == RoomHook::tick) {
        // The time of the latest tick that is due becomes that of this one.
        Duration const period = settings().tick;
        std::int64_t const delay = (now() - *tick_at_).nanoseconds();
        if (std::int64_t const late = (delay + period.nanoseconds() / 2) / period.nanoseconds()) {
            grain_.runtime().get<ApiMetrics>().late_ticks.add(static_cast<double>(late));
        }
        tick_at_ = *tick_at_ + period * (delay / period.nanoseconds());
        next_tick_.reset();
        ++ticks_;
    } else if (hook == RoomHook::join) {
        caller = std::move(joining_.front());
        joining_.pop_front();
        if (viewers().get(caller.id) != caller) {
            viewers().set(caller.id, caller);
        }
    } else {
        caller = *viewers().remove(leaving_.front());
        leases_.erase(caller.id);
        leaving_.pop_front();
        if (leases_.empty()) {
            next_tick_.reset();
            tick_at_.reset();
        }
    }
    if (hook != RoomHook::tick) { // ticks would crowd out all other events
        add_to_history(grain_.cell(), [&] {
            return fmt::format("runs `{}` for {}", hook == RoomHook::join ? "on_join" : "on_leave",
                               caller.id.view());
        });
    }
    return start_turn(grain_, {.cause = TurnCause::message,
                               .code = run_hook(hook, std::move(caller)),
                               .record = [](TurnResult) {},
                               .is_from_client = hook != RoomHook::tick});
}

// A feed repeats its poll after a crash, so a caller that cannot join must be remembered. It would
// otherwise crash the grain again and again.
Task<> RoomPart::run_hook(RoomHook hook, Caller caller)
{
    try {
        void* const object = type_.object_of(*grain_.incarnation().state().object);
        Task<> running = settings().run_hook(object, hook, caller);
        co_await running;
    } catch (...) {
        if (hook == RoomHook::join &&
            !was_cancelled_by_stop(grain_.cell(), std::current_exception())) {
            if (failures_expiry_ && failures_expiry_->has_ended()) {
                failed_joins_.clear();
            }
            failed_joins_.insert(caller.id);
            failures_expiry_.emplace(grain_.cell(), failed_join_memory);
        }
        throw;
    }
}

// -- Inputs

bool RoomPart::accept(Envelope& request, bool)
{
    if (auto& batch = *static_cast<ApiInputs*>(request.payload());
        batch.reply && !batch.inputs.is_empty()) {
        batches_.push_back(std::move(batch));
    }
    return true;
}

// The handler takes an input like a `send`, because no outcome has to be recorded.
Behaviour RoomPart::begin_input()
{
    ApiInputs& batch = batches_.front();
    bool const is_abandoned = batch.reply.reply_slot()->is_abandoned();
    OwnedEnvelope message =
        is_abandoned ? nullptr : admit(std::as_const(batch.inputs)[next_input_]);
    if (is_abandoned || ++next_input_ == batch.inputs.len()) {
        WithoutCommit const at_once;
        batch.reply.send(Unit());
        batches_.pop_front();
        next_input_ = 0;
    }
    Incarnation& incarnation = grain_.incarnation();
    if (message == nullptr) {
        incarnation.state().promise_no_change();
        return []() -> Behaviour { co_return; }();
    }
    incarnation.state().withdraw_promise();
    incarnation.committer().begin_turn(TurnCause::message);
    incarnation.scheduler().is_crash_uncounted = is_input_running_ = true;
    message->generation = grain_.cell().generation.load(std::memory_order_relaxed);
    message->ahead = nullptr;
    if (SimulationObserver* const sim_observer = grain_.runtime().sim_observer()) {
        sim_observer->overtakes(*message);
    }
    put_first(grain_.cell(), message.release());
    return {};
}

// Returns the message of an input with its caller, or null if the input is dropped.
OwnedEnvelope RoomPart::admit(ApiInput const& input)
{
    try {
        if (is_viewer(input.caller.id)) {
            ExposedMessage message =
                input.message != nullptr
                    ? std::move(*input.message)
                    : ExposedMessage::of_input(type_, decode_client_frame(input.frame));
            if (message.authorize(grain_, input.caller)) {
                return message.release();
            }
        }
    } catch (ApiFailure const&) {
        // The front end runs another version of the program.
    }
    grain_.runtime().get<ApiMetrics>().dropped_inputs.increment();
    return nullptr;
}

// -- The kind

namespace {

class RoomKind final : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const override
    {
        if (!belongs_to(grain.type())) {
            return views_kind().ensure(grain); // which drops the inputs from another version
        }
        return grain.parts.ensure<RoomPart>(grain);
    }
    bool belongs_to(GrainType const& grain) const override
    {
        ApiType const* const type = find_api_type(grain);
        return type != nullptr && type->room != nullptr;
    }
    void read_fields(StateReader& reader, GrainState& state) const override
    {
        StoredViewers found = ViewersField::read(reader);
        if (!found.callers.is_empty() || state.hidden.find<ViewersField>() != nullptr) {
            state.ensure_field<ViewersField>().stored = std::move(found);
        }
    }
    RequestRole role_of(Envelope const& request) const override
    {
        return request.operations == &payload_operations<ApiInputs> ? RequestRole::delivery
                                                                    : RequestRole::none;
    }
};

} // namespace

PartKind const& room_kind()
{
    static constexpr RoomKind kind{};
    return kind;
}

WithoutViewers::WithoutViewers()
{
    hides_viewers = true;
}

WithoutViewers::~WithoutViewers()
{
    hides_viewers = false;
}

} // namespace janus::detail

janus::HashMap<janus::String, janus::Caller> janus::grain_viewers()
{
    using detail::ViewersField;
    ViewersField const* const field =
        detail::hides_viewers
            ? nullptr
            : detail::own_activation().incarnation().state().hidden.find<ViewersField>();
    return field != nullptr ? field->stored.callers : HashMap<String, Caller>();
}
