#include "net/network.hpp"

#include <fmt/format.h>

#include "actor/failure.hpp"
#include "net/flusher.hpp"
#include "net/net_metrics.hpp"
#include "net/node_network.hpp"
#include "task/until.hpp"
#include "transport/certificate_monitor.hpp"
#include "transport/open_file_limit.hpp"
#include "transport/tcp_net.hpp"
#include "transport/tls_stream.hpp"

namespace janus::detail {

namespace {

// This must be shorter than the idle timeout of servers, which is 5 s in Node.js.
constexpr std::int64_t max_pooled_ms = 3'000;

std::shared_ptr<Net> net_of(Runtime& runtime)
{
    if (runtime.sockets != nullptr) {
        return {runtime.sockets, [](Net*) {}};
    }
    if (runtime.executor() != nullptr) {
        fail_with(NetError::not_simulable{});
    }
    raise_open_file_limit();
    try {
        return open_tcp_net(PeerKind::any_host);
    } catch (std::runtime_error const& error) {
        fail_because(error.what());
    }
}

} // namespace

Network& Network::of_this_node()
{
    return current_cell().runtime->get<NodeNetwork>().start();
}

Network::Network(Runtime& node_runtime) : runtime(node_runtime), net(net_of(runtime)) {}

Warn Network::warning() const
{
    return [&log = runtime](std::string const& line) { log.warn("net: " + line); };
}

void Network::report_losers(SharedLimit limit, std::vector<ClientId> const& losers)
{
    if (!losers.empty()) {
        bool const is_memory =
            limit != SharedLimit::connections && limit != SharedLimit::open_files;
        runtime.get<NetMetrics>().connections_evicted.add(
            static_cast<double>(losers.size()), is_memory ? "memory" : "connection_limit");
        report_limit(limit, losers.front());
    }
}

void Network::report_limit(SharedLimit limit, std::optional<ClientId> loser)
{
    // A flood of refusals must not use up the rate that the node allows for all of its warnings.
    constexpr std::int64_t interval_ms = 10'000;
    constexpr std::array<std::string_view, 6> texts{
        "the connection limit is reached; raise it with `max_connections`",
        "the connection limit is reached; raise it with `ulimit -n`",
        "the partly received messages of all sockets take too much memory",
        "the request bodies take too much memory; the limit is a multiple of `max_body`",
        "the data that waits for slow clients takes too much memory",
        "the responses that are being received take too much memory"};
    auto const index = static_cast<std::size_t>(limit);
    std::int64_t const now = runtime.coarse_milliseconds();
    if (Deadline due = next_report_[index];
        now >= due && next_report_[index].compare_exchange_strong(due, now + interval_ms)) {
        warning()(loser ? fmt::format("{} (closed a connection of {})", texts[index], loser->text())
                        : std::string(texts[index]));
    }
}

std::shared_ptr<Certificates> Network::certificates_in(std::string const& folder)
{
    LockGuard const guard(lock_);
    auto& known = certificates_[folder];
    if (!known) {
        known = client_certificates(folder, warning());
        if (folder != "system") {
            runtime.get<CertificateMonitor>().watch(known, *net);
        }
    }
    return known;
}

Task<std::shared_ptr<Connection>> Network::dial(Destination to, Deadline deadline)
{
    if (to.host.empty() || to.host.find('\0') != to.host.npos || to.port < 0 || to.port > 65'535) {
        fail_with(NetError::BadUrl{});
    }
    auto const certificates = to.tls.empty() || !is_real() ? nullptr : certificates_in(to.tls);
    Completion<std::unique_ptr<Stream>> const dialled;
    net->connect(joined_address(to.host, std::to_string(to.port)),
                 [done = dialled.callback()](std::unique_ptr<Stream> stream, bool) {
                     done(std::move(stream));
                 });
    auto dialling = dialled.wait(deadline, WaitsFor::server);
    if (bool const is_over = co_await dialling; !is_over || dialled.result() == nullptr) {
        is_over ? fail_with(NetError::Unreachable{}) : fail_with(NetError::Timeout{});
    }
    if (certificates == nullptr) {
        co_return Connection::open(net, std::move(dialled.result()), runtime,
                                   Connection::Side::client);
    }
    SSL* const session = session_with(*certificates, to.host);
    if (session == nullptr) {
        fail_because("TLS: the host name is not valid in a certificate; use another name");
    }
    auto const made =
        Connection::open(net, secure(std::move(dialled.result()), session, certificates), runtime,
                         Connection::Side::client);
    made->set_reader(&current_cell());
    auto handshake = until([&] { return made->stream().unsent() == 0 || made->has_ended(); },
                           deadline, WaitsFor::server);
    if (bool const is_over = co_await handshake; !is_over) {
        fail_with(NetError::Timeout{});
    }
    if (made->has_ended() && made->stream().unsent() != 0) {
        fail_because(made->failure().empty() ? "TLS: the server closed the connection"
                                             : made->failure());
    }
    co_return made;
}

void Network::keep(Destination const& to, std::shared_ptr<Connection> connection)
{
    connection->set_reader(nullptr);
    connection->idle_since = runtime.coarse_milliseconds();
    LockGuard const guard(lock_);
    pool_.emplace_hint(pool_.lower_bound(to), to, std::move(connection)); // the newest first
    if (!std::exchange(is_sweep_scheduled_, true)) {
        net->after(0, [this] { drop_stale(); });
    }
}

void Network::drop_stale()
{
    LockGuard const guard(lock_);
    std::erase_if(pool_, [now = runtime.coarse_milliseconds()](auto const& one) {
        return one.second->has_input() || now - one.second->idle_since >= max_pooled_ms;
    });
    if ((is_sweep_scheduled_ = !pool_.empty())) {
        net->after(1'000, [this] { drop_stale(); });
    }
}

std::shared_ptr<Connection> Network::reuse(Destination const& to)
{
    LockGuard const guard(lock_);
    while (auto const found = pool_.extract(to)) {
        if (!found.mapped()->has_input()) {
            return found.mapped();
        }
    }
    return nullptr;
}

Flusher* Network::next_flusher()
{
    LockGuard const guard(lock_);
    if (flushers_.size() < runtime.worker_count()) {
        flushers_.push_back(&start_service<Flusher>(runtime));
    }
    return flushers_.empty() ? nullptr : flushers_[sockets_.size() % flushers_.size()];
}

void Network::add_acceptor(std::weak_ptr<Acceptor> acceptor)
{
    LockGuard const guard(lock_);
    std::erase_if(acceptors_, [](auto const& one) { return one.expired(); });
    acceptors_.push_back(std::move(acceptor));
}

std::vector<std::weak_ptr<Acceptor>> Network::acceptors()
{
    LockGuard const guard(lock_);
    return acceptors_;
}

void Network::add_socket(Address cell)
{
    LockGuard const guard(lock_);
    sockets_.emplace(cell.number, cell);
}

void Network::remove_socket(Address cell)
{
    LockGuard const guard(lock_);
    if (sockets_.erase(cell.number); sockets_.empty() && runtime.is_stopping()) {
        runtime.nudge();
    }
}

// Closes the sockets in batches, so that their clients do not all reconnect to another node at
// once.
void Network::close_sockets()
{
    constexpr std::int64_t pause = 20;
    auto const are_gone = [this] {
        LockGuard const guard(lock_);
        return sockets_.empty();
    };
    lock_.lock();
    auto const all = sockets_;
    lock_.unlock();
    std::int64_t const time = runtime.shutdown_milliseconds() / 2;
    Deadline const due = runtime.elapsed_milliseconds() + time;
    std::int64_t const batch = 200 + std::ssize(all) / (1 + time / 2 / pause);
    for (std::int64_t count = 0; auto const& [number, socket] : all) {
        post_signal_about(socket, Signal::Kind::halt, {});
        if (++count % batch == 0) {
            runtime.block_until(are_gone, runtime.elapsed_milliseconds() + pause);
        }
    }
    runtime.block_until(are_gone, due);
}

void Network::stop()
{
    net->stop();
}

void report_failure(std::string_view what, std::exception_ptr const& failure)
{
    current_cell().runtime->log().write(
        LogLevel::error, fmt::format("{} failed: {}", what, describe_failure(failure).text));
}

} // namespace janus::detail
