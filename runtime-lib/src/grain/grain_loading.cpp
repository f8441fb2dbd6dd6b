// The start of a grain's incarnation, which loads the row and decodes the state.

#include <algorithm>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/codec/old_state.hpp>
#include <janus/detail/grain/grain_activation.hpp>
#include <janus/error.hpp>
#include <janus/mailbox.hpp>

#include "actor/failure.hpp"
#include "grain/dropped_fields.hpp"
#include "grain/grain_host.hpp"
#include "grain/incarnation.hpp"
#include "grain/reminder_alarm.hpp"
#include "memory/prefault.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// Returns why the decoded state cannot be used, or an empty string. A field that a newer revision
// lacks must not get its default, because a schema migration has moved its value elsewhere.
std::string decoding_problem(StateReader const& reader, GrainLoad const& load,
                             GrainType const& type)
{
    std::uint32_t const revision = load.result.row.revision;
    std::string const& lacking = load.dropped.empty() ? reader.absent_field() : load.dropped;
    if (reader.failed() || revision <= type.revision ||
        (lacking.empty() && type.unknown != Unknown::refuse)) {
        return reader.reason();
    }
    return fmt::format("it is of revision {}{}. Run the version that wrote it, or restore a backup "
                       "from before that version",
                       revision,
                       lacking.empty() ? "" : fmt::format(", which has no `{}`", lacking));
}

} // namespace

void GrainActivation::begin_load()
{
    incarnation_->load = std::make_shared<GrainLoad>();
    if (type_.persist == Persist::never) {
        incarnation_->load->result.status = StoreStatus::done;
        incarnation_->load->ready.store(true, std::memory_order_release);
        return;
    }
    cell_.runtime->begin_pending();
    loading_.store(true, std::memory_order_relaxed);
    load_row(incarnation_->load, 0);
}

// A grain that was never stored under its present name may be stored under a former one (`@was`).
// The rows of all names are claimed, so that an older program cannot activate the grain meanwhile.
// `name` is 0 for the present name, and otherwise counts the former names from 1.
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
        if (!fails && name < type_.former_names.size()) {
            load_row(load, name + 1);
            return;
        }
        if (load->result.row.revision <= type_.revision) {
            return end_load(*load);
        }
        find_dropped_field(host_.store(), type_.name, load->result.row.revision,
                           [this, load](std::string field, LoadResult failure) {
                               load->dropped = std::move(field);
                               if (failure.status != StoreStatus::done) {
                                   load->result = std::move(failure);
                               }
                               end_load(*load);
                           });
    };
    std::string_view const stored_as = name == 0 ? type_.name : type_.former_names[name - 1];
    try {
        StoreKey key{std::string(stored_as), key_};
        route_ ? route_->load(std::move(key), loaded) : host_.store().load(std::move(key), loaded);
    } catch (StoreError const& error) {
        std::string text = error.what();
        if (auto const end_of_cause = text.find('\n'); end_of_cause != std::string::npos) {
            text.replace(end_of_cause, 1, ". ");
        }
        loaded(LoadResult{StoreStatus::unavailable, {}, 0, {std::move(text)}});
    }
}

void GrainActivation::end_load(GrainLoad& load)
{
    Cell& cell = cell_;
    load.ready.store(true, std::memory_order_release);
    loading_.store(false, std::memory_order_release); // `this` may be destroyed from here on
    wake(cell);
    cell.runtime->end_pending();
}

bool GrainActivation::is_loaded() const
{
    return incarnation_->load->ready.load(std::memory_order_acquire);
}

void GrainActivation::check_loaded()
{
    check_lease(); // throws if the row has revealed that the lease is lost
    LoadResult& result = incarnation_->load->result;
    if (result.status == StoreStatus::done && !incarnation_->stored.load(result.row)) {
        result.status = StoreStatus::unavailable;
        result.failure = {
            "a stored state is damaged: it differs from what was written. Restore the "
            "store from a backup.",
            true};
    }
    if (result.status == StoreStatus::done) {
        incarnation_->etag = result.row.etag;
        incarnation_->epoch = result.row.epoch;
        return;
    }
    if (result.status == StoreStatus::elsewhere) {
        refusal_ = AskError{AskError::ActiveElsewhere{result.owner_process}};
        // The other process fires the reminders. If it dies, the scan reports the row again.
        if (std::exchange(alarm_, nullptr) && !has_message(cell_)) {
            throw PropagatedExit{ExitReason{ExitReason::error{refusal_.name()}}};
        }
        throw ActivationRefused(refusal_);
    }
    refusal_ = AskError{AskError::StorageFailed{false}};
    fail_with_store(refusal_, result.failure);
}

// The outage log explains a store failure once, so the crash report for each message is suppressed.
void GrainActivation::fail_with_store(AskError const& error, StoreFailure const& failure)
{
    if (failure.text.empty()) {
        throw EscapedError(error);
    }
    host_.outage_log().begin(text(), failure);
    throw ReportedError(error);
}

// A grain that was never stored has no owner while it is inactive.
void GrainActivation::release_claims()
{
    if (type_.persist == Persist::never) {
        return;
    }
    if (!route_ && incarnation_->etag == 0 &&
        (!commits_ || commits_->state() == CommitQueue::State::failed)) {
        host_.release(row_of(*this));
    }
    for (std::string_view const older : type_.former_names) {
        // If another grain type still has that name, the claim may belong to its grain on this
        // node.
        if (!route_ || std::ranges::count(host_.types(), older, &GrainType::name) == 0) {
            host_.release({std::string(older), key_});
        }
    }
}

void GrainActivation::restore(Grain& grain)
{
    if (StoreRow const& row = incarnation_->load->result.row; row.has_state) {
        read_state(grain, row);
    } else if (alarm_ && type_.persist == Persist::never) {
        incarnation_->reminders = alarm_->stored;
    }
    if (alarm_ || (!incarnation_->reminders.is_empty() && ensure_alarm() != nullptr)) {
        alarm_->stored = incarnation_->reminders;
    }
}

void GrainActivation::read_state(Grain& grain, StoreRow const& row)
{
    incarnation_->stored_at = Timestamp::from_milliseconds(row.stored_at);
    if (row.revision < type_.revision && migrate(grain, row)) {
        return;
    }
    PrefaultedHeap const heap(row.bytes.size());
    StateReader reader(std::string_view(row.bytes), type_.unknown);
    reader.read_field(Reminders::tag, incarnation_->reminders.stored);
    grain.decode(reader);
    incarnation_->newer_revision = row.revision > type_.revision ? row.revision : 0;
    if (std::string const problem = decoding_problem(reader, *incarnation_->load, type_);
        !problem.empty()) {
        refusal_ = AskError{AskError::StorageFailed{false}};
        std::string const message =
            fmt::format("the stored state of {} cannot be read: {}", type_.name, problem);
        throw EscapedError(Error("StorageFailed", String(message)));
    }
    report_unknown(reader);
    incarnation_->unknown = reader.take_unknown();
}

// A renamed field looks like an unknown one. Its value is kept, but the program cannot see it.
void GrainActivation::report_unknown(StateReader const& reader) const
{
    if (!reader.saw_unknown()) {
        return;
    }
    std::string line = fmt::format(
        "the stored state of {} has fields that the program does not know; they are kept",
        type_.name);
    if (reader.likely_rename().is_none()) {
        host_.report_once(LogLevel::info, std::move(line));
        return;
    }
    auto const& [place, name] = *reader.likely_rename();
    line += fmt::format(". Nothing is stored for `{}{}{}`: if it had another name, write "
                        "@was(\"that name\") before it",
                        place, place.empty() ? "" : ".", name);
    host_.report_once(LogLevel::warning, std::move(line));
}

// Runs the schema migration. Each step sees the result of the previous step, and fields that no
// step carries over are dropped. Returns false if no step applies, in which case the state must be
// compatible as it is.
bool GrainActivation::migrate(Grain& grain, StoreRow const& row)
{
    OldState old(row.bytes);
    old.read("@reminders", incarnation_->reminders.stored);
    bool stepped = false;
    grain.adopt(old);
    for (std::uint32_t revision = row.revision; revision < type_.revision;) {
        std::uint32_t const next = grain.migrate(revision, old);
        revision = next == 0 ? revision + 1 : next;
        if (next != 0) {
            stepped = true;
            old.overlay(incarnation_->encoded());
        }
    }
    return stepped;
}

// Later changes are compared with the state after `on_activate`, so that activating a grain writes
// nothing.
void GrainActivation::activated()
{
    cell_.runtime->metrics.activations.increment(type_.name, "ok");
    if (route_) {
        route_->activated();
    }
    if (check_lease()) {
        incarnation_->effects.release();
    }
    incarnation_->idle_since = now_milliseconds(cell_);
    StoreRow& row = incarnation_->load->result.row;
    if (row.bytes.size() >= StoredState::huge && row.revision == type_.revision && !has_tasks()) {
        incarnation_->stored.adopt(*incarnation_, std::move(row.bytes));
    } else if (type_.persist != Persist::never) {
        incarnation_->stored.begin(*incarnation_, row.bytes);
    }
    incarnation_->load.reset();
    tell(activation_listeners_);
}

} // namespace janus::detail
