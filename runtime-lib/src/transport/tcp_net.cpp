#include "transport/tcp_net.hpp"

#include <list>
#include <optional>

#include <boost/asio/connect.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <netinet/tcp.h>

#include <janus/seams.hpp>

#include "seams/lock.hpp"
#include "seams/work_thread.hpp"

namespace janus::detail {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

std::string joined_address(std::string const& host, std::string const& port)
{
    return (host.find(':') == host.npos ? host : '[' + host + ']') + ':' + port;
}

// Shared by a stream and the operations under way; the last of them closes it.
class Connection : public std::enable_shared_from_this<Connection> {
public:
    explicit Connection(tcp::socket socket)
        : socket_(std::move(socket)), handle_(socket_.native_handle())
    {
        // Else a path that has died holds unconfirmed bytes for a quarter of an hour.
        int const patience = 10'000, on = 1; // milliseconds
        ::setsockopt(handle_, IPPROTO_TCP, TCP_USER_TIMEOUT, &patience, sizeof patience);
        ::setsockopt(handle_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        ::fcntl(handle_, F_SETFD, FD_CLOEXEC);
    }

    void read(Stream::Received received)
    {
        received_ = std::move(received);
        on_its_thread(&Connection::read_next);
    }

    void write(std::string_view bytes)
    {
        LockGuard const guard(lock_);
        if (unsent_.empty()) {
            bytes.remove_prefix(send(bytes));
            if (!bytes.empty()) {
                on_its_thread(&Connection::write_rest);
            }
        }
        unsent_ += bytes;
    }

    // The mark keeps the network's thread asleep meanwhile.
    bool poll(std::function<bool()> const& goes_on)
    {
        set_low_water_mark(4'096);
        bool has_come = false;
        while (!has_come && goes_on()) {
            has_come = receive();
        }
        set_low_water_mark(1);
        return receive() || has_come;
    }

    // Ends the read that waits.
    void close()
    {
        is_closed_.store(true, std::memory_order_release);
        ::shutdown(handle_, SHUT_RD);
    }

private:
    void on_its_thread(void (Connection::*step)())
    {
        asio::post(socket_.get_executor(), [self = shared_from_this(), step] { (*self.*step)(); });
    }

    void read_next()
    {
        receive();
        if (!is_closed_.load(std::memory_order_acquire)) {
            socket_.async_wait(tcp::socket::wait_read,
                               [self = shared_from_this()](error_code) { self->read_next(); });
        }
    }

    // False if nothing has come.
    bool receive()
    {
        LockGuard const guard(read_lock_);
        auto const got = ::recv(handle_, buffer_.data(), buffer_.size(), MSG_DONTWAIT);
        if ((got < 0 && (errno == EAGAIN || errno == EINTR)) ||
            (got > 0 ? is_closed_.load(std::memory_order_acquire) : is_closed_.exchange(true))) {
            return false;
        }
        std::size_t const size = got < 0 ? 0 : static_cast<std::size_t>(got);
        received_({buffer_.data(), size});
        if (size == buffer_.size() && size < std::size_t{256} << 10) {
            buffer_.resize(size * 2);
        }
        return true;
    }

    void set_low_water_mark(int bytes)
    {
        ::setsockopt(handle_, SOL_SOCKET, SO_RCVLOWAT, &bytes, sizeof bytes);
    }

    // How many are gone; all, if the connection is: its reader learns of that.
    std::size_t send(std::string_view bytes)
    {
        auto const sent = ::send(handle_, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
        if (sent >= 0 || errno == EAGAIN || errno == EINTR) {
            return sent < 0 ? 0 : static_cast<std::size_t>(sent);
        }
        ::shutdown(handle_, SHUT_RDWR);
        return bytes.size();
    }

    void write_rest()
    {
        LockGuard const guard(lock_);
        sent_ += send(std::string_view(unsent_).substr(sent_));
        if (sent_ >= unsent_.size() / 2) {
            unsent_.substr(std::exchange(sent_, 0)).swap(unsent_);
        }
        if (!unsent_.empty()) {
            socket_.async_wait(tcp::socket::wait_write,
                               [self = shared_from_this()](error_code) { self->write_rest(); });
        }
    }

    tcp::socket socket_;
    int const handle_;
    std::atomic<bool> is_closed_{false};
    Lock read_lock_;
    Stream::Received received_;
    std::vector<char> buffer_ = std::vector<char>(4'096);

    Lock lock_;
    std::string unsent_;
    std::size_t sent_ = 0; // of those
};

class TcpStream final : public Stream {
public:
    explicit TcpStream(tcp::socket socket)
        : connection_(std::make_shared<Connection>(std::move(socket)))
    {}
    ~TcpStream() override { connection_->close(); }
    void read(Received received) override { connection_->read(std::move(received)); }
    void write(std::string_view bytes) override { connection_->write(bytes); }
    bool poll(std::function<bool()> const& goes_on) override { return connection_->poll(goes_on); }

private:
    std::shared_ptr<Connection> const connection_;
};

class TcpNet final : public Net {
public:
    TcpNet()
    {
        thread_.emplace([this] { return context_.run() != 0; });
    }
    ~TcpNet() override { stop(); }

    std::string listen(std::string const& address, Accepted accepted) override
    try {
        auto const [host, port] = split_address(address);
        tcp::endpoint at =
            *tcp::resolver(context_).resolve(host, port, tcp::resolver::passive).begin();
        tcp::acceptor& acceptor = acceptors_.emplace_back(context_);
        error_code error;
        if (acceptor.open(at.protocol(), error); error && at.address().is_unspecified()) {
            at.address(asio::ip::address_v4::any()); // the machine has no IPv6
            acceptor.open(at.protocol());
        }
        acceptor.set_option(asio::ip::v6_only(false), error);
        acceptor.set_option(tcp::acceptor::reuse_address(true));
        ::fcntl(acceptor.native_handle(), F_SETFD, FD_CLOEXEC);
        acceptor.bind(at);
        acceptor.listen();
        at = acceptor.local_endpoint();
        after(0, [this, &acceptor, accepted] { accept(acceptor, accepted); });
        return joined_address(at.address().to_string(), std::to_string(at.port()));
    } catch (boost::system::system_error const& error) {
        throw ClusterError("cannot listen on '" + address + "': " + error.code().message() +
                           "\nChoose another address; port 0 is any free one.");
    }

    void connect(std::string const& address, Connected connected) override
    {
        after(0, [=, this] {
            auto const [host, port] = split_address(address);
            resolver_.async_resolve(host, port, tcp::resolver::numeric_service,
                                    [=, this](error_code, tcp::resolver::results_type found) {
                                        dial(found, connected);
                                    });
        });
    }

    void after(std::int64_t milliseconds, std::function<void()> call) override
    {
        if (milliseconds == 0) {
            return asio::post(context_, std::move(call));
        }
        auto const timer =
            std::make_shared<asio::steady_timer>(context_, std::chrono::milliseconds(milliseconds));
        timer->async_wait([timer, call = std::move(call)](error_code) { call(); });
    }

    void stop() override
    {
        context_.stop();
        thread_.reset();
        acceptors_.clear();
    }

private:
    void accept(tcp::acceptor& acceptor, Accepted const& accepted)
    {
        acceptor.async_accept([=, this, &acceptor](error_code error, tcp::socket socket) {
            if (!error) {
                accepted(std::make_unique<TcpStream>(std::move(socket)));
            }
            // At the limit of open files it would fail again at once.
            after(error ? 100 : 0, [=, this, &acceptor] { accept(acceptor, accepted); });
        });
    }

    void dial(tcp::resolver::results_type const& found, Connected const& connected)
    {
        auto const socket = std::make_shared<tcp::socket>(context_);
        after(2'000, [waiting = std::weak_ptr(socket)] {
            if (error_code ignored; auto const late = waiting.lock()) {
                late->close(ignored);
            }
        });
        asio::async_connect(*socket, found, [=](error_code error, tcp::endpoint const&) {
            connected(error ? nullptr : std::make_unique<TcpStream>(std::move(*socket)),
                      error == asio::error::connection_refused);
        });
    }

    asio::io_context context_{1};
    asio::executor_work_guard<asio::io_context::executor_type> const work_{context_.get_executor()};
    tcp::resolver resolver_{context_};
    std::list<tcp::acceptor> acceptors_;
    std::optional<WorkThread> thread_;
};

} // namespace

std::unique_ptr<Net> open_tcp_net()
{
    return std::make_unique<TcpNet>();
}

std::pair<std::string, std::string> split_address(std::string const& address)
{
    std::size_t const colon = address.rfind(':');
    std::string const port = colon == address.npos ? "" : address.substr(colon + 1);
    if (port.empty() || port.size() > 5 || port.find_first_not_of("0123456789") != port.npos ||
        std::stoi(port) > 65'535) {
        return {};
    }
    bool const has_brackets = address.starts_with('[') && address[colon - 1] == ']';
    return {has_brackets ? address.substr(1, colon - 2) : address.substr(0, colon), port};
}

bool is_loopback(std::string const& address)
{
    return asio::ip::make_address(split_address(address).first).is_loopback();
}

std::string reachable_address(std::string const& address)
{
    auto const [host, port] = split_address(address);
    if (!asio::ip::make_address(host).is_unspecified()) {
        return address;
    }
    if (char const* const pod = std::getenv("POD_IP")) {
        return joined_address(pod, port);
    }
    // Connecting a UDP socket sends nothing, but chooses the route.
    asio::io_context context;
    for (char const* const far : {"192.0.2.1", "2001:db8::1"}) {
        asio::ip::udp::socket socket(context);
        error_code error;
        if (socket.connect({asio::ip::make_address(far), 9}, error); !error) {
            return joined_address(socket.local_endpoint().address().to_string(), port);
        }
    }
    throw ClusterError("this machine has no default route that would tell its address\n"
                       "Say with --advertise HOST:PORT where the other nodes reach it.");
}

} // namespace janus::detail
