#include "api/part/exposed_message.hpp"

#include <fmt/format.h>

#include "activation/incarnation.hpp"
#include "actor/turn_memory.hpp"
#include "delivery/stored_message.hpp"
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

bool ExposedMessage::authorize(GrainActivation& grain, Caller const& caller)
try {
    MemoryScope const memory(MemoryUser::Role::handler);
    OutsideTurn const outside(grain.incarnation().state());
    case_->set_caller(envelope_->payload(), caller);
    return case_->authorize(type_->object_of(outside.body()), caller, envelope_->payload());
} catch (...) {
    report_panic("on_authorize for", std::current_exception());
    return false;
}

bool ExposedMessage::authorize_initial(std::string const& key, Caller const& caller)
try {
    MemoryScope const memory(MemoryUser::Role::handler);
    case_->set_caller(envelope_->payload(), caller);
    return case_->authorize(type_->make_initial(key).get(), caller, envelope_->payload());
} catch (...) {
    return false; // a hook may well assume that its grain has been set up
}

Result<ApiValue> ExposedMessage::read(GrainActivation& grain)
{
    MemoryScope const memory(MemoryUser::Role::handler);
    OutsideTurn const outside(grain.incarnation().state());
    return case_->read(type_->object_of(outside.body()), envelope_->payload());
}

void ExposedMessage::report_panic(std::string_view subject, std::exception_ptr const& failure) const
{
    report_failure(fmt::format("api: {} {}.{}", subject, type_->name, case_->name), failure);
}

} // namespace janus::detail

janus::WireMessage const janus::type_info<janus::detail::ApiCall>::wire =
    janus::wire_message<janus::detail::ApiCall>();
janus::WireMessage const janus::type_info<janus::detail::ApiPoll>::wire =
    janus::wire_message<janus::detail::ApiPoll>();
