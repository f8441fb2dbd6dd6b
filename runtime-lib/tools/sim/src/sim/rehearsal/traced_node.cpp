#include "sim/rehearsal/traced_node.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/codec/archive_error.hpp>
#include <janus/detail/node/run_on.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/detail/wire/wire_type.hpp>

#include "activation/grain_host.hpp"
#include "actor/cold_state.hpp"
#include "commit/commit_queue.hpp"
#include "commit/grain_state.hpp"
#include "delivery/stored_message.hpp"
#include "parts/keys/keyed_ask.hpp"
#include "parts/keys/request_record.hpp"
#include "sim/sim_history.hpp"
#include "store/store_decorators.hpp"
#include "store/store_engine.hpp"
#include "wire/message_codec.hpp"
#include "wire/references.hpp"

namespace janus::detail::rehearsal {

// -- Messages and results as Actions, which can be compared between two versions
// Call these functions in a turn.

namespace {

using ActionValues = std::map<std::string, ActionValue>;

// This bounds the recursion into a deeply nested value, whose rest then counts as one part.
constexpr std::size_t max_value_path = 500;

void add_action_values(ActionValues& all, std::string const& path, void* value,
                       WireType const& type);

// Paths consist of tags, so that they are the same after a field has been renamed with `@was`.
class ActionParts final : public PartVisitor {
public:
    ActionParts(ActionValues& all, std::string path, bool is_list)
        : all_(all), path_(std::move(path)), is_list_(is_list)
    {}

    void field(std::string_view name, void* value, WireType const& type) override
    {
        add_action_values(all_, fmt::format("{}.{}", path_, field_tag(name)), value, type);
    }
    // The content of an option has the path of the option, because a field may become optional.
    bool element(void* value, WireType const& type) override
    {
        add_action_values(all_, is_list_ ? fmt::format("{}[{}]", path_, elements_++) : path_, value,
                          type);
        return true;
    }

private:
    ActionValues& all_;
    std::string const path_;
    bool const is_list_;
    std::size_t elements_ = 0;
};

void add_action_values(ActionValues& all, std::string const& path, void* value,
                       WireType const& type)
{
    if (type.form == WireForm::none || type.form == WireForm::reply ||
        type.form == WireForm::actor || type.form == WireForm::pid) {
        return; // These have no meaning outside their process.
    }
    std::string& own = all[path].bytes;
    if (type.form == WireForm::string) {
        own = static_cast<String const*>(value)->to_std();
    } else if (type.show == nullptr || type.is_map || type.is_set || path.size() > max_value_path) {
        own = normal_form_of(value, type);
    } else {
        bool const is_list = type.form == WireForm::sequence || type.form == WireForm::array;
        if (type.form == WireForm::sum) {
            own = std::to_string(type.cases[type.count(value)]);
        } else if (is_list || (type.form == WireForm::option && type.count(value) == 0)) {
            own = fmt::format("{} elements", type.count(value));
        }
        ActionParts parts(all, path, is_list);
        try {
            type.show(value, parts);
        } catch (ArchiveError const&) { // from the `save` of a C++ class
            own = "not encodable";
        }
    }
}

// Returns the values of the message's case as a version that lacks its fields would leave them.
ActionValues default_values_of(Envelope& message)
{
    ActionValues defaults;
    WireMessage const& wire = *message.operations->wire;
    if (wire.type.form != WireForm::sum || wire.type.make == nullptr || wire.create == nullptr) {
        return defaults;
    }
    if (OwnedEnvelope const empty{make_default_message(wire)}) {
        ActionParts parts(defaults, "", false);
        try {
            wire.type.make(empty->payload(), wire.type.count(message.payload()), parts);
        } catch (Panic const&) {
            defaults.clear();
        }
    }
    return defaults;
}

// `verb` is a word such as "posts". `receiver` is null for an actor that is not a grain. The
// message must have a wire description.
Action action_of_message(std::string_view verb, StoredGrain const* receiver, Envelope& message)
{
    Action action{fmt::format("{} {}", verb, receiver != nullptr ? receiver->name.type : ""),
                  fmt::format("{} {} to {}", verb, describe_message(message),
                              receiver != nullptr ? receiver->title() : "an actor")};
    add_action_values(action.values, "", message.payload(), message.operations->wire->type);
    ActionValues const defaults = default_values_of(message);
    for (auto& [path, value] : action.values) {
        auto const initial = defaults.find(path);
        value.may_be_absent = initial == defaults.end() || initial->second.bytes == value.bytes;
    }
    action.values["receiver"] = {receiver != nullptr ? receiver->name.key : ""};
    return action;
}

Action action_of_stored_message(std::string_view verb, StoredGrain const& receiver,
                                StoredMessage const& message)
{
    if (receiver.type != nullptr) {
        LoadedMessage const loaded =
            load_message(current_runtime(), message, protocols_of(*receiver.type->kind));
        if (loaded.envelope != nullptr) {
            return action_of_message(verb, &receiver, *loaded.envelope);
        }
    }
    return {fmt::format("{} {}", verb, receiver.name.type),
            fmt::format("{} {} to {}", verb, text_of_message(message), receiver.title()),
            {{"receiver", {receiver.name.key}}, {"bytes", {std::string(message.bytes.view())}}}};
}

Action action_of_result(void const* value, WireType const& type)
{
    Action action{"returns", "returns"};
    if (value != nullptr && &type != &wire_type<Unit>) {
        action.text += ' ' + describe_value(value, type);
        add_action_values(action.values, "", const_cast<void*>(value), type);
    }
    return action;
}

// Splits a text into several values, so that a random id in it does not hide an amount.
Action action_of_text(std::string kind, std::string text, std::string_view content)
{
    Action action{std::move(kind), std::move(text)};
    for (std::size_t begin = 0; begin < content.size();) {
        std::size_t const end = std::min(content.find_first_of(",&/ \n", begin), content.size());
        std::string const position = std::to_string(action.values.size());
        action.values[position] = {std::string(content.substr(begin, end - begin))};
        begin = end + 1;
    }
    return action;
}

} // namespace

// -- The traces of workflows

namespace {

// This is the kind of the action that stands for an effect of which nothing else can be seen.
constexpr std::string_view silent_effect = "runs";

bool is_in_attempt(StoredWorkflow const& workflow)
{
    return workflow.is_at(StepKind::run, StepPhase::in_flight);
}

// An id differs between all runs, and its step may have another name in the other version.
void mask_effect_id(Action& action, std::string_view id)
{
    for (auto& [path, value] : action.values) {
        if (std::size_t const at = value.bytes.find(id); at != std::string::npos) {
            value.bytes.replace(at, id.size(), "step.id()");
        }
    }
}

// The order of an effect's tasks means nothing, and a call with a key takes effect once.
void add_to_attempt(std::vector<Action>& attempt, Action action)
{
    std::erase_if(attempt, [&](Action const& one) {
        return one.kind == silent_effect ||
               (action.values.contains("key") && one.kind == action.kind &&
                one.values == action.values);
    });
    auto const place = std::ranges::upper_bound(attempt, action.kind, {}, &Action::kind);
    attempt.insert(place, std::move(action));
}

Action action_of_error(Error const& error)
{
    std::string const name = error.name().to_std();
    return {"fails", "fails with " + name, {{"error", {name}}}};
}

} // namespace

bool has_on_run(StoredGrain const& grain)
{
    return grain.type != nullptr && workflow_type_of(*grain.type) != nullptr;
}

void WorkflowTracer::continue_from(Traces traces, Rows const& rows)
{
    for (auto& [key, trace] : traces) {
        Instance& instance = instances_[key];
        StoredGrain const grain(key);
        StoreRow const& row = grain.row_in(rows);
        instance.trace = std::move(trace);
        instance.stored = workflow_in(row);
        instance.last_post = posts_in(row).clock;
        if (is_in_attempt(instance.stored)) { // The successor begins that attempt again.
            instance.stored.step.phase = StepPhase::waiting;
        }
    }
}

void WorkflowTracer::enter_step(Instance& instance, StoredWorkflow const& workflow,
                                bool has_test_ended)
{
    ++step_count_;
    instance.signals = 0;
    instance.trace.steps_after_test += has_test_ended ? 1 : 0;
    // A step that ends at once may be in no write.
    for (PastStep const& past : workflow.past_steps()) {
        instance.trace.visits.try_emplace(past.name.to_std(), 0);
        instance.trace.has_failed_attempt |= past.kind == StepKind::run && !past.error.is_empty();
    }
    if (workflow.is_live() && !workflow.step.name.is_empty()) {
        ++instance.trace.visits[workflow.step.name.to_std()];
    }
}

std::optional<HandoverPoint> WorkflowTracer::on_written(StoreKey const& key, StoreRow const& row,
                                                        bool has_test_ended)
{
    StoredGrain const grain(key);
    if (!has_on_run(grain) || loops(key)) {
        return std::nullopt;
    }
    Instance& instance = instances_[key];
    InstanceTrace& trace = instance.trace;
    trace.title = grain.title();
    StoredWorkflow const before = std::exchange(instance.stored, workflow_in(row));
    StoredWorkflow const& workflow = instance.stored;
    auto const append = [&](std::vector<Action>& actions) {
        std::ranges::move(actions, std::back_inserter(instance.entries));
        actions.clear();
    };

    bool const has_moved = workflow.counter != before.counter || workflow.run != before.run ||
                           workflow.has_ended() != before.has_ended();
    if (has_moved) {
        append(trace.attempt);
        enter_step(instance, workflow, has_test_ended);
    }
    if (workflow.stuck.is_some()) {
        instance.unstored_sends.clear();
    }
    append(instance.unstored_sends);
    StoredPosts const posts = posts_in(row);
    for (auto const& [number, post] : posts.outbox) {
        if (number > instance.last_post && post.kind != PostKind::notice) {
            instance.entries.emplace_back(post);
        }
    }
    instance.last_post = posts.clock;
    if (has_moved && workflow.has_ended()) {
        instance.entries.emplace_back(workflow.error.is_some() ? action_of_error(*workflow.error)
                                                               : instance.result);
    }
    if (workflow.is_live() && trace.steps_after_test > max_steps_after_test) {
        looping_.insert(key);
        return std::nullopt;
    }

    std::string const step = workflow.step.name.to_std();
    if (is_in_attempt(workflow) &&
        (has_moved || !is_in_attempt(before) || workflow.step.attempts != before.step.attempts)) {
        trace.attempt = {{std::string(silent_effect),
                          fmt::format("runs the effect \"{}\"", step),
                          {{"step", {step}}}}};
    }
    trace.has_failed_attempt |=
        workflow.step.kind == StepKind::run && workflow.step.outcome.error.is_some();
    if (!workflow.is_live() || step.empty() || workflow.stuck.is_some()) {
        return std::nullopt;
    }
    HandoverPoint point{key, step, trace.visits[step], instance.signals};
    if (!trace.points.empty() && trace.points.back() == point) {
        return std::nullopt;
    }
    return trace.points.emplace_back(std::move(point));
}

void WorkflowTracer::on_signal(StoreKey const& grain)
{
    if (auto const found = instances_.find(grain); found != instances_.end()) {
        ++found->second.signals;
    }
}

void WorkflowTracer::on_result(StoreKey const& grain, Action result)
{
    instances_[grain].result = std::move(result);
}

void WorkflowTracer::add(StoreKey const& grain, Action action, bool is_from_turn)
{
    Instance& instance = instances_[grain];
    if (!is_from_turn && is_in_attempt(instance.stored)) {
        mask_effect_id(action, instance.stored.effect_id().view());
        add_to_attempt(instance.trace.attempt, std::move(action));
    } else {
        instance.unstored_sends.push_back(std::move(action));
    }
}

bool WorkflowTracer::runs_effect(StoreKey const& grain) const
{
    auto const found = instances_.find(grain);
    return found != instances_.end() && is_in_attempt(found->second.stored) && !loops(grain);
}

bool WorkflowTracer::runs_any_effect() const
{
    return std::ranges::any_of(instances_, [&](auto const& one) { return runs_effect(one.first); });
}

bool WorkflowTracer::has_pending_call() const
{
    return std::ranges::any_of(instances_, [&](auto const& one) {
        return one.second.stored.is_at(StepKind::ask, StepPhase::in_flight) && !loops(one.first);
    });
}

bool WorkflowTracer::has_ended_or_is_stuck(StoreKey const& grain) const
{
    auto const found = instances_.find(grain);
    return found != instances_.end() &&
           (found->second.stored.has_ended() || found->second.stored.stuck.is_some());
}

// A join and a stuck workflow are always due, but repeat only what has not helped before.
std::optional<std::int64_t> WorkflowTracer::next_due_ms(std::int64_t horizon_ms) const
{
    std::int64_t next = horizon_ms;
    for (auto const& [key, instance] : instances_) {
        StoredWorkflow const& workflow = instance.stored;
        if (workflow.is_live() && workflow.stuck.is_none() && workflow.due_time() != 0 &&
            !workflow.is_at(StepKind::join, StepPhase::waiting) && !loops(key)) {
            next = std::min(next, workflow.due_time());
        }
    }
    return next < horizon_ms ? std::optional(next) : std::nullopt;
}

// Returns whether the workflow may wait only because another one has been halted.
bool WorkflowTracer::waits_for_loop(StoreKey const& grain) const
{
    std::set<StoreKey> seen;
    for (StoreKey next = grain; has_loops() && seen.insert(next).second;) {
        auto const found = instances_.find(next);
        if (found == instances_.end()) {
            break;
        }
        StoredWorkflow const& workflow = found->second.stored;
        if (loops(next) || workflow.is_at(StepKind::ask, StepPhase::in_flight)) {
            return true;
        }
        if (workflow.is_at(StepKind::join, StepPhase::waiting) && workflow.step.request.is_some()) {
            next = StoredGrain(workflow.step.request->receiver).name;
        }
    }
    return false;
}

Traces WorkflowTracer::visits_so_far() const
{
    Traces traces;
    for (auto const& [key, instance] : instances_) {
        traces[key].visits = instance.trace.visits;
    }
    return traces;
}

Traces WorkflowTracer::traces_so_far() const
{
    Traces traces;
    for (auto const& [key, instance] : instances_) {
        std::vector<Action>& actions = (traces[key] = instance.trace).actions;
        for (Entry const& entry : instance.entries) {
            if (StoredPost const* const post = std::get_if<StoredPost>(&entry)) {
                actions.push_back(
                    action_of_stored_message(post->kind == PostKind::call ? "asks" : "posts",
                                             StoredGrain(post->receiver), post->message));
            } else {
                actions.push_back(std::get<Action>(entry));
            }
        }
        std::ranges::copy(instance.unstored_sends, std::back_inserter(actions));
    }
    return traces;
}

Traces WorkflowTracer::final_traces(bool is_at_rest) const
{
    Traces traces = traces_so_far();
    for (auto& [key, trace] : traces) {
        StoredWorkflow const& workflow = instances_.at(key).stored;
        trace.step = workflow.step.name.to_std();
        if (!workflow.is_live()) {
            trace.fate = Fate::ended;
        } else if (loops(key)) {
            trace.fate = Fate::loops;
        } else if (workflow.stuck.is_some()) {
            trace.fate = Fate::stuck;
            trace.error = workflow.stuck->reason.to_std();
        } else {
            trace.fate = is_at_rest && !waits_for_loop(key) ? Fate::waits : Fate::interrupted;
        }
        if (!is_in_attempt(workflow)) {
            std::ranges::move(trace.attempt, std::back_inserter(trace.actions));
        }
        trace.attempt.clear();
    }
    return traces;
}

// -- The node

namespace {

// Makes a request look like a one-way message for as long as the object exists.
class WithoutReply final : PartVisitor {
public:
    explicit WithoutReply(Envelope& message)
        : message_(message), request_(std::exchange(message.slot, 0))
    {
        if (WireType const& type = message.operations->wire->type; type.show != nullptr) {
            type.show(message.payload(), *this);
        }
    }
    WithoutReply(WithoutReply const&) = delete;
    WithoutReply& operator=(WithoutReply const&) = delete;
    ~WithoutReply()
    {
        for (RemovedReply const& removed : replies_) {
            removed.type->put(removed.field, removed.slot);
        }
        message_.slot = request_;
    }

private:
    struct RemovedReply {
        void* field;
        ReplyWireType const* type;
        ReplySlot* slot;
    };

    void field(std::string_view, void* value, WireType const& type) override
    {
        if (ReplySlot* const slot = type.reply != nullptr ? type.reply->slot_of(value) : nullptr) {
            add_sender(*slot);
            type.reply->put(value, nullptr);
            replies_.push_back({value, type.reply, slot});
        }
    }
    bool element(void*, WireType const&) override { return true; }

    Envelope& message_;
    std::uintptr_t const request_;
    std::vector<RemovedReply> replies_;
};

bool is_message_of_program(Envelope const& message)
{
    PayloadOperations const& operations = *message.operations;
    return !operations.is_for_runtime && operations.wire != nullptr &&
           operations.wire->can_travel();
}

// The runtime repeats a `Result` as often as it needs to, and the request changes nothing.
bool asks_for_result(Envelope const& message)
{
    return message.operations->type_name == "Workflow" &&
           message.operations->case_name(const_cast<Envelope&>(message).payload()) == "Result";
}

} // namespace

class TracedNode::ObservedRows final : public ForwardingStore {
public:
    explicit ObservedRows(TracedNode& node) : ForwardingStore(node.rows_.open(1)), node_(node) {}

    void commit(StoreWrite write, Committed done) override
    {
        store_->commit(write, [&](CommitResult result) {
            node_.on_written(write.key);
            for (GuestWrite const& guest : guests_of(write)) {
                node_.on_written(guest.write.key);
            }
            done(result);
        });
    }

private:
    TracedNode& node_;
};

bool runs_job(Cell const& cell)
{
    return cell.cold_state != nullptr && cell.cold_state->ends_with_program;
}

TracedNode::TracedNode(std::uint64_t seed, Options const& options, SimLimits limits)
{
    start(seed, options, limits);
    observe_sends(world().node(0).runtime(), *this);
    host().store();
}

std::unique_ptr<Store> TracedNode::open(std::string const&, std::string const&)
{
    return std::make_unique<ObservedRows>(*this);
}

void TracedNode::jump_to(std::int64_t time_ms)
{
    clock_.advance_to(clock_.boot_nanoseconds() + milliseconds(time_ms - now_ms()).nanoseconds());
}

void TracedNode::run_until(std::int64_t time_ms, std::function<bool()> is_done)
{
    Duration const time_left = milliseconds(time_ms - now_ms());
    world().executor().run_until(std::move(is_done),
                                 clock_.boot_nanoseconds() + time_left.nanoseconds());
}

StoreKey TracedNode::key_of(Address grain)
{
    GrainName name = host().name_of(grain.generation);
    return {std::string(name.type), std::move(name.key)};
}

std::optional<StoreKey> TracedNode::grain_behind(Cell const& cell)
{
    bool const is_task = cell.cold_state != nullptr && cell.cold_state->acts_for.cell != nullptr;
    Address const actor = is_task ? cell.cold_state->acts_for : address_of(cell);
    return actor.is_grain() ? std::optional(key_of(actor)) : std::nullopt;
}

bool TracedNode::try_intercept(Cell& sender, Address to, Envelope& message) noexcept
{
    std::optional<StoreKey> const grain = grain_behind(sender);
    if (!grain && to.is_grain()) {
        add_input(&sender, to, message);
    } else if (grain && has_on_run(StoredGrain(*grain))) {
        add_to_trace(sender, *grain, to, message);
    }
    return false;
}

// A message with a reference to an actor is left out, because no other process has that actor.
void TracedNode::add_input(Cell const* sender, Address to, Envelope& message)
{
    if (!is_message_of_program(message) || asks_for_result(message)) {
        return;
    }
    WithoutReply const one_way(message);
    NoReferences references;
    if (encode_message(message, references).reason.empty() && !references.was_used) {
        StoredMessage const stored = store_post(message, nullptr, SIZE_MAX);
        inputs_.push_back({now_ms(), key_of(to), stored.case_name.to_std(), *encode(stored),
                           sender != nullptr && runs_job(*sender)});
    }
}

void TracedNode::add_to_trace(Cell const& sender, StoreKey const& workflow, Address to,
                              Envelope& message)
{
    std::optional<StoredGrain> receiver;
    if (to.is_grain()) {
        receiver.emplace(key_of(to));
    }
    bool const is_from_turn = address_of(sender).is_grain();
    if (receiver && message.operations == &payload_operations<KeyedCall>) {
        auto const& call = *static_cast<KeyedCall const*>(message.payload());
        Action action = action_of_stored_message("sends", *receiver, call.message);
        action.values["key"] = {call.key.to_std()};
        tracer_.add(workflow, std::move(action), is_from_turn);
    } else if (is_message_of_program(message) && !asks_for_result(message)) {
        tracer_.add(workflow, action_of_message("sends", receiver ? &*receiver : nullptr, message),
                    is_from_turn);
    }
}

// A call with a key or from a client of the API is taken here, where the runtime has unwrapped it.
void TracedNode::on_message(Cell& receiver, Envelope const& envelope)
{
    Address const address = address_of(receiver);
    if (!address.is_grain() || !is_message_of_program(envelope) || asks_for_result(envelope)) {
        return;
    }
    tracer_.on_signal(key_of(address));
    ReplySlot const* const slot = request_slot(envelope.slot);
    if (slot != nullptr && slot->waiter == &receiver && !slot->is_post && slot->parent != nullptr) {
        if (Cell const* const caller = slot->parent->waiter;
            caller == nullptr || !grain_behind(*caller)) {
            add_input(caller, address, const_cast<Envelope&>(envelope));
        }
    }
}

void TracedNode::on_request(Cell& sender, std::string const& title, std::string_view content)
{
    if (std::optional<StoreKey> const grain = grain_behind(sender);
        grain && has_on_run(StoredGrain(*grain))) {
        tracer_.add(*grain, action_of_text("requests", "requests " + title, content),
                    address_of(sender).is_grain());
    }
}

// Only an effect prints as a part of its work. A line from a segment is as harmless as one in a
// log.
void TracedNode::standard(std::string_view text)
{
    Cell const* const cell = current().cell;
    if (cell == nullptr || address_of(*cell).is_grain()) {
        return;
    }
    if (std::optional<StoreKey> const grain = grain_behind(*cell);
        grain && tracer_.runs_effect(*grain)) {
        String const line(text.substr(0, text.find('\n')));
        std::string const shown = "prints " + describe_value(&line, wire_type<String>);
        tracer_.add(*grain, action_of_text("prints", shown, text), false);
    }
}

void TracedNode::on_commit(GrainContext const& grain, GrainState& state, Commit const& commit,
                           Occasion)
{
    if (WorkflowType const* const type = workflow_type_of(grain.type());
        type != nullptr && commit.row) {
        if (WorkflowFields const fields = type->fields(*state.object); fields.result != nullptr) {
            tracer_.on_result(name_of(grain), action_of_result(fields.result, type->output));
        }
    }
}

} // namespace janus::detail::rehearsal
