#pragma once
// SimNetwork: the byte streams between the nodes of a simulated world. Bytes take a while, come in
// pieces of any size, and wait where a link is cut in their direction. One thread uses it; it
// outlives the nodes.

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
    // The links from one node, or from all.
    void heal(std::size_t from = Timeline::nobody);
    // Ends all streams; what is on its way is lost.
    void reset();
    // Its streams end at their other side, unless its machine has gone too.
    void close(std::size_t node, bool is_silent);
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
    };

    bool passes(std::size_t from, std::size_t to) const
    {
        return !cut_.contains({from, to}) && !silent_.contains(from);
    }
    std::int64_t delay();
    void write(std::shared_ptr<Pipe> const& pipe, std::string_view bytes);
    void end(std::shared_ptr<Pipe> const& pipe);
    void send(std::shared_ptr<Pipe> const& pipe, std::string piece);
    void deliver(Pipe& pipe);
    void connect(std::size_t from, std::string const& address, Net::Connected connected);

    Timeline& timeline_;
    SeededRandom random_;
    std::size_t open_streams_ = 0;
    std::map<std::string, std::pair<std::size_t, Net::Accepted>> listeners_;
    std::vector<std::weak_ptr<Pipe>> pipes_;
    std::set<std::pair<std::size_t, std::size_t>> cut_;
    std::set<std::size_t> silent_;
};

} // namespace janus::detail
