#include "parts/keys/keyed_calls.hpp"

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "activation/grain_activation.hpp"
#include "commit/grain_bugs.hpp"
#include "parts/keys/call_queue.hpp"
#include "parts/keys/keyed_call.hpp"

namespace janus::detail {

namespace {

// Keys often come from clients, and a few huge ones must not fill a grain's space for replies.
constexpr std::size_t max_call_key_bytes = 256;

KeyedCall& keyed_call_in(Envelope& request)
{
    return *static_cast<KeyedCall*>(request.payload());
}

std::optional<Timestamp> repetition_start(KeyedCall const& call)
{
    return call.has_lost_node ? std::optional(Timestamp()) : std::nullopt;
}

class PendingKeyedCall final : public PendingCall {
public:
    PendingKeyedCall(GrainContext const& grain, KeyedCall call)
        : grain_(grain), call_(std::move(call))
    {}

    CallTerms terms() const override
    {
        return {.request = call_.reply.reply_slot(),
                .message = &call_.message,
                .key = CallKey{call_.key},
                .retention = grain_.type().key_retention,
                .repeated_since = repetition_start(call_),
                .ignores_key = bugs::ignores_call_key};
    }
    Envelope* load() override
    {
        if (loaded_.envelope == nullptr) {
            loaded_ =
                load_message(grain_.runtime(), call_.message, protocols_of(*grain_.type().kind));
        }
        return loaded_.envelope.get();
    }
    bool try_admit() override
    {
        if (call_.key.view().size() > max_call_key_bytes) {
            reject("KeyTooLong");
            return false;
        }
        return true;
    }
    OwnedEnvelope take_message() override { return std::move(loaded_.envelope); }
    void store(ReplyState& replies, CallKey const& key, StoredReply entry) override
    {
        if (AskError const* const error = entry.outcome->refusal();
            !error || !error->is_refusal()) {
            replies.set(key, std::move(entry));
        }
    }
    void reply(TurnOutcome outcome) override { call_.reply.send(std::move(outcome)); }
    void refuse(CallRefusal reason) override
    {
        if (reason == CallRefusal::unreadable) {
            grain_.runtime().warn(
                fmt::format("dead letter: a call with a key to {} fails, because {}", grain_.text(),
                            loaded_.reason));
            fail(AskError{AskError::Unhandled{}});
        } else if (reason == CallRefusal::no_space) {
            fail(AskError{AskError::Overloaded{}});
        } else if (reason == CallRefusal::quarantined) {
            fail(AskError{AskError::ActorCrashed{}});
        } else {
            reject(reason == CallRefusal::key_not_supported ? "KeyNotSupported" : "KeyReused");
        }
    }
    void fail(AskError const& error) override { call_.reply.fail(error); }

private:
    void reject(std::string_view name)
    {
        reply(TurnOutcome::refused(AskError{AskError::Failed{String(name)}}));
    }

    GrainContext const& grain_;
    KeyedCall call_;
    LoadedMessage loaded_;
};

class KeysKind final : public CallKind {
public:
    std::unique_ptr<PendingCall> take_call(GrainActivation& grain, Envelope& request) const override
    {
        return std::make_unique<PendingKeyedCall>(grain, std::move(keyed_call_in(request)));
    }
    void read_fields(StateReader& reader, GrainState& state) const override
    {
        Option<StoredReplies> stored;
        reader.read_hidden_field(StoredReplies::tag, stored);
        if (stored.is_some()) {
            state.ensure_field<ReplyState>() = ReplyState(*std::move(stored));
        }
    }
    bool is_needed_for(GrainState const& state, StoreRow const&) const override
    {
        auto const* const field = state.hidden.find<ReplyState>();
        return field != nullptr && field->has_calls();
    }
    RequestRole role_of(Envelope const& request) const override
    {
        return request.operations == &payload_operations<KeyedCall> ? RequestRole::call
                                                                    : RequestRole::none;
    }
    std::optional<Timestamp> repeated_since(Envelope& request) const override
    {
        return repetition_start(keyed_call_in(request));
    }
    std::string name_of_call(Envelope& request) const override
    {
        return text_of_message(keyed_call_in(request).message);
    }
};

} // namespace

PartKind const& keys_kind()
{
    static constexpr KeysKind kind{};
    return kind;
}

} // namespace janus::detail

janus::WireMessage const janus::type_info<janus::detail::KeyedCall>::wire =
    janus::wire_message<janus::detail::KeyedCall>();
