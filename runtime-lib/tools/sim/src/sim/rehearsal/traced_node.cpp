#include "sim/rehearsal/traced_node.hpp"

#include <fmt/format.h>

#include <janus/codec.hpp>

#include "activation/grain_host.hpp"
#include "actor/cold_state.hpp"
#include "commit/commit.hpp"
#include "commit/grain_state.hpp"
#include "delivery/stored_message.hpp"
#include "parts/keys/keyed_call.hpp"
#include "sim/message_text.hpp"
#include "sim/observe_sends.hpp"
#include "sim/rehearsal/action.hpp"
#include "store/forwarding_store.hpp"
#include "wire/message_codec.hpp"
#include "wire/references.hpp"

namespace janus::detail::rehearsal {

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
    World::Settings settings;
    settings.limits = limits;
    settings.options = options;
    settings.listener = this;
    settings.stores = this;
    world_.emplace(seed, std::move(settings), *this, *this, events_, clock_);
    observe_sends(world().node(0).runtime(), *this);
    host().state_observer = this;
    host().store();
}

GrainHost& TracedNode::host()
{
    return host_of(world().node(0).runtime());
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
    world().executor().run_until(
        [](void* function) { return (*static_cast<std::function<bool()>*>(function))(); }, &is_done,
        clock_.boot_nanoseconds() + milliseconds(time_ms - now_ms()).nanoseconds());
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
