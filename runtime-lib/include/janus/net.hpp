#pragma once
// Sockets: Janus's `std.net`. A socket belongs to an actor, which gets what comes as messages; see
// docs/guides/sockets.md. Times are in milliseconds. Awaited in an actor, a task or `main`.

#include <array>
#include <cstdint>
#include <memory>
#include <string_view>

#include <boost/core/nvp.hpp>

#include <janus/actor_ref.hpp>
#include <janus/bytes.hpp>
#include <janus/error.hpp>
#include <janus/result.hpp>
#include <janus/task.hpp>
#include <janus/values/function.hpp>
#include <janus/values/time_values.hpp>
#include <janus/values/variant.hpp>

namespace janus {

struct NetError {
#define JANUS_PLAIN_CASE(Name)                                         \
    struct Name {                                                      \
        friend bool operator==(Name const&, Name const&) = default;    \
        template <class Archive> void serialize(Archive&, unsigned) {} \
    }
    JANUS_PLAIN_CASE(BadUrl);
    JANUS_PLAIN_CASE(Unreachable);
    JANUS_PLAIN_CASE(Timeout);
    JANUS_PLAIN_CASE(AddressInUse);
    JANUS_PLAIN_CASE(not_simulable);
#undef JANUS_PLAIN_CASE
    struct Failed {
        String message;
        friend bool operator==(Failed const&, Failed const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("message", message);
        }
    };
    enum class Case : std::uint8_t {
        BadUrl,
        Unreachable,
        Timeout,
        AddressInUse,
        not_simulable,
        Failed
    };

    Variant<BadUrl, Unreachable, Timeout, AddressInUse, not_simulable, Failed> value;

    // What `Failed` says, else the name of the case.
    String message() const;
    friend bool operator==(NetError const&, NetError const&) = default;
};

template <> struct type_info<NetError> {
    static constexpr std::string_view name = "NetError";
    static constexpr bool is_error = true;
    static constexpr std::array<std::string_view, 6> cases{
        "BadUrl", "Unreachable", "Timeout", "AddressInUse", "not_simulable", "Failed"};
};

template <class T = void> using NetTask = Task<Result<T, NetError>>;

struct NetEvent {
    struct Text { // UTF-8
        String text;
        friend bool operator==(Text const&, Text const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("text", text);
        }
    };
    struct Binary {
        Bytes data;
        friend bool operator==(Binary const&, Binary const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("data", data);
        }
    };
    struct Eof { // with `half_open`: the other side sends no more
        friend bool operator==(Eof const&, Eof const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    struct Closed { // the last one; the codes are those of WebSocket
        String reason;
        std::int64_t code = 0;
        friend bool operator==(Closed const&, Closed const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("reason", reason);
            archive& boost::serialization::make_nvp("code", code);
        }
    };
    enum class Case : std::uint8_t { Text, Binary, Eof, Closed };
    Variant<Text, Binary, Eof, Closed> value;

    friend bool operator==(NetEvent const&, NetEvent const&) = default;
};

template <> struct type_info<NetEvent> {
    static constexpr std::string_view name = "NetEvent";
    static constexpr std::array<std::string_view, 4> cases{"Text", "Binary", "Eof", "Closed"};
    static constexpr bool may_be_ignored = true; // else any client could fill the log
};

// Where a message ends.
struct NetFraming {
    struct lines {
        friend bool operator==(lines const&, lines const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    struct length { // in so many bytes before it, the highest first
        std::int64_t _0 = 0;
        friend bool operator==(length const&, length const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("0", _0);
        }
    };
    struct raw {
        friend bool operator==(raw const&, raw const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    enum class Case : std::uint8_t { lines, length, raw };
    Variant<lines, length, raw> value;

    friend bool operator==(NetFraming const&, NetFraming const&) = default;
};

template <> struct type_info<NetFraming> {
    static constexpr std::string_view name = "NetFraming";
    static constexpr std::array<std::string_view, 3> cases{"lines", "length", "raw"};
};

// What a send does when the outbox is full.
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

// A handle; copies are the same socket. Any thread. What a grain sends leaves after its commit;
// what is sent after the end is dropped.
class NetSocket {
public:
    NetSocket() = default;
    explicit NetSocket(std::shared_ptr<detail::Outbox> outbox) : outbox_(std::move(outbox)) {}

    // Never waits. Panics if the framing cannot say its length.
    void send(String const& text) const;
    void send(Bytes const& data) const;
    // A server-sent event with a name; on other sockets only `data` is sent.
    void send_event(String const& name, String const& data, String const& id) const;
    // Until the network has taken everything; false if the socket is closed.
    Task<bool> flush() const;
    // Behind what was sent. After `finish` it reads on.
    void close(std::int64_t code = 1'000, String const& reason = {}) const;
    void finish() const;
    // At once, without a word.
    void abort() const;

    bool is_open() const;
    String address() const;  // of the other side: host:port
    String protocol() const; // the subprotocol of a WebSocket

    String to_text() const { return "Socket(" + address() + ")"; }
    friend bool operator==(NetSocket const&, NetSocket const&) = default;

private:
    friend std::hash<NetSocket>;
    std::shared_ptr<detail::Outbox> outbox_;
};

// Gives the owner. If it fails the socket is closed, and the log says why.
using NetAccept = Function<Task<Result<ActorRef<NetEvent>, Error>>(NetSocket)>;

// A handle. It listens until it is stopped, or who called `net_listen` ends. Any thread.
class NetListener {
public:
    NetListener() = default;
    explicit NetListener(std::shared_ptr<detail::Acceptor> acceptor)
        : acceptor_(std::move(acceptor))
    {}

    std::int64_t port() const;
    // Its sockets stay open.
    void stop() const;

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
    NetFraming framing = {};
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
    NetFraming framing = {};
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
NetTask<NetListener> net_listen(std::int64_t port, NetAccept accept, NetListenOptions options = {});
/// Opens a TCP connection, and calls `accept` to get the owner of its socket.
/// Fails with `Unreachable` or `Timeout`, with `BadUrl` if the host or port is invalid, and with
/// `Failed` if TLS or `accept` fails.
NetTask<NetSocket> net_connect(String host, std::int64_t port, NetAccept accept,
                               NetConnectOptions options = {});

/// Used by generated code. These functions have the parameters of Janus's `net.listen` and
/// `net.connect`, and pass them on as options.
namespace net_prelude {

NetTask<NetListener> listen(std::int64_t port, NetAccept accept, NetFraming framing, String address,
                            String tls, NetSlow slow, std::int64_t outbox, std::int64_t max_message,
                            std::int64_t idle_ms, bool half_open, std::int64_t max_connections);
NetTask<NetSocket> connect(String host, std::int64_t port, NetAccept accept, NetFraming framing,
                           String tls, NetSlow slow, std::int64_t outbox, std::int64_t max_message,
                           std::int64_t idle_ms, bool half_open, std::int64_t timeout_ms);

} // namespace net_prelude

} // namespace janus

template <> struct std::hash<janus::NetSocket> {
    std::size_t operator()(janus::NetSocket const& socket) const noexcept
    {
        return std::hash<void const*>()(socket.outbox_.get());
    }
};
