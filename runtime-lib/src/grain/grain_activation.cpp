#include <janus/detail/grain/grain_activation.hpp>

#include <utility>

#include <janus/codec.hpp>
#include <janus/detail/codec/old_state.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/error.hpp>
#include <janus/mailbox.hpp>
#include <janus/values/panic.hpp>

#include "actor/extras.hpp"
#include "actor/failure.hpp"
#include "grain/grain_host.hpp"
#include "grain/incarnation.hpp"
#include "message/call_chain.hpp"
#include "message/dead_letter.hpp"
#include "message/effect_buffer.hpp"
#include "message/inbox_level.hpp"
#include "message/receiving.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"

namespace janus::detail {

// Of those that wait. The grain wakes up for it.
AnswerSlot* first_request(Cell const& cell) noexcept
{
    for (Envelope const* envelope = cell.queue; envelope != nullptr; envelope = envelope->next) {
        if (envelope->slot != 0 && request_slot(envelope->slot)->operations->is_request) {
            return request_slot(envelope->slot);
        }
    }
    return nullptr;
}

Grain::Grain(Cell& cell, GrainActivation& activation) : activation_(activation)
{
    (void)cell;
    activation_.attach(*this);
}

Grain::~Grain()
{
    activation_.detach();
}

GrainActivation::GrainActivation(GrainHost& host, GrainType const& type, std::string const& key,
                                 Cell& cell)
    : host_(host), type_(type), key_(key), cell_(cell)
{}

GrainActivation::~GrainActivation() = default;

EffectBuffer* GrainActivation::effects()
{
    return now_ ? &now_->effects : nullptr;
}

GrainActivation::Step GrainActivation::wake_up()
{
    // The turns before a crash still count, and the next incarnation must read them.
    if (commits_ && commits_->state() == CommitQueue::State::open) {
        return Step::wait;
    }
    commits_.reset();
    // A stop that came while it slept has nothing to stop.
    cell_.inbox.fetch_and(~std::uintptr_t{closed}, std::memory_order_acq_rel);
    if (host_.is_stopping()) {
        refusal_ = AskError{AskError::ActorDead{}};
        refuse_waiting_messages();
        tell(until_awake_);
        return Step::wait_for_message;
    }
    bool const rings = alarm_ && alarm_->timer.fired.exchange(false, std::memory_order_acq_rel);
    if (rings) {
        alarm_->is_set = false;
    }
    if (!has_message(cell_) && !wanted_ && !rings) {
        return Step::wait_for_message;
    }
    wanted_ = false;
    now_ = std::make_unique<Incarnation>();
    now_->rung_for = rings ? alarm_->due : 0;
    RequestShare(first_request(cell_)).give_to(cell_);
    refusal_ = AskError{AskError::ActorCrashed{}};
    cell_.body = type_.make_body(cell_, *this, key_);
    cell_.phase.store(Phase::starting, std::memory_order_relaxed);
    current().effects = &now_->effects;
    host_.woke_up();
    return Step::go_on;
}

bool GrainActivation::let_go()
{
    Extras const& extras = *cell_.extras;
    bool const is_remembered = alarm_ || session() || !until_awake_.empty() ||
                               !until_asleep_.empty() || !extras.monitors.empty() ||
                               !extras.links.empty() || extras.crashes ||
                               loading_.load(std::memory_order_acquire);
    return !is_remembered && host_.let_go(cell_);
}

void GrainActivation::attach(Grain& grain)
{
    now_->grain = &grain;
}

// The object's last replies die with it and must not land in a buffer that goes too.
void GrainActivation::detach() noexcept
{
    if (now_ && current().effects == &now_->effects) {
        current().effects = nullptr;
    }
}

void GrainActivation::ended(Phase phase, ExitReason const&)
{
    bool const was_awake = now_ != nullptr;
    if (was_awake && alarm_ && type_.persist == Persist::never) {
        alarm_->kept = std::move(now_->reminders);
    }
    if (was_awake) {
        release_claims();
    }
    now_.reset();
    if (phase == Phase::starting) {
        refuse_waiting_messages();
    }
    cell_.phase.store(Phase::asleep, std::memory_order_relaxed);
    if (was_awake) {
        snooze();
        host_.fell_asleep();
    }
    if (!wanted_) {
        tell(until_awake_);
    }
    tell(until_asleep_);
}

// Nobody can be served: who asked learns why at once.
void GrainActivation::refuse_waiting_messages()
{
    absorb(cell_);
    while (Envelope* const envelope = cell_.queue) {
        cell_.queue = envelope->next;
        drop_silently(envelope, refusal_);
    }
    forget_level(cell_);
}

void GrainActivation::begin_load()
{
    now_->load = std::make_shared<GrainLoad>();
    if (type_.persist == Persist::never) {
        now_->load->result.status = StoreStatus::done;
        now_->load->ready.store(true, std::memory_order_release);
        return;
    }
    cell_.runtime->begin_pending();
    loading_.store(true, std::memory_order_relaxed);
    load_row(now_->load, 0);
}

// A grain that was never stored under its name may have been under an older one (`@was`). All are
// loaded, so that no older program wakes it meanwhile.
void GrainActivation::load_row(std::shared_ptr<GrainLoad> load, std::size_t name)
{
    auto loaded = [this, name, load = std::move(load)](LoadResult result) {
        bool const stored = result.row.has_state || result.row.etag != 0;
        bool const fails = result.status == StoreStatus::elsewhere ||
                           (result.status != StoreStatus::done && !load->is_found);
        if (name == 0 || fails || (stored && !load->is_found)) {
            std::uint64_t const etag = name == 0 ? result.row.etag : 0;
            std::uint64_t const epoch = name == 0 ? result.row.epoch : load->result.row.epoch;
            load->result = std::move(result);
            load->result.row.etag = etag;
            load->result.row.epoch = epoch;
        }
        load->is_found = load->is_found || stored;
        if (!fails && name < type_.older_names.size()) {
            load_row(load, name + 1);
            return;
        }
        Cell& cell = cell_;
        load->ready.store(true, std::memory_order_release);
        loading_.store(false,
                       std::memory_order_release); // the activation may be gone from here on
        wake(cell);
        cell.runtime->end_pending();
    };
    std::string_view const stored_as = name == 0 ? type_.name : type_.older_names[name - 1];
    try {
        host_.store().load({std::string(stored_as), key_}, loaded);
    } catch (StoreError const& error) {
        std::string text = error.what();
        if (auto const end_of_cause = text.find('\n'); end_of_cause != std::string::npos) {
            text.replace(end_of_cause, 1, ". ");
        }
        loaded(LoadResult{StoreStatus::unavailable, {}, 0, {std::move(text)}});
    }
}

bool GrainActivation::is_loaded() const
{
    return now_->load->ready.load(std::memory_order_acquire);
}

void GrainActivation::check_loaded()
{
    LoadResult& result = now_->load->result;
    if (result.status == StoreStatus::done && !now_->stored.load(result.row)) {
        result.status = StoreStatus::unavailable;
        result.fault = {"a stored state is damaged: it is not what was written. Restore the store "
                        "from a backup.",
                        true};
    }
    if (result.status == StoreStatus::done) {
        now_->etag = result.row.etag;
        now_->epoch = result.row.epoch;
        return;
    }
    if (result.status == StoreStatus::elsewhere) {
        refusal_ = AskError{AskError::ActiveElsewhere{result.owner_process}};
        throw ActivationRefused(refusal_);
    }
    refusal_ = AskError{AskError::StorageFailed{false}};
    fail_with_store(refusal_, result.fault);
}

// The host says once what the store has; a crash report for each message says no more.
void GrainActivation::fail_with_store(AskError const& error, StoreFault const& fault)
{
    if (fault.text.empty()) {
        throw EscapedError(error);
    }
    host_.store_trouble().begin(std::string(shown_name(type_.name)) + type_.key_text(key_), fault);
    throw ReportedError(error);
}

// A grain that was never stored belongs to nobody while it sleeps.
void GrainActivation::release_claims()
{
    if (type_.persist == Persist::never) {
        return;
    }
    if (now_->etag == 0 && (!commits_ || commits_->state() == CommitQueue::State::failed)) {
        host_.release({std::string(type_.name), key_});
    }
    for (std::string_view const older : type_.older_names) {
        host_.release({std::string(older), key_});
    }
}

void GrainActivation::restore(Grain& grain)
{
    StoreRow& row = now_->load->result.row;
    if (alarm_ && type_.persist == Persist::never) {
        now_->reminders = std::exchange(alarm_->kept, {});
    }
    if (!row.has_state) {
        return;
    }
    now_->stored_at = Timestamp::from_milliseconds(row.stored_at);
    if (row.revision < type_.revision && migrate(grain, row)) {
        return;
    }
    StateReader reader(std::string_view(row.bytes), type_.unknown);
    reader.read_field(reminders_tag, now_->reminders);
    grain.decode(reader);
    if (reader.failed()) {
        refusal_ = AskError{AskError::StorageFailed{false}};
        throw EscapedError(
            Error("StorageFailed", "the stored state of " + String(type_.name) +
                                       " cannot be read: " + String(reader.reason())));
    }
    report_unknown(reader);
    now_->unknown = reader.take_unknown();
}

// A renamed field looks like a lost one: its value is kept, but the program does not see it.
void GrainActivation::report_unknown(StateReader const& reader) const
{
    if (!reader.saw_unknown()) {
        return;
    }
    std::string line = "the stored state of ";
    line += type_.name;
    line += " has fields that the program does not know; they are kept";
    if (reader.likely_rename().is_none()) {
        host_.report_once(LogLevel::info, std::move(line));
        return;
    }
    auto const& [place, name] = *reader.likely_rename();
    std::string const field = (place.empty() ? "" : place + '.') + std::string(name);
    line += ". Nothing is stored for `" + field + "`: if it had another name, write ";
    line += "@was(\"that name\") before it";
    host_.report_once(LogLevel::warning, std::move(line));
}

// Each step sees what the one before it made; what nobody took over is gone. False if there is no
// step: the state must then fit as it is.
bool GrainActivation::migrate(Grain& grain, StoreRow const& row)
{
    OldState old(row.bytes);
    old.read("@reminders", now_->reminders);
    bool stepped = false;
    grain.adopt(old);
    for (std::uint32_t revision = row.revision; revision < type_.revision;) {
        std::uint32_t const next = grain.migrate(revision, old);
        revision = next == 0 ? revision + 1 : next;
        if (next != 0) {
            stepped = true;
            old.overlay(now_->encoded());
        }
    }
    return stepped;
}

// The state after on_activate is the one to begin with: activation writes nothing.
void GrainActivation::activated()
{
    now_->effects.release();
    now_->idle_since = now_milliseconds(cell_);
    StoreRow& row = now_->load->result.row;
    if (row.bytes.size() >= StoredState::huge && row.revision == type_.revision && !has_tasks()) {
        now_->stored.adopt(*now_, std::move(row.bytes));
    } else if (type_.persist != Persist::never) {
        now_->stored.begin(*now_, row.bytes);
    }
    now_->load.reset();
    tell(until_awake_);
}

void GrainActivation::keep_session(std::shared_ptr<void const> fields)
{
    constexpr std::int64_t lifetime = 30 * 60 * 1'000;
    session_ = std::move(fields);
    session_ends_ = now_milliseconds(cell_) + lifetime;
}

std::shared_ptr<void const> GrainActivation::session() const
{
    return now_milliseconds(cell_) < session_ends_ ? session_ : nullptr;
}

void GrainActivation::request_activation()
{
    bool const ends = cell_.phase.load(std::memory_order_relaxed) == Phase::stopping;
    wanted_ = now_ == nullptr || ends;
}

void GrainActivation::tell(Listeners& listeners)
{
    for (auto& [who, work] : std::exchange(listeners, {})) {
        post_call(who, std::move(work));
    }
}

void GrainActivation::tell_when_awake(Address who, std::shared_ptr<Call> work)
{
    until_awake_.emplace_back(who, std::move(work));
    bool const awake = now_ && cell_.phase.load(std::memory_order_relaxed) != Phase::starting;
    if (awake && !wanted_) {
        tell(until_awake_);
    }
}

void GrainActivation::tell_when_asleep(Address who, std::shared_ptr<Call> work)
{
    until_asleep_.emplace_back(who, std::move(work));
    if (!now_) {
        tell(until_asleep_);
    }
}

void GrainActivation::request_sleep(DeactivationReason reason)
{
    if (!now_ && host_.is_stopping()) {
        alarm_.reset();
    }
    if (now_) {
        now_->sleep_wanted = true;
        now_->reason = reason;
    }
}

void GrainActivation::sleep_if_idle(std::int64_t instant)
{
    if (now_ && !has_message(cell_) && instant >= now_->idle_since + type_.idle_timeout_ms) {
        request_sleep(DeactivationReason::idle);
    }
}

DeactivationReason GrainActivation::end_reason() const
{
    return host_.is_stopping() ? DeactivationReason::shutdown : now_->reason;
}

void GrainActivation::request_save()
{
    bool const last = cell_.phase.load(std::memory_order_relaxed) == Phase::stopping;
    if (type_.persist != Persist::never && !(last && type_.persist == Persist::manual)) {
        now_->save_wanted = true;
    }
}

bool GrainActivation::is_saved() const
{
    return !now_->save_wanted && !commits_;
}

void GrainActivation::reload()
{
    if (type_.persist == Persist::never) {
        return;
    }
    StateReader reader{std::string_view(now_->stored.rewind())};
    now_->reminders = {};
    reader.read_field(reminders_tag, now_->reminders);
    now_->grain->decode(reader);
    now_->unknown = reader.take_unknown();
}

void GrainActivation::erase()
{
    now_->erase_wanted = true;
}

Option<Timestamp> GrainActivation::stored_at() const
{
    return now_->stored_at;
}

void Loading::await_suspend(std::coroutine_handle<> caller) noexcept
{
    suspend(activation_.cell(), caller, *this);
}

bool Loading::is_ready(Waiter const& waiter) noexcept
{
    return static_cast<Loading const&>(waiter).activation_.is_loaded();
}

void Saving::await_suspend(std::coroutine_handle<> caller) noexcept
{
    activation_.request_save();
    suspend(activation_.cell(), caller, *this);
}

bool Saving::is_ready(Waiter const& waiter) noexcept
{
    return static_cast<Saving const&>(waiter).activation_.is_saved();
}

GrainActivation& activation_of(Cell& cell) noexcept
{
    return static_cast<GrainActivation&>(*cell.extras->grain);
}

GrainActivation& own_activation()
{
    Cell& cell = current_cell();
    if (cell.extras == nullptr || cell.extras->grain == nullptr) {
        panic("P004", "only a grain has stored state");
    }
    return activation_of(cell);
}

} // namespace janus::detail
