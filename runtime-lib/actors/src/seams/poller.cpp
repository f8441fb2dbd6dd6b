#include "seams/poller.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include <unistd.h>

#include "seams/threads.hpp"

namespace janus::detail {

Poller::Claim::Claim(Poller* poller) noexcept
    : poller_(poller != nullptr && !poller->is_claimed_.exchange(true) ? poller : nullptr)
{}

Poller::Claim::~Claim()
{
    if (poller_ != nullptr) {
        poller_->is_claimed_.store(false);
    }
}

std::size_t Poller::Claim::poll() const
{
    return poller_->call_readers(
        platform::wait_for_input(poller_->set_, poller_->ready_, Duration()));
}

std::size_t Poller::Claim::wait(EventCount& events, std::uint32_t seen,
                                std::optional<Duration> timeout) const
{
    std::size_t ready_count = 0;
    events.set_polling_sleeper(poller_);
    if (events.epoch() == seen) {
        ready_count = platform::wait_for_input(poller_->set_, poller_->ready_, timeout);
    }
    events.set_polling_sleeper(nullptr);
    return poller_->call_readers(ready_count);
}

std::shared_ptr<Poller> Poller::open()
{
    std::optional<platform::SocketSet> const set = platform::open_socket_set();
    return set ? std::make_shared<Poller>(*set) : nullptr;
}

Poller::~Poller()
{
    ::close(set_.sockets);
    ::close(set_.interrupts);
}

bool Poller::add(int socket, std::shared_ptr<Reader> reader)
{
    auto const index = static_cast<std::size_t>(socket);
    LockGuard const guard(lock_);
    readers_.resize(std::max(readers_.size(), index + 1));
    if (!platform::add_socket(set_, socket)) {
        return false;
    }
    readers_[index] = std::move(reader);
    return true;
}

void Poller::remove(int socket)
{
    platform::remove_socket(set_, socket);
    std::shared_ptr<Reader> reader; // is released after the lock
    LockGuard const guard(lock_);
    reader.swap(readers_[static_cast<std::size_t>(socket)]);
}

std::size_t Poller::call_readers(std::size_t ready_count)
{
    for (int const socket : std::span(ready_).first(ready_count)) {
        lock_.lock();
        std::shared_ptr<Reader> const reader = readers_[static_cast<std::size_t>(socket)];
        lock_.unlock();
        if (reader != nullptr) {
            reader->on_readable();
        }
    }
    return ready_count;
}

} // namespace janus::detail
