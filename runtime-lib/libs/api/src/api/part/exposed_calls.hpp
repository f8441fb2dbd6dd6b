#pragma once
// The grain's side of `http_api`: it authorises and runs the messages of exposed cases, and limits
// how many of them each caller has waiting.

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include <janus/string.hpp>

#include "api/decoding.hpp"
#include "message/dead_letter.hpp"
#include "message/mailbox/admission.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class GrainActivation;
class PartKind;

/// ExposedMessage is a decoded message of an exposed case, with which the hook and the arm of a
/// view can be run outside a turn.
class ExposedMessage {
public:
    /// Returns nothing unless this program can read the message, and exposes it in that role.
    static std::optional<ExposedMessage> load(Runtime& runtime, GrainType const& grain,
                                              StoredMessage const& message, bool is_view);
    /// Decodes a frame that holds an input of `type`. Throws ApiFailure.
    static ExposedMessage of_input(ApiType const& type, ClientFrame const& frame);

    /// Returns a refusal if this version reads `sent` differently than its front end, and would not
    /// have accepted the client's `arguments`. Call it before the caller is filled in.
    Option<ApiReply> find_refusal(GrainActivation const& grain, StoredMessage const& sent,
                                  String const& arguments) const;
    /// Fills in the caller, and runs `on_authorize` of the active grain. A panic denies.
    bool authorize(GrainActivation& grain, Caller const& caller);
    /// Does the same with a new object in its initial state. The type must have `make_initial`.
    bool authorize_initial(std::string const& key, Caller const& caller);
    /// Fills in the caller, and returns whether the message has a field for it.
    bool fill_in(Caller const& caller) { return set_caller(*envelope_, caller); }
    /// Runs the arm of a view for the last caller.
    Result<ApiValue> read(GrainActivation& grain);
    /// Does the same inside a turn, for a case that has `read_entries`.
    Task<Result<ApiValue>> read_entries(GrainActivation& grain);
    /// Logs a panic of the hook or the view. `subject` precedes the name of the case.
    void report_panic(std::string_view subject, std::exception_ptr const& failure) const;

    ApiCase const& api_case() const { return *case_; }
    Envelope& envelope() const { return *envelope_; }
    OwnedEnvelope release() { return std::move(envelope_); }

private:
    ExposedMessage(ApiType const& type, ApiCase const& api_case, OwnedEnvelope envelope)
        : type_(&type), case_(&api_case), envelope_(std::move(envelope))
    {}

    ApiType const* type_;
    ApiCase const* case_;
    OwnedEnvelope envelope_;
};

/// Returns the description of a grain type's exposed cases, or null if it has none.
ApiType const* find_api_type(GrainType const& grain);

/// Implements `PartKind::screens`.
bool authorizes_before_hooks(GrainType const& grain);

/// Sends the reply to a request that runs nothing in the grain, by calling `send`. Unlike other
/// replies, it never makes the grain store initial values that vary.
void send_denial(GrainActivation& grain, std::function<void()> const& send);

/// Return the kinds of grain part that handle an ApiCall and an ApiPoll.
PartKind const& calls_kind();
PartKind const& views_kind();

/// WaitingRequests counts the calls, polls and inputs in the mailboxes of one node's grains, by
/// caller. Any thread may use it.
class WaitingRequests final : public ExposedRequests,
                              public std::enable_shared_from_this<WaitingRequests> {
public:
    bool includes(Envelope const& message) const noexcept override;
    bool try_count(Address grain, Envelope& request) override;
    Level level_in(std::uint32_t generation) noexcept override;
    std::uint32_t count_beyond_share(std::uint32_t generation, Envelope& ask) noexcept override;

private:
    // The id of a request's caller. It is empty for inputs, and for a poll of several callers.
    using CallerId = std::optional<String>;

    struct GrainLevels {
        Level total = 0;
        std::map<CallerId, Level> by_caller;
    };
    struct Shard {
        Lock lock;
        std::map<std::uint32_t, GrainLevels> grains; // by generation
    };

    Shard& shard_of(std::uint32_t generation) { return shards_[generation % shards_.size()]; }
    void uncount(std::uint32_t generation, CallerId const& caller, Level level) noexcept;

    std::array<Shard, 16> shards_; // so that workers rarely contend for a lock
};

} // namespace janus::detail
