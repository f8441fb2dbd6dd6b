#pragma once
// The frames that nodes exchange. On a stream, a frame consists of its length (32 bits, little
// endian), its kind (8 bits) and its content. Decoding untrusted bytes is safe. A FrameReader is
// not thread-safe.
//
// The content is a record with named fields. A receiver skips the fields that it does not know, and
// an absent field has its default. docs/internals/formats.md has the rules for changing a frame.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include <boost/core/nvp.hpp>

#include <janus/bytes.hpp>
#include <janus/codec.hpp>
#include <janus/list.hpp>
#include <janus/string.hpp>
#include <janus/values/errors/exit_reason.hpp>

#include "codec/encoded_fields.hpp"
#include "message/grain_directory.hpp"
#include "wire/record_fields.hpp"
#include "wire/references.hpp"

/// Makes a record the frame of the given FrameKind, and defines `serialize` for the listed fields.
#define JANUS_FRAME(frame_kind, ...)                         \
    static constexpr FrameKind kind = FrameKind::frame_kind; \
    JANUS_FIELDS(__VA_ARGS__)

namespace janus::detail {

/// Identifies the record in a frame. The values are sent, so a new kind must come last.
enum class FrameKind : std::uint8_t {
    hello = 1, // the handshake, which each side sends first
    received,  // acknowledges the bytes of `message` and all later kinds; also the heartbeat
    probe,     // sent on dedicated connections
    message,
    reply,
    signal,
    control,
    mailbox,
    types,
    cancel,
    piece, // a part of a frame that is too large to send at once
    watch,
    ended,
    exchange,         // see rebalancing/load_balancer.hpp
    group_candidates, // this kind and the next seven are defined in group/group_frames.hpp
    group_members,
    group_publish,
    group_query,
    group_ack,
    group_message,
    group_keys,
    group_list,
    start_actor, // this kind and the next two are in actor_frames.hpp
    child_command,
    actor_report,
    session,       // see session/sessions.hpp
    inspection,    // see admin/inspector.hpp
    client_status, // this kind and the next four are in client/client_frames.hpp
    client_locate,
    client_release,
    client_describe,
    client_description,
    revoke_cached, // this kind and the next are in placement/drain.hpp
    release_cached,
    client_find, // this kind and the next are in client/client_frames.hpp
    client_found,
    withdrawal,
    call_check,  // see deadlock_check.hpp
    arrival,     // see actor_frames.hpp
    ack_request, // has no content, and asks for a prompt acknowledgement
};

/// Returns whether frames of this kind are acknowledged, and sent again after a reconnect.
constexpr bool is_counted(FrameKind kind) noexcept
{
    return kind >= FrameKind::message;
}

// -- The records

/// The handshake, which is the first frame in each direction.
struct Hello {
    /// The range of wire versions that the node supports. Two nodes use the newest version that
    /// they share. A release that raises `version` must keep supporting the previous version, so
    /// that nodes can be upgraded one by one.
    std::uint32_t version = 3;
    std::uint32_t oldest_version = 3;
    String cluster;
    std::uint64_t node = 0;
    std::uint64_t to = 0;       // the intended node, because addresses are reused
    std::uint64_t attempt = 0;  // increases, so that a late handshake can be ignored
    bool probes = false;        // whether this connection is for probes
    std::uint64_t received = 0; // bytes received from the other node, over all streams
    std::uint64_t types = 0;    // a digest of the messages that this node knows

    /// Only a client sets these two. It numbers its links to a node in rising order, and sends the
    /// number 0 if it merely wants to know which node has an address.
    std::uint64_t link = 0;
    bool resumes = false; // the link has had a connection before
    /// Only the reply to a client sets these two.
    bool has_expired = false; // this node does not have the link
    String refusal = {};      // why the node does not accept the client
    JANUS_FRAME(hello, version, oldest_version, cluster, node, to, attempt, probes, received, types,
                link, resumes, has_expired, refusal)
};

/// Returns a reason and a hint if the nodes have no version in common, and else an empty string.
std::string version_conflict(Hello const& other);

/// Acknowledges the total number of bytes in the counted frames that have arrived.
struct Received {
    std::uint64_t count = 0;
    JANUS_FRAME(received, count)
};

/// Each side sends this once if the digests in the handshakes differ.
struct TypesFrame {
    /// Name, revision, and a hash of the fields.
    List<std::tuple<String, std::uint32_t, std::uint64_t>> types;
    JANUS_FRAME(types, types)
};

/// One link in the chain of a request's callers; see deadlock_check.hpp.
struct ChainedCaller {
    ActorName actor = {};           // empty for a post
    bool is_post = false;           // the chain begins with the delivery of a post
    bool is_sender_stalled = false; // see PostDelivery
    /// The call through which the chain has left the caller's node: the node that received it, and
    /// its number. Both are 0 if that call is the message's own request.
    std::uint64_t callee = 0;
    std::uint64_t call = 0;

    friend bool operator==(ChainedCaller const&, ChainedCaller const&) = default;
    JANUS_NUMBERED_FIELDS(actor, is_post, is_sender_stalled, callee, call)
};

/// Precedes the content of a message, and names its receiver and its type.
struct MessageHead {
    ActorName to;
    String type; // see `wire_names_of`
    std::uint32_t revision = 0;
    List<ChainedCaller> callers;
    bool is_transferred = false;  // from the mailbox of a migrating grain
    bool is_admitted = false;     // `try_send` has accepted the message, so it must not be refused
    std::uint64_t withdrawal = 0; // the message's number if it can be withdrawn; see Withdrawals

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("to", to);
        archive& boost::serialization::make_nvp("type", type);
        archive& boost::serialization::make_nvp("revision", revision);
        archive& boost::serialization::make_nvp("callers", callers);
        archive& boost::serialization::make_nvp("transferred", is_transferred);
        archive& boost::serialization::make_nvp("admitted", is_admitted);
        archive& boost::serialization::make_nvp("withdrawal", withdrawal);
    }
};

/// Carries the encoded reply to a call.
struct ReplyFrame {
    std::uint64_t call = 0;
    Bytes content;
    JANUS_FRAME(reply, call, content)
};

/// Reports that the caller has stopped waiting. The reply is still sent.
struct CancelFrame {
    std::uint64_t call = 0;
    JANUS_FRAME(cancel, call)
};

/// Reports that a timer's message has been withdrawn, or that it no longer can be.
struct WithdrawalFrame {
    std::uint64_t message = 0; // see `MessageHead::withdrawal`
    bool is_withdrawn = false;
    JANUS_FRAME(withdrawal, message, is_withdrawn)
};

/// A signal between actors, see Signal.
struct SignalFrame {
    enum class What : std::uint8_t { monitor = 1, demonitor, link, unlink, down, exit, stop, kill };

    std::uint8_t what = 0;
    ActorName to;
    ActorName from;
    std::uint64_t monitor = 0; // the number that the watcher's node assigned
    ExitReason reason;
    JANUS_FRAME(signal, what, to, from, monitor, reason)
};

/// Carries a control message to a grain's route on the other node.
struct ControlFrame {
    static constexpr FrameKind kind = FrameKind::control;
    ActorName grain;
    GrainControl control;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("grain", grain);
        archive& boost::serialization::make_nvp("kind", control.kind);
        archive& boost::serialization::make_nvp("exchange", control.exchange);
        archive& boost::serialization::make_nvp("node", control.node);
        archive& boost::serialization::make_nvp("epoch", control.epoch);
        archive& boost::serialization::make_nvp("reason", control.reason);
        archive& boost::serialization::make_nvp("only_if_hosted", control.only_if_hosted);
        archive& boost::serialization::make_nvp("activates", control.activates);
        archive& boost::serialization::make_nvp("is_target_too_old", control.is_target_too_old);
        archive& boost::serialization::make_nvp("is_requested", control.is_requested);
        archive& boost::serialization::make_nvp("revision", control.revision);
        archive& boost::serialization::make_nvp("bytes", control.bytes);
        archive& boost::serialization::make_nvp("layout", control.layout);
        archive& boost::serialization::make_nvp("proposes_host", control.proposes_host);
        archive& boost::serialization::make_nvp("load", control.load);
        archive& boost::serialization::make_nvp("failed_on", control.failed_on);
        archive& boost::serialization::make_nvp("was_activated", control.was_activated);
        archive& boost::serialization::make_nvp("is_probe", control.is_probe);
        archive& boost::serialization::make_nvp("has_caller", control.has_caller);
    }
};

/// Reports the state of a mailbox to a node that sends to it.
struct MailboxFrame {
    enum State : std::uint8_t {
        not_full,
        overfilled, // `try_send` is refused, and senders pause
        full        // only `try_send` is refused
    };

    ActorName actor;
    std::uint8_t state = not_full;
    List<ActorName> stages = {}; // see `stages_after`
    JANUS_FRAME(mailbox, actor, state, stages)
};

/// Asks the actor's node to send an EndedFrame as soon as the actor has ended.
struct WatchFrame {
    ActorName actor;
    JANUS_FRAME(watch, actor)
};

/// Reports that an actor of the sending node has ended for good.
struct EndedFrame {
    ActorName actor;
    JANUS_FRAME(ended, actor)
};

/// A probe or its reply; see FailureDetector.
struct ProbeFrame {
    std::uint64_t view = 0;
    Bytes membership;      // included if the other node may have an older view
    std::int64_t sent = 0; // nanoseconds on the prober's clock
    bool grants_lease = false;
    bool confirms = false;
    std::uint64_t view_digest = 0;
    std::uint64_t timeline = 0; // the store timeline that the view belongs to
    bool reaches_store = false;
    JANUS_FRAME(probe, view, membership, sent, grants_lease, confirms, view_digest, timeline,
                reaches_store)
};

// -- Writing and reading frames

/// Cuts off the text of an exit reason that would make its frame too large.
ExitReason shortened_for_frame(ExitReason reason);

/// Appends the frame of a message. `head` is an encoded MessageHead, or is empty to repeat the head
/// of the previous message.
void append_message(std::string& frames, std::string_view head, std::string_view content);
/// Returns `content` with the length and the kind before it.
std::string framed(FrameKind kind, std::string_view content);

/// Lets a test in a simulation change each record that is sent, as a newer Janus would.
inline std::string (*rewrite_sent_record)(FrameKind kind, std::string_view encoded) = nullptr;

/// Encodes a record as the content of a frame.
template <class T> std::string encode_for_frame(FrameKind kind, T const& record)
{
    std::string bytes = encode(record).unwrap();
    if (rewrite_sent_record != nullptr) [[unlikely]] {
        bytes = rewrite_sent_record(kind, bytes);
    }
    return bytes;
}

/// Returns the complete frame for a record that has a `kind`.
template <class F> std::string to_frame(F const& frame)
{
    return framed(F::kind, encode_for_frame(F::kind, frame));
}

/// A frame that has been received.
struct Frame {
    FrameKind kind;
    std::string_view content; // valid until the next call to the reader

    /// Returns the size on the stream, which includes the length and the kind.
    std::size_t size() const noexcept { return 5 + content.size(); }
    /// Decodes the content. Returns `none` if the frame is of another kind, or is damaged.
    template <class F> Option<F> as() const
    {
        return kind == F::kind ? decode_record<F>(content) : Option<F>();
    }
};

/// Splits a stream into frames. It allocates only for the bytes that have arrived, whatever length
/// a frame claims.
class FrameReader {
public:
    /// Limits on the size of a frame. An unauthenticated peer may send much less than a member.
    static constexpr std::size_t max_handshake_frame = 4'096;
    static constexpr std::size_t max_probe_frame = std::size_t{4} << 20;
    static constexpr std::size_t max_member_frame = std::size_t{65} << 20;

    /// Sets the size limit, which is `max_handshake_frame` at first.
    void allow(std::size_t largest) noexcept { largest_ = largest; }
    void add(std::string_view piece);
    /// Returns the next frame, or nothing if it is incomplete or the stream has failed.
    std::optional<Frame> next();
    /// Returns whether `next` needs no more bytes to return a frame or to fail.
    bool is_ready() const noexcept;
    std::size_t unread_bytes() const noexcept { return bytes_.size() - read_; }
    /// Returns how many bytes of the next frame have yet to arrive, or 0 if its length is not
    /// known.
    std::size_t missing_bytes() const noexcept;
    /// Returns whether a frame had an invalid length, which makes the rest of the stream
    /// unreadable.
    bool failed() const noexcept { return failed_; }

private:
    std::string bytes_;
    std::size_t read_ = 0;
    std::size_t largest_ = max_handshake_frame;
    bool failed_ = false;
};

} // namespace janus::detail
