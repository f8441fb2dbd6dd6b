#include "net/acceptor.hpp"

#include "actor/pledge.hpp"
#include "transport/certificate_monitor.hpp"
#include "transport/open_file_limit.hpp"
#include "transport/tcp_net.hpp"
#include "transport/tls_stream.hpp"

namespace janus::detail {

std::shared_ptr<Acceptor> Acceptor::open(std::int64_t port, String const& address,
                                         String const& tls, std::int64_t max_connections)
{
    require(Pledge::net_listen);
    if (port < 0 || port > 65'535) {
        fail_with(NetError::BadUrl{});
    }
    Network& network = Network::of_this_node();
    auto const made = std::make_shared<Acceptor>(network);
    made->max_connections_ = static_cast<std::size_t>(std::max<std::int64_t>(max_connections, 1));
    if (network.is_real() && max_descriptors_of_port() < made->max_connections_) {
        made->max_connections_ = max_descriptors_of_port();
        made->limit_ = SharedLimit::open_files;
    }
    if (!tls.is_empty() && network.is_real()) {
        made->certificates_ = server_certificates(tls.to_std(), network.warning());
        network.runtime.get<CertificateMonitor>().watch(made->certificates_, *network.net);
    }
    try {
        made->bound_ =
            network.net->listen(joined_address(address.to_std(), std::to_string(port)),
                                [known = std::weak_ptr(made)](std::unique_ptr<Stream> stream) {
                                    if (auto const still = known.lock()) {
                                        still->accepted(std::move(stream));
                                    }
                                });
    } catch (AddressInUse const&) {
        fail_with(NetError::AddressInUse{});
    }
    made->port_ = std::stoi(split_address(made->bound_).second);
    network.add_acceptor(made);
    return made;
}

void Acceptor::accepted(std::unique_ptr<Stream> stream)
{
    if (stream == nullptr) {
        return free_descriptors();
    }
    if (network_.runtime.is_stopping()) {
        return;
    }
    auto share = std::make_unique<SharedBudget::Share>(budget_, client_at(stream->other_address()));
    SharedBudget::Outcome const outcome =
        share->try_resize(1, max_connections_, network_.runtime.coarse_milliseconds());
    network_.report_losers(limit_, outcome.losers);
    if (!outcome.is_granted) {
        return;
    }
    std::shared_ptr<Connection> made = Connection::open(
        net_,
        certificates_ ? secure(std::move(stream), certificates_->new_session(false), certificates_)
                      : std::move(stream),
        network_.runtime, Connection::Side::server);
    made->share = std::move(share);
    made->share->allow_eviction(Connection::aborter_of(made), &made->idle_since);
    made->limit_backlog(network_);
    {
        LockGuard const guard(lock_);
        if (connections_.size() >= next_sweep_) {
            std::erase_if(connections_, [](auto const& one) { return one.expired(); });
            next_sweep_ = 2 * connections_.size();
        }
        connections_.push_back(made);
    }
    enqueue(std::move(made));
}

void Acceptor::free_descriptors()
{
    network_.report_limit(SharedLimit::open_files, std::nullopt);
    for (auto const& known : network_.acceptors()) {
        if (auto const port = known.lock()) {
            network_.report_losers(
                SharedLimit::open_files,
                port->budget_->evict_idle(network_.runtime.coarse_milliseconds()));
        }
    }
}

void Acceptor::enqueue(std::shared_ptr<Connection> connection)
{
    connection->set_reader(nullptr);
    LockGuard const guard(lock_);
    if (!is_stopped_) {
        waiting_.push_back(std::move(connection));
    }
    if (!waiters_.empty()) {
        wake(*waiters_.front());
    }
}

Task<std::shared_ptr<Connection>> Acceptor::next()
{
    Cell* const own = &current_cell();
    lock_.lock();
    waiters_.push_back(own);
    lock_.unlock();
    AtExit const leave(nullptr, [this, own](void*) {
        LockGuard const guard(lock_);
        if (std::erase(waiters_, own); !waiters_.empty()) {
            wake(*waiters_.front());
        }
    });
    auto coming = until(
        [this, own] {
            LockGuard const guard(lock_);
            return waiters_.front() == own && (is_stopped_ || !waiting_.empty());
        },
        no_deadline);
    co_await coming;
    std::shared_ptr<Connection> first;
    if (LockGuard const guard(lock_); !waiting_.empty()) {
        first = std::move(waiting_.front());
        waiting_.pop_front();
    }
    co_return first;
}

void Acceptor::stop()
{
    {
        LockGuard const guard(lock_);
        is_stopped_ = true;
        net_->stop_listening(std::exchange(bound_, {}));
        waiters_.empty() ? waiting_.clear() : wake(*waiters_.front());
    }
    wake_all();
}

void Acceptor::wake_all()
{
    LockGuard const guard(lock_);
    for (auto const& known : connections_) {
        if (auto const one = known.lock()) {
            one->wake_reader();
        }
    }
}

} // namespace janus::detail
