#pragma once
// UnknownFieldKeeper keeps the unknown fields of a value in the state, but a copy of the value
// lacks them. OutgoingCheck therefore refuses to let such a copy leave (decision 57). Only the
// grain's turns use it.

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "commit/grain_session.hpp"
#include "message/effect_buffer.hpp"

namespace janus::detail {

class OutgoingCheck {
public:
    /// The state must be unchanged since it was decoded. `session` may be null.
    OutgoingCheck(GrainContext const& grain, GrainState& state, GrainSession* session,
                  EffectBuffer& effects);

    /// These two add to the next `verify` what it would not find in the effects. The receiver of a
    /// reply that is not `is_passed_on` is a browser, or gets an error if the reply
    /// is refused.
    void add_message(Envelope& message);
    void add_reply(std::string_view encoded, bool is_passed_on);
    /// Reports that the turn has read an entry of `table` in which a value of this type has unknown
    /// fields. Until the turn ends, no value of the type may be stored or passed on, because any
    /// may be an edited copy.
    void add_entry_type(std::uint32_t table, RecordSignature const& type);
    /// Adds the value of an entry that the turn sets.
    void add_entry(std::string_view encoded);
    /// Forgets what was added.
    void clear() { added_ = {}; }

    /// Returns true if the reply lacks the unknown fields of a value, and logs the first such
    /// reply.
    bool refuses_reply(std::string_view encoded);
    /// Throws `StorageFailed` if a message holds a value with unknown fields, or if a reply may
    /// hold one that the message has removed. `commits_early` refuses every removal, because the
    /// handler could still send the value after that commit. Any other held reply with such a value
    /// fails with `UnknownField`, so that a read does not crash the grain.
    void verify(bool commits_early = false) { verify(current_values(), commits_early); }
    /// Calls `verify`, and then forgets the values that the message has removed.
    void end_message(Moment moment);

private:
    struct Encodings {
        std::string passed_on; // the messages, and the results of steps
        std::string read;      // the other replies
    };

    struct EntryType {
        std::uint32_t table;
        std::vector<std::string> in_state; // its values there when it was first read, sorted
    };

    std::vector<std::string> values_in_state(RecordSignature const& type) const;
    IncompleteValues list_values() const;
    std::optional<std::uint32_t> find_variable(std::string_view encoded) const;
    std::optional<IncompleteValues> current_values();
    void verify(std::optional<IncompleteValues> const& current, bool commits_early);

    GrainContext const& grain_;
    GrainState& state_;
    GrainSession* const session_;
    EffectBuffer& effects_;
    std::map<ReplyOperations const*, ReplyWireType const*> reply_types_;
    IncompleteValues values_; // as the present message has found them
    std::map<RecordSignature, EntryType> entry_types_;
    Encodings added_;
    bool has_logged_ = false;
};

} // namespace janus::detail
