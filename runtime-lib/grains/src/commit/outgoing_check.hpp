#pragma once
// UnknownFieldKeeper keeps the unknown fields of a value in the state, but a copy of the value
// lacks them. OutgoingCheck therefore refuses a turn that passes such a value on (decision 57).
// Only the grain's turns use it.

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "commit/grain_session.hpp"
#include "message/effect_buffer.hpp"

namespace janus::detail {

class OutgoingCheck {
public:
    /// The state must be unchanged since it was decoded. `session` may be null.
    OutgoingCheck(GrainContext const& grain, GrainState& state, GrainSession* session,
                  EffectBuffer const& effects);

    /// These two add to the next `verify` what it would not find in the effects.
    void add_message(Envelope& message);
    void add_reply(std::string_view encoded, bool is_for_grain);
    /// Forgets what was added.
    void clear() { added_ = {}; }

    /// Throws `StorageFailed` if a message, or a reply to a grain, holds a value with unknown
    /// fields, or if any reply may hold one that the message has removed. `commits_early` refuses
    /// every removal, because the handler could still send the value after that commit.
    void verify(bool commits_early = false) { verify(current_values(), commits_early); }
    /// Calls `verify`, and then forgets the values that the message has removed.
    void end_message();

private:
    struct Encodings {
        std::string passed_on; // the messages, and the replies to grains
        std::string read;      // the other replies
    };

    IncompleteValues list_values() const;
    std::optional<IncompleteValues> current_values();
    void verify(std::optional<IncompleteValues> const& current, bool commits_early);

    GrainState& state_;
    GrainSession* const session_;
    EffectBuffer const& effects_;
    std::map<ReplyOperations const*, ReplyWireType const*> reply_types_;
    IncompleteValues values_; // as the present message has found them
    Encodings added_;
};

} // namespace janus::detail
