#pragma once
// Poller lets a node's workers read its sockets themselves, so that input needs no hand-over from
// the network thread. Only one thread at a time polls, and it holds a `Poller::Claim` meanwhile.
// The design is that of the network poller in Go's runtime.

#include <array>
#include <atomic>
#include <memory>
#include <optional>
#include <vector>

#include "platform/platform.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class EventCount;

class Poller {
public:
    /// The owner of a socket.
    class Reader {
    public:
        /// Called on the polling thread for as long as the socket has input, has ended or has
        /// failed. It may also be called without a reason, and once more after `remove`.
        virtual void on_readable() = 0;

    protected:
        ~Reader() = default;
    };

    /// The exclusive right to poll. It converts to false if another thread has that right, or if
    /// the poller is null.
    class Claim {
    public:
        explicit Claim(Poller* poller) noexcept;
        ~Claim();
        Claim(Claim const&) = delete;
        Claim& operator=(Claim const&) = delete;
        explicit operator bool() const noexcept { return poller_ != nullptr; }

        /// Calls the readers of the sockets that have input, and returns their number.
        std::size_t poll() const;
        /// Sleeps like `events.sleep_for`, but also wakes for input, and then does what `poll`
        /// does. Without a timeout it sleeps like `events.sleep`.
        std::size_t wait(EventCount& events, std::uint32_t seen,
                         std::optional<Duration> timeout) const;

    private:
        Poller* const poller_;
    };

    /// Returns null if the platform cannot poll, in which case the network thread keeps reading.
    static std::shared_ptr<Poller> open();
    explicit Poller(platform::SocketSet set) : set_(set) {}
    ~Poller();

    // Any thread may call the following functions.

    /// Watches the socket, and keeps its reader alive until `remove`. Returns false if the system
    /// refuses.
    bool add(int socket, std::shared_ptr<Reader> reader);
    void remove(int socket);
    /// Ends the current `wait`, or else the next one.
    void interrupt() const noexcept { platform::interrupt_wait(set_); }
    bool is_claimed() const noexcept { return is_claimed_.load(std::memory_order_relaxed); }

private:
    std::size_t call_readers(std::size_t ready_count);

    platform::SocketSet const set_;
    std::atomic<bool> is_claimed_{false};
    std::array<int, platform::max_ready_sockets> ready_{}; // belongs to the holder of the claim
    Lock lock_;
    std::vector<std::shared_ptr<Reader>> readers_; // by descriptor
};

} // namespace janus::detail
