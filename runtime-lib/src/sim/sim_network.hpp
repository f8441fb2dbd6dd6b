#pragma once
// SimNetwork: the byte streams of a simulated world, between its nodes or of `std.net`. Bytes take
// a while, come in pieces of any size, and wait where a link is cut in their direction. One thread
// uses it; it outlives the nodes.

#include <cstdint>
#include <functional>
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

    // As the node sees it. A node that has crashed comes back under another number.
    std::unique_ptr<Net> open(std::size_t node);

    // In one direction.
    void cut(std::size_t from, std::size_t to) { cut_.emplace(from, to); }
    bool has_cuts() const noexcept { return !cut_.empty(); }
    // The links from one node, or from all.
    void heal(std::size_t from = Timeline::no_node);
    // Ends all streams; what is on its way is lost.
    void reset();
    // Its streams end at their other side, unless its machine has gone too.
    void close(std::size_t node, bool is_silent);
    // Now and then a write takes half a second, or resets its connection.
    bool stalls = false;
    bool hangs_up = false;
    // Readers hear of each end twice.
    bool doubles_ends = false;
    // Each connection has two.
    std::size_t open_streams() const noexcept { return open_streams_; }

private:
    class NodeNet;
    class SimStream;
    // One direction of a stream.
    struct Pipe {
        std::size_t from;
        std::size_t to;
        std::function<void(std::string_view)> reader{};
        std::vector<std::string> waiting{}; // for a reader, or for the link
        std::int64_t last_due = 0;
        bool ended = false;  // for its writer
        bool broken = false; // what was on its way is lost
        bool is_paused = false;
        bool is_unread = false; // for good
        std::size_t under_way = 0;
        std::function<void()> all_sent{};
        std::weak_ptr<Pipe> back{};

        std::size_t unsent() const
        {
            constexpr std::size_t window = std::size_t{256} << 10;
            return broken || is_unread ? 0 : under_way - std::min(under_way, window);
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
    void deliver_soon(std::shared_ptr<Pipe> const& pipe);
    void notify_sent(std::shared_ptr<Pipe> const& pipe);
    void reset(std::shared_ptr<Pipe> const& pipe);
    void connect(std::size_t from, std::string const& address, Net::Connected connected);

    Timeline& timeline_;
    SeededRandom random_;
    std::size_t open_streams_ = 0;
    int last_port_ = 40'000;
    std::map<std::string, std::pair<std::size_t, Net::Accepted>> listeners_;
    std::vector<std::weak_ptr<Pipe>> pipes_;
    std::set<std::pair<std::size_t, std::size_t>> cut_;
    std::set<std::size_t> silent_;
};

} // namespace janus::detail
