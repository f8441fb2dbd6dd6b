#include "api/part/exposed_message.hpp"

#include <fmt/format.h>

#include "activation/incarnation.hpp"
#include "api/arguments.hpp"
#include "api/decoding.hpp"
#include "delivery/stored_message.hpp"
#include "message/countdown.hpp"
#include "net/network.hpp"

namespace janus::detail {

namespace {

// Lets the grain's code run between two turns. An arm may promise that it changes nothing, which
// must not be taken for a promise of the turn whose commit follows. Its reply must not be held.
class OutsideTurn {
public:
    explicit OutsideTurn(GrainState& state)
        : state_(state), was_untouched_(state.is_untouched()),
          effects_(std::exchange(current().effects, nullptr))
    {}
    OutsideTurn(OutsideTurn const&) = delete;
    OutsideTurn& operator=(OutsideTurn const&) = delete;
    ~OutsideTurn()
    {
        state_.restore_promise(was_untouched_);
        current().effects = effects_;
    }

    Grain& body() const { return *state_.object; }

private:
    GrainState& state_;
    bool const was_untouched_;
    EffectBuffer* const effects_;
};

// Keeps a state that was loaded only to deny a request, so that a stream of such requests costs one
// load each second. Further denials do not extend that time.
class ScreeningPart final : public GrainPart {
public:
    static constexpr int rank = 95;

    void keep_loaded(Cell& cell)
    {
        if (!kept_) {
            kept_.emplace(cell, seconds(1));
        }
    }
    bool needs(PartNeed what) const override
    {
        return what == PartNeed::to_stay_active && kept_ && !kept_->has_ended();
    }
    std::optional<Duration> on_end(IncarnationEnd const&) override
    {
        kept_.reset();
        return std::nullopt;
    }

private:
    std::optional<Countdown> kept_;
};

} // namespace

std::optional<ExposedMessage> ExposedMessage::load(Runtime& runtime, GrainType const& grain,
                                                   StoredMessage const& message, bool is_view)
{
    ApiType const* const type = find_api_type(grain);
    OwnedEnvelope envelope = load_message(runtime, message, protocols_of(*grain.kind)).envelope;
    if (type == nullptr || envelope == nullptr) {
        return std::nullopt;
    }
    std::string_view const name = envelope->operations->case_name(envelope->payload());
    for (ApiCase const& known : type->cases) {
        if (known.protocol == envelope->operations && known.name == name &&
            (known.read != nullptr) == is_view) {
            return ExposedMessage(*type, known, std::move(envelope));
        }
    }
    return std::nullopt;
}

// Only the JSON tells a field that the client has sent from a default of the front end's version.
Option<ApiReply> ExposedMessage::find_refusal(GrainActivation const& grain,
                                              StoredMessage const& sent,
                                              String const& arguments) const
try {
    if (grain.route() != nullptr && !arguments.is_empty() &&
        store_message(*envelope_, SIZE_MAX).bytes != sent.bytes) {
        check_arguments(*case_, arguments);
    }
    return none;
} catch (ApiFailure const& failure) {
    return ApiReply{.outcome = ApiOutcome::bad_arguments, .problem = failure.message};
} catch (Panic const&) { // this version cannot encode the message
    return ApiReply{ApiOutcome::unknown_case};
}

bool ExposedMessage::authorize(GrainActivation& grain, Caller const& caller)
try {
    OutsideTurn const outside(grain.incarnation().state());
    set_caller(*envelope_, caller);
    return case_->authorize(type_->object_of(outside.body()), caller, envelope_->payload());
} catch (...) {
    report_panic("on_authorize for", std::current_exception());
    return false;
}

bool ExposedMessage::authorize_initial(std::string const& key, Caller const& caller)
try {
    set_caller(*envelope_, caller);
    return case_->authorize(type_->make_initial(key).get(), caller, envelope_->payload());
} catch (...) {
    return false; // a hook may well assume that its grain has been set up
}

Result<ApiValue> ExposedMessage::read(GrainActivation& grain)
{
    OutsideTurn const outside(grain.incarnation().state());
    return case_->read(type_->object_of(outside.body()), envelope_->payload());
}

void ExposedMessage::report_panic(std::string_view subject, std::exception_ptr const& failure) const
{
    report_failure(fmt::format("api: {} {}.{}", subject, type_->name, case_->name), failure);
}

bool authorizes_before_hooks(GrainType const& grain)
{
    ApiType const* const type = find_api_type(grain);
    return type == nullptr || type->make_initial != nullptr;
}

void send_denial(GrainActivation& grain, std::function<void()> const& send)
{
    Incarnation& incarnation = grain.incarnation();
    GrainState const& state = incarnation.state();
    if (incarnation.is_screening() && state.row.stored_at.is_some()) {
        grain.parts.ensure<ScreeningPart>().keep_loaded(grain.cell());
    }
    // In these two cases no handler has run yet, so the denial depends on no uncommitted turn.
    bool const needs_no_commit =
        !grain.is_in_use() || (state.unstored_values == UnstoredValues::unseen &&
                               !incarnation.committer().is_handling_message());
    EffectBuffer* const effects = current().effects;
    current().effects = needs_no_commit ? nullptr : effects;
    send();
    current().effects = effects;
}

} // namespace janus::detail

janus::WireMessage const janus::type_info<janus::detail::ApiCall>::wire =
    janus::wire_message<janus::detail::ApiCall>();
janus::WireMessage const janus::type_info<janus::detail::ApiPoll>::wire =
    janus::wire_message<janus::detail::ApiPoll>();
