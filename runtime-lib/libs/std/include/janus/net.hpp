#pragma once
// TCP sockets, Janus's `std.net`; see docs/guides/sockets.md. Each socket has an owner, an actor
// that receives the incoming data as `NetEvent` messages. Await the tasks in an actor, a task or
// `main`. Durations are rounded down to whole milliseconds.

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>

#include <boost/core/nvp.hpp>

#include <janus/actor_ref.hpp>
#include <janus/bytes.hpp>
#include <janus/detail/values/components.hpp>
#include <janus/error.hpp>
#include <janus/result.hpp>
#include <janus/task.hpp>
#include <janus/values/language/function.hpp>
#include <janus/values/time_values.hpp>
#include <janus/values/variant.hpp>

namespace janus {

/// The reason why a network operation failed. It has the shape of a generated `error` type.
struct NetError {
#define JANUS_PLAIN_CASE(Name)                                         \
    struct Name {                                                      \
        friend bool operator==(Name const&, Name const&) = default;    \
        template <class Archive> void serialize(Archive&, unsigned) {} \
    }
    /// The URL, host or port is invalid.
    JANUS_PLAIN_CASE(BadUrl);
    /// The host name was not found, or the connection could not be established.
    JANUS_PLAIN_CASE(Unreachable);
    /// The operation exceeded its time limit.
    JANUS_PLAIN_CASE(Timeout);
    /// Another socket is already listening on the port.
    JANUS_PLAIN_CASE(AddressInUse);
    /// The program runs in a simulation that has no simulated network.
    JANUS_PLAIN_CASE(not_simulable);
#undef JANUS_PLAIN_CASE
    /// Any other failure, described by `message`.
    struct Failed {
        String message; ///< A description of the failure for people to read.
        friend bool operator==(Failed const&, Failed const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("message", message);
        }
    };
    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t {
        BadUrl,
        Unreachable,
        Timeout,
        AddressInUse,
        not_simulable,
        Failed
    };

    /// Holds the current case.
    Variant<BadUrl, Unreachable, Timeout, AddressInUse, not_simulable, Failed> value;

    /// Returns the message of `Failed`, or else the name of the case.
    String message() const;
    friend bool operator==(NetError const&, NetError const&) = default;
};

template <> struct type_info<NetError> {
    static constexpr std::string_view name = "NetError";
    static constexpr bool may_skip_defaults = true;
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 6> cases{
        "BadUrl", "Unreachable", "Timeout", "AddressInUse", "not_simulable", "Failed"};
};

/// A task that yields a `T` or a `NetError`.
template <class T = void> using NetTask = Task<Result<T, NetError>>;

/// A message that a socket sends to its owner.
struct NetEvent {
    /// A line or a WebSocket text message has arrived. It is always valid UTF-8.
    struct Text {
        String text; ///< The content of the line or message.
        friend bool operator==(Text const&, Text const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("text", text);
        }
    };
    /// A binary message has arrived, or some bytes if the framing is `raw`.
    struct Binary {
        Bytes data; ///< The bytes that arrived.
        friend bool operator==(Binary const&, Binary const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("data", data);
        }
    };
    /// The peer has finished sending. Only a socket with the option `half_open` reports this.
    struct Eof {
        friend bool operator==(Eof const&, Eof const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    /// The socket has closed, and no event follows. `code` is a WebSocket close code (RFC 6455,
    /// section 7.4) for every kind of socket.
    struct Closed {
        String reason;         ///< A description of why the socket closed.
        std::int64_t code = 0; ///< The WebSocket close code.
        friend bool operator==(Closed const&, Closed const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("reason", reason);
            archive& boost::serialization::make_nvp("code", code);
        }
    };
    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t { Text, Binary, Eof, Closed };
    /// Holds the current case.
    Variant<Text, Binary, Eof, Closed> value;

    friend bool operator==(NetEvent const&, NetEvent const&) = default;
};

template <> struct type_info<NetEvent> {
    static constexpr std::string_view name = "NetEvent";
    static constexpr bool may_skip_defaults = true;
    static constexpr std::array<std::string_view, 4> cases{"Text", "Binary", "Eof", "Closed"};
    // Unhandled events are not logged, because a client could flood the log.
    static constexpr bool may_be_ignored = true;
    // The owner of a socket may be on another node.
    static WireMessage const wire;
};

/// How a byte stream is divided into messages.
struct NetFraming {
    /// Each message is a line of UTF-8 that ends with LF or CRLF.
    struct lines {
        friend bool operator==(lines const&, lines const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    /// Each message is preceded by its length, a big-endian integer of `_0` bytes (1 to 8).
    struct length {
        std::int64_t _0 = 0; ///< The size of the length prefix in bytes.
        friend bool operator==(length const&, length const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("0", _0);
        }
    };
    /// Bytes are delivered as they arrive, in pieces of at most 64 KiB.
    struct raw {
        friend bool operator==(raw const&, raw const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t { lines, length, raw };
    /// Holds the current case.
    Variant<lines, length, raw> value;

    friend bool operator==(NetFraming const&, NetFraming const&) = default;
};

template <> struct type_info<NetFraming> {
    static constexpr std::string_view name = "NetFraming";
    static constexpr bool may_skip_defaults = true;
    static constexpr std::array<std::string_view, 3> cases{"lines", "length", "raw"};
};

/// What `NetSocket::send` does when the send queue is full: `close` aborts the connection,
/// `drop_oldest` discards queued messages, and `wait` pauses the sender before its next message.
enum class NetSlow : std::uint8_t { close, drop_oldest, wait };

template <> struct type_info<NetSlow> {
    static constexpr std::string_view name = "NetSlow";
    static constexpr std::array<EnumCase<NetSlow>, 3> cases{{{NetSlow::close, "close"},
                                                             {NetSlow::drop_oldest, "drop_oldest"},
                                                             {NetSlow::wait, "wait"}}};
};

namespace detail {
class Acceptor;
class Outbox;
} // namespace detail

/// A handle of a connection. Copies refer to the same socket, and any thread may use them. When a
/// grain sends or closes, the effect is delayed until its turn is committed. Messages that are sent
/// to a closed socket are dropped.
class NetSocket {
public:
    /// Creates a handle that behaves like a closed socket.
    NetSocket() = default;
    /// Used by the runtime.
    explicit NetSocket(std::shared_ptr<detail::Outbox> outbox) : outbox_(std::move(outbox)) {}

    /// Queues a text message without waiting. Panics if the message is too long for the length
    /// prefix of the framing.
    void send(String const& text) const;
    /// Queues a binary message under the same rules.
    void send(Bytes const& data) const;
    /// Queues a server-sent event with a name and an id. Other kinds of socket send only `data`.
    void send_event(String const& name, String const& data, String const& id = {}) const;
    /// Waits until the operating system has accepted all queued data. Yields false if the socket is
    /// closed.
    Task<bool> flush() const;
    /// Closes the socket after the queued messages. A WebSocket sends `code` and `reason`.
    void close(std::int64_t code = 1'000, String const& reason = {}) const;
    /// Finishes sending after the queued messages, but keeps receiving.
    void finish() const;
    /// Resets the connection at once and discards the queued messages.
    void abort() const;

    /// Returns whether the socket still accepts messages for sending.
    bool is_open() const;
    /// Returns the peer's address as `host:port`.
    String address() const;
    /// Returns the negotiated subprotocol of a WebSocket, or an empty string.
    String protocol() const;

    /// Returns the text that `println` shows.
    String to_text() const { return "Socket(" + address() + ")"; }
    friend bool operator==(NetSocket const&, NetSocket const&) = default;

private:
    friend std::hash<NetSocket>;
    std::shared_ptr<detail::Outbox> outbox_;
};

/// A function that returns the owner of a new socket. If it fails, the socket is closed; a server
/// logs the error, and a client returns it.
using NetAccept = Function<Task<Result<ActorRef<NetEvent>, Error>>(NetSocket)>;

/// A handle of a listening port. The port stays open until `stop` is called or the caller of
/// `net_listen` ends. Any thread may use the handle.
class NetListener {
public:
    /// Creates a handle without a port.
    NetListener() = default;
    /// Used by the runtime.
    explicit NetListener(std::shared_ptr<detail::Acceptor> acceptor)
        : acceptor_(std::move(acceptor))
    {}

    /// Returns the port number, which the system has chosen if 0 was requested.
    std::int64_t port() const;
    /// Stops accepting connections. Sockets that were already accepted stay open.
    void stop() const;

    /// Returns the text that `println` shows.
    String to_text() const;
    friend bool operator==(NetListener const&, NetListener const&) = default;

private:
    std::shared_ptr<detail::Acceptor> acceptor_;
};

/// The default capacity of a socket's send queue, in bytes.
inline constexpr std::int64_t default_outbox = 256 * 1024;
/// The default size limit of a received message, in bytes.
inline constexpr std::int64_t default_max_message = 1024 * 1024;
/// The default limit of open connections on one port.
inline constexpr std::int64_t default_max_connections = 50'000;

/// The settings of `net_listen`.
struct NetListenOptions {
    /// How the byte stream is divided into messages.
    NetFraming framing = {NetFraming::lines{}};
    /// The local address to listen on. `::` means all addresses.
    String address = "::";
    /// The folder with the server's certificate and key, or empty for plain TCP.
    String tls = {};
    /// What `NetSocket::send` does when the send queue is full.
    NetSlow slow = NetSlow::close;
    /// The capacity of each socket's send queue, in bytes.
    std::int64_t outbox = default_outbox;
    /// A received message with more bytes than this closes the socket.
    std::int64_t max_message = default_max_message;
    /// A socket is closed after receiving nothing for this long. Zero means no limit.
    Duration idle = {};
    /// Whether a socket stays open for sending after the peer has finished sending.
    bool half_open = false;
    /// At this limit idle connections are evicted. If none is idle, new connections are refused.
    std::int64_t max_connections = default_max_connections;
};

/// The settings of `net_connect`.
struct NetConnectOptions {
    /// How the byte stream is divided into messages.
    NetFraming framing = {NetFraming::lines{}};
    /// A folder of certificates, `system` for the system's authorities, or empty for plain TCP.
    String tls = {};
    /// What `NetSocket::send` does when the send queue is full.
    NetSlow slow = NetSlow::close;
    /// The capacity of the socket's send queue, in bytes.
    std::int64_t outbox = default_outbox;
    /// A received message with more bytes than this closes the socket.
    std::int64_t max_message = default_max_message;
    /// The socket is closed after receiving nothing for this long. Zero means no limit.
    Duration idle = {};
    /// Whether the socket stays open for sending after the peer has finished sending.
    bool half_open = false;
    /// The time limit for connecting, including the TLS handshake.
    Duration timeout = seconds(30);
};

/// Starts to listen on a TCP port, and calls `accept` for each connection. Port 0 selects a free
/// port. `accept` runs on the caller's strand, so it may share variables with the caller.
/// Fails with `AddressInUse`, with `BadUrl` if the port is out of range, and with `Failed` if the
/// address, the certificates or the framing cannot be used.
JANUS_NEEDS_NET NetTask<NetListener> net_listen(std::int64_t port, NetAccept accept,
                                                NetListenOptions options = {});
/// Opens a TCP connection, and calls `accept` to get the owner of its socket.
/// Fails with `Unreachable` or `Timeout`, with `BadUrl` if the host or port is invalid, and with
/// `Failed` if TLS or `accept` fails.
JANUS_NEEDS_NET NetTask<NetSocket> net_connect(String host, std::int64_t port, NetAccept accept,
                                               NetConnectOptions options = {});

} // namespace janus

template <> struct std::hash<janus::NetSocket> {
    std::size_t operator()(janus::NetSocket const& socket) const noexcept
    {
        return std::hash<void const*>()(socket.outbox_.get());
    }
};
