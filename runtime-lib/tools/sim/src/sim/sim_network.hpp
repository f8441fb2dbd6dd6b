#pragma once
// SimNetwork simulates byte streams, either between the nodes of a world or for `std.net`. Bytes
// are delayed, arrive in pieces of any size, and are held back while their direction of a link is
// cut. It is not thread-safe, and it must outlive the nodes.

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <janus/detail/seams/net.hpp>

#include "sim/seeded_random.hpp"
#include "sim/timeline.hpp"

namespace janus::detail {

class SimNetwork {
public:
    SimNetwork(Timeline& timeline, std::uint64_t seed) : timeline_(timeline), random_(seed) {}
    SimNetwork(SimNetwork const&) = delete;
    SimNetwork& operator=(SimNetwork const&) = delete;

    /// Returns the network as the given node sees it. A crashed node's number is never reused.
    std::unique_ptr<Net> open(std::size_t node);

    /// Cuts the link in one direction. A connection that has waited ten seconds for the link fails,
    /// and even its close is lost, so that the other end learns of it only by writing.
    void cut(std::size_t from, std::size_t to, Duration time = until_healed)
    {
        cut_.add({from, to}, time);
    }
    /// Resets the connections that `from` has opened to `to`, and refuses new ones, as a firewall
    /// or a dead proxy would. Connections that `to` opens are not affected.
    void refuse(std::size_t from, std::size_t to, Duration time = until_healed);
    bool has_cuts() const noexcept { return !cut_.empty() || !refused_.empty(); }
    /// Returns whether `from` could now open a connection to `to` and use it in both directions.
    bool connects(std::size_t from, std::size_t to) const
    {
        return passes(from, to) && passes(to, from) && !refused_.contains({from, to});
    }
    /// Returns how often a fault has begun or ended.
    std::uint64_t changes() const noexcept { return cut_.changes() + refused_.changes() + resets_; }
    /// Ends all cuts and refusals.
    void heal();
    /// Resets all streams. Bytes in transit are lost.
    void reset();
    /// Disconnects a node. The other ends see their streams close, unless `is_silent` simulates the
    /// loss of the whole machine.
    void close(std::size_t node, bool is_silent);
    /// These make an occasional write take half a second, or reset its connection.
    bool stalls = false;
    bool hangs_up = false;
    /// Makes readers see the end of each stream twice.
    bool doubles_ends = false;
    /// Returns the number of open streams; each connection has two.
    std::size_t open_streams() const noexcept { return open_streams_; }
    std::uint64_t written_bytes() const noexcept { return written_bytes_; }

private:
    class NodeNet;
    class SimStream;
    using Link = std::pair<std::size_t, std::size_t>; // from and to
    // One direction of a stream.
    struct Pipe {
        std::size_t from;
        std::size_t to;
        std::function<void(std::string_view)> reader{};
        std::vector<std::string> waiting{}; // pieces that wait for a reader or a healed link
        std::list<std::string> in_transit{};
        std::int64_t last_due = 0;
        bool ended = false;  // the writer has closed it
        bool broken = false; // it was reset, and bytes in transit are lost
        bool is_paused = false;
        bool is_unread = false; // the reader has closed it
        std::size_t in_flight = 0;
        std::function<void()> all_sent{};
        std::weak_ptr<Pipe> back{};
        bool is_dialled = false;      // `from` has opened the connection
        bool is_abandoned = false;    // the writer is gone, but the reader will not be notified
        std::int64_t stuck_since = 0; // when a cut first held its bytes back, or 0

        std::size_t unsent() const
        {
            constexpr std::size_t window = std::size_t{256} << 10;
            return broken || is_unread ? 0 : in_flight - std::min(in_flight, window);
        }
    };

    bool passes(std::size_t from, std::size_t to) const
    {
        return !cut_.contains({from, to}) && !silent_.contains(from);
    }
    std::int64_t delay();
    void write(std::shared_ptr<Pipe> const& pipe, std::string_view bytes);
    void end(std::shared_ptr<Pipe> const& pipe);
    void send(std::shared_ptr<Pipe> const& pipe, std::string piece);
    void deliver(std::shared_ptr<Pipe> const& pipe);
    void hold_back(std::shared_ptr<Pipe> const& pipe);
    void time_out(std::shared_ptr<Pipe> const& pipe);
    void resume(Link link);
    void deliver_soon(std::shared_ptr<Pipe> const& pipe);
    void notify_sent(std::shared_ptr<Pipe> const& pipe);
    void reset(std::shared_ptr<Pipe> const& pipe);
    void connect(std::size_t from, std::string const& address, Net::Connected connected);

    Timeline& timeline_;
    SeededRandom random_;
    std::size_t open_streams_ = 0;
    std::uint64_t written_bytes_ = 0;
    int last_port_ = 40'000;
    std::map<std::string, std::pair<std::size_t, Net::Accepted>> listeners_;
    std::map<Link, std::vector<std::weak_ptr<Pipe>>> pipes_;
    ExpiringSet<Link> cut_{timeline_, [this](Link link) { resume(link); }};
    ExpiringSet<Link> refused_{timeline_};
    std::uint64_t resets_ = 0;
    std::set<std::size_t> silent_;
};

} // namespace janus::detail
