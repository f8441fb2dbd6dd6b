// Encodes what a turn sends, and searches those bytes for the values that have unknown fields.

#include "commit/outgoing_check.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>

#include <fmt/format.h>

#include "message/dead_letter.hpp"
#include "message/runtime.hpp"
#include "wire/message_codec.hpp"
#include "wire/required_fields.hpp"

namespace janus::detail {

namespace {

// A slot does not know the type of its reply, so this takes the types from the grain's messages.
struct ReplyTypeCollector final : PartVisitor {
    void add(WireMessage const& message)
    {
        skipped = SkippedDefaults::all;
        OwnedEnvelope const sample(make_default_message(message));
        if (sample != nullptr && message.type.form == WireForm::record) {
            message.type.show(sample->payload(), *this);
        }
        for (std::size_t at = 0; sample != nullptr && at < message.type.cases.size(); ++at) {
            message.type.make(sample->payload(), at, *this);
        }
    }
    void field(std::string_view, void*, WireType const& type) override
    {
        if (type.form == WireForm::reply) {
            ReplySlot* const slot = type.reply->create();
            types[slot->operations] = type.reply;
            drop_owner(*slot);
        }
    }
    bool element(void*, WireType const&) override { return true; }

    std::map<ReplyOperations const*, ReplyWireType const*> types;
};

std::string encode_outgoing(void const* value, WireType const& type)
{
    NoReferences references;
    ValueWriter writer(references);
    writer.ignore_failures(); // a local message may hold a channel or a function
    writer.field(wire_field::content, const_cast<void*>(value), type);
    return writer.take_bytes();
}

} // namespace

OutgoingCheck::OutgoingCheck(GrainContext const& grain, GrainState& state, GrainSession* session,
                             EffectBuffer& effects)
    : grain_(grain), state_(state), session_(session), effects_(effects), values_(list_values())
{
    ReplyTypeCollector collector;
    for (PayloadOperations const* const protocol : protocols_of(*grain.type().kind)) {
        if (protocol->wire != nullptr && protocol->wire->can_travel()) {
            collector.add(*protocol->wire);
        }
    }
    reply_types_ = std::move(collector.types);
}

// The runtime's own requests may carry older messages, which were checked when they were made.
void OutgoingCheck::add_message(Envelope& message)
{
    if (message.operations->wire != nullptr && !message.operations->is_for_runtime) {
        added_.passed_on += encode_outgoing(message.payload(), message.operations->wire->type);
    }
}

void OutgoingCheck::add_reply(std::string_view encoded, bool is_passed_on)
{
    (is_passed_on ? added_.passed_on : added_.read) += encoded;
}

void OutgoingCheck::add_entry_type(std::uint32_t table, RecordSignature const& type)
{
    if (!entry_types_.contains(type)) {
        entry_types_.emplace(type, EntryType{table, values_in_state(type)});
    }
}

void OutgoingCheck::add_entry(std::string_view encoded)
{
    if (!values_.empty() || !entry_types_.empty()) {
        added_.passed_on += encoded;
    }
}

std::vector<std::string> OutgoingCheck::values_in_state(RecordSignature const& type) const
{
    StateWriter known;
    state_.object->encode(known);
    state_.object->encode_session(known);
    auto values = std::ranges::to<std::vector<std::string>>(type.find_values(known.bytes()));
    std::ranges::sort(values);
    return values;
}

IncompleteValues OutgoingCheck::list_values() const
{
    IncompleteValues values;
    state_.unknown.list_values(values, state_.kept_layout);
    if (session_ != nullptr) {
        session_->unknown().list_values(values, session_->kept_layout());
    }
    return values;
}

// Returns the tag of a variable that has unknown fields for one of the values in the bytes.
std::optional<std::uint32_t> OutgoingCheck::find_variable(std::string_view encoded) const
{
    for (auto const& [place, values] : values_) {
        auto const& [variable, signature] = place;
        for (std::string_view const value : signature.find_values(encoded)) {
            if (values.contains(value) || values.contains("")) {
                return variable;
            }
        }
    }
    for (auto const& [type, read] : entry_types_) {
        if (!type.find_values(encoded).empty()) {
            return read.table;
        }
    }
    return std::nullopt;
}

bool OutgoingCheck::refuses_reply(std::string_view encoded)
{
    bool const is_refused = find_variable(encoded).has_value();
    if (is_refused && !std::exchange(has_logged_, true)) {
        grain_.runtime().warn(fmt::format("a call to {} fails with UnknownField, because its reply "
                                          "{}. Run that version again",
                                          grain_.text(), refused_change_reason));
    }
    return is_refused;
}

// Returns nothing for a turn that only reads, which saves encoding the state.
std::optional<IncompleteValues> OutgoingCheck::current_values()
{
    if (values_.empty() || state_.is_untouched()) {
        return std::nullopt;
    }
    state_.unknown_fields(); // this call and the next let the keepers follow the changes
    if (session_ != nullptr) {
        session_->encoded();
    }
    return list_values();
}

void OutgoingCheck::verify(std::optional<IncompleteValues> const& current, bool commits_early)
{
    if (values_.empty() && entry_types_.empty()) {
        return clear();
    }
    for (auto const& [type, read] : entry_types_) {
        if (!std::ranges::includes(read.in_state, values_in_state(type))) {
            refuse_for_unknown_fields(state_.types, read.table, "store that value");
        }
    }
    std::vector<ReplySlot*> refused;
    effects_.for_each_effect([&](Envelope* message, ReplySlot* slot) {
        AskError const* error = nullptr;
        if (message != nullptr) {
            add_message(*message);
        } else if (auto const type = reply_types_.find(slot->operations);
                   type == reply_types_.end()) {
            return;
        } else if (void const* const value = type->second->inspect(*slot, error)) {
            std::string const encoded = encode_outgoing(value, *type->second->content);
            add_reply(encoded, /*is_passed_on=*/false);
            if (refuses_reply(encoded)) {
                refused.push_back(slot);
            }
        }
    });
    for (ReplySlot* const slot : refused) {
        effects_.replace_reply(*slot, unknown_field_error());
    }
    auto const [passed_on, read] = std::exchange(added_, {});
    if (std::optional<std::uint32_t> const variable = find_variable(passed_on)) {
        refuse_for_unknown_fields(state_.types, *variable, "pass that value on");
    }
    for (auto const& [place, values] : values_) {
        auto const& [variable, signature] = place;
        IncompleteValues::mapped_type removed;
        if (current && current->contains(place)) {
            std::ranges::set_difference(values, current->at(place),
                                        std::inserter(removed, removed.end()));
        } else if (current) {
            removed = values;
        }
        if (removed.empty()) {
            continue;
        }
        if (commits_early) {
            refuse_for_unknown_fields(state_.types, variable,
                                      "remove that value before an `ask` or a `save()`");
        }
        // A value that the state does not hold may be an edited version of a removed one.
        std::vector<std::string> const kept = values_in_state(signature);
        std::string const outgoing = passed_on + read;
        for (std::string_view const value : signature.find_values(outgoing)) {
            if (removed.contains(value) || !std::ranges::binary_search(kept, value)) {
                refuse_for_unknown_fields(state_.types, variable, "move that value out");
            }
        }
    }
}

void OutgoingCheck::end_message(Moment moment)
{
    std::optional<IncompleteValues> current = current_values();
    verify(current, false);
    if (current) {
        values_ = *std::move(current);
    }
    if (moment == Moment::at_rest) {
        entry_types_.clear();
    }
}

} // namespace janus::detail
