#pragma once
// Frames: what nodes say to each other, as records with named fields, so that versions may differ.
// On a stream a frame is its length (32 bits, little endian), its kind (8 bits) and its content.
// Reading foreign bytes is safe. Any thread; one thread uses a reader.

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
#include <janus/values/exit_reason.hpp>

#include "message/grain_directory.hpp"
#include "wire/references.hpp"

namespace janus::detail {

enum class FrameKind : std::uint8_t {
    hello = 1, // the first one of either side
    received,  // how many bytes of the kinds from `message` on have come
    probe,     // on connections of their own
    message,
    reply,
    signal,
    control,
    mailbox,
    types,
    cancel,
    piece // of the frames that are too large to be sent at once
};

constexpr bool is_counted(FrameKind kind) noexcept
{
    return kind >= FrameKind::message;
}

struct Hello {
    static constexpr FrameKind kind = FrameKind::hello;

    // The versions of the frames that the node speaks; a pair uses the newest that both do. So that
    // nodes can be replaced one by one, whoever raises `version` keeps speaking the one before.
    std::uint32_t version = 1;
    std::uint32_t oldest_version = 1;
    String cluster;
    std::uint64_t node = 0;
    std::uint64_t to = 0;       // another node may have the address by now
    std::uint64_t attempt = 0;  // rises; the hello of an earlier one may come later
    bool probes = false;        // the connection is for those
    std::uint64_t received = 0; // bytes of the other side, over all streams
    std::uint64_t types = 0;    // a digest of the messages that this node knows

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("version", version);
        archive& boost::serialization::make_nvp("oldest_version", oldest_version);
        archive& boost::serialization::make_nvp("cluster", cluster);
        archive& boost::serialization::make_nvp("node", node);
        archive& boost::serialization::make_nvp("to", to);
        archive& boost::serialization::make_nvp("attempt", attempt);
        archive& boost::serialization::make_nvp("probes", probes);
        archive& boost::serialization::make_nvp("received", received);
        archive& boost::serialization::make_nvp("types", types);
    }
};

// Reason and remedy if this node has no version in common with the other; else empty.
std::string version_conflict(Hello const& other);

struct Received {
    static constexpr FrameKind kind = FrameKind::received;

    std::uint64_t count = 0;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("count", count);
    }
};

// Sent once by either side if their digests differ.
struct TypesFrame {
    static constexpr FrameKind kind = FrameKind::types;

    // Name, revision, and a hash of the fields.
    List<std::tuple<String, std::uint32_t, std::uint64_t>> types;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("types", types);
    }
};

struct MessageHead {
    static constexpr std::int64_t overdue = -1; // the delay of what its grain had in the mailbox

    ActorName to;
    String type;
    std::uint32_t revision = 0;
    List<ActorName> callers; // see remote_chain.hpp
    std::int64_t delay = 0;  // of a timer that moves with its grain, in milliseconds

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("to", to);
        archive& boost::serialization::make_nvp("type", type);
        archive& boost::serialization::make_nvp("revision", revision);
        archive& boost::serialization::make_nvp("callers", callers);
        archive& boost::serialization::make_nvp("delay", delay);
    }
};

struct ReplyFrame {
    static constexpr FrameKind kind = FrameKind::reply;

    std::uint64_t call = 0;
    Bytes content;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("call", call);
        archive& boost::serialization::make_nvp("content", content);
    }
};

// Nobody waits for the answer any more. It still comes.
struct CancelFrame {
    static constexpr FrameKind kind = FrameKind::cancel;

    std::uint64_t call = 0;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("call", call);
    }
};

// A signal between actors, see Signal.
struct SignalFrame {
    static constexpr FrameKind kind = FrameKind::signal;
    enum class What : std::uint8_t { monitor = 1, demonitor, link, unlink, down, exit, stop, kill };

    std::uint8_t what = 0;
    ActorName to;
    ActorName from;
    std::uint64_t monitor = 0; // numbered by who watches
    ExitReason reason;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("what", what);
        archive& boost::serialization::make_nvp("to", to);
        archive& boost::serialization::make_nvp("from", from);
        archive& boost::serialization::make_nvp("monitor", monitor);
        archive& boost::serialization::make_nvp("reason", reason);
    }
};

struct ControlFrame {
    static constexpr FrameKind kind = FrameKind::control;
    ActorName grain;
    GrainControl control;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("grain", grain);
        archive& boost::serialization::make_nvp("kind", control.kind);
        archive& boost::serialization::make_nvp("ticket", control.subscription);
        archive& boost::serialization::make_nvp("node", control.node);
        archive& boost::serialization::make_nvp("epoch", control.epoch);
        archive& boost::serialization::make_nvp("reason", control.reason);
    }
};

struct MailboxFrame {
    static constexpr FrameKind kind = FrameKind::mailbox;
    ActorName actor;
    bool is_full = false;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("actor", actor);
        archive& boost::serialization::make_nvp("is_full", is_full);
    }
};

// A question or its answer, see Probes.
struct ProbeFrame {
    static constexpr FrameKind kind = FrameKind::probe;
    std::uint64_t view = 0;
    Bytes membership;      // if the other side may be behind
    std::int64_t sent = 0; // on the asker's clock
    bool grants_lease = false;
    bool confirms = false;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("view", view);
        archive& boost::serialization::make_nvp("roster", membership);
        archive& boost::serialization::make_nvp("sent", sent);
        archive& boost::serialization::make_nvp("promises", grants_lease);
        archive& boost::serialization::make_nvp("confirms", confirms);
    }
};

// `head` is an encoded MessageHead; empty if it is that of the message before.
void append_message(std::string& frames, std::string_view head, std::string_view content);
std::string framed(FrameKind kind, std::string_view content);

template <class F> std::string to_frame(F const& frame)
{
    return framed(F::kind, encode(frame).unwrap());
}

struct Frame {
    FrameKind kind;
    std::string_view content; // until the next call of the reader

    std::size_t size() const noexcept { return 5 + content.size(); }
    template <class F> Option<F> as() const
    {
        return kind == F::kind ? decode<F>(content) : Option<F>();
    }
};

// Finds the frames in a stream. It keeps no more than has come, whatever a length promises.
class FrameReader {
public:
    // Of a whole frame. A stranger may send less than a member.
    static constexpr std::size_t max_handshake_frame = 4'096;
    static constexpr std::size_t max_probe_frame = std::size_t{4} << 20;
    static constexpr std::size_t max_member_frame = std::size_t{65} << 20;

    void allow(std::size_t largest) noexcept { largest_ = largest; }
    void add(std::string_view piece);
    std::optional<Frame> next();
    // What has come and is not read.
    std::string rest() const { return bytes_.substr(read_); }
    // A frame was too long: nothing after it can be read.
    bool failed() const noexcept { return failed_; }

private:
    std::string bytes_;
    std::size_t read_ = 0;
    std::size_t largest_ = max_handshake_frame;
    bool failed_ = false;
};

} // namespace janus::detail
