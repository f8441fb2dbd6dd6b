#include "sim/sim_network.hpp"

#include <algorithm>
#include <utility>

namespace janus::detail {

class SimNetwork::SimStream final : public Stream {
public:
    SimStream(SimNetwork& network, std::shared_ptr<Pipe> in, std::shared_ptr<Pipe> out)
        : network_(network), in_(std::move(in)), out_(std::move(out))
    {
        ++network_.open_streams_;
    }
    ~SimStream() override
    {
        --network_.open_streams_;
        in_->reader = nullptr;
        in_->waiting.clear();
        network_.end(out_);
    }

    void read(std::function<void(std::string_view)> received) override
    {
        in_->reader = std::move(received);
        auto const in = in_; // the reader may close this stream
        network_.deliver(*in);
    }
    void write(std::string bytes) override { network_.write(out_, bytes); }

private:
    SimNetwork& network_;
    std::shared_ptr<Pipe> in_;
    std::shared_ptr<Pipe> out_;
};

class SimNetwork::NodeNet final : public Net {
public:
    NodeNet(SimNetwork& network, std::size_t node) : network_(network), node_(node) {}

    void listen(std::string const& address,
                std::function<void(std::unique_ptr<Stream>)> accepted) override
    {
        network_.listeners_.insert_or_assign(address, std::pair{node_, std::move(accepted)});
    }
    void connect(std::string const& address,
                 std::function<void(std::unique_ptr<Stream>)> connected) override
    {
        network_.connect(node_, address, std::move(connected));
    }

private:
    SimNetwork& network_;
    std::size_t const node_;
};

std::unique_ptr<Net> SimNetwork::open(std::size_t node)
{
    return std::make_unique<NodeNet>(*this, node);
}

// Mostly as within a building, now and then as across the world.
std::int64_t SimNetwork::delay()
{
    std::uint64_t const longest = random_.next() % 16 == 0 ? 200'000'000 : 1'000'000;
    return 20'000 + static_cast<std::int64_t>(random_.next() % longest); // nanoseconds
}

void SimNetwork::connect(std::size_t from, std::string const& address,
                         std::function<void(std::unique_ptr<Stream>)> connected)
{
    auto const answer = [this, from, connected](std::shared_ptr<std::unique_ptr<Stream>> stream) {
        timeline_.at(timeline_.now() + delay(), from,
                     [connected, stream] { connected(std::move(*stream)); });
    };
    auto const listener = listeners_.find(address);
    std::size_t const to = listener == listeners_.end() ? from : listener->second.first;
    bool const reaches =
        listener != listeners_.end() && !cut_.contains({from, to}) && !cut_.contains({to, from});
    if (!reaches) {
        return answer(std::make_shared<std::unique_ptr<Stream>>());
    }
    auto const there = std::make_shared<Pipe>(Pipe{from, to});
    auto const back = std::make_shared<Pipe>(Pipe{to, from});
    std::erase_if(pipes_, [](auto const& pipe) { return pipe.expired(); });
    pipes_.push_back(there);
    pipes_.push_back(back);
    timeline_.at(timeline_.now() + delay(), to, [this, address, there, back] {
        auto const accepts = listeners_.find(address);
        if (accepts != listeners_.end()) {
            accepts->second.second(std::make_unique<SimStream>(*this, there, back));
        }
    });
    answer(
        std::make_shared<std::unique_ptr<Stream>>(std::make_unique<SimStream>(*this, back, there)));
}

void SimNetwork::write(std::shared_ptr<Pipe> const& pipe, std::string_view bytes)
{
    while (!bytes.empty() && !pipe->ended) {
        std::size_t const size =
            random_.next() % 4 == 0 ? 1 + random_.next() % bytes.size() : bytes.size();
        send(pipe, std::string(bytes.substr(0, size)));
        bytes.remove_prefix(size);
    }
}

void SimNetwork::end(std::shared_ptr<Pipe> const& pipe)
{
    if (!std::exchange(pipe->ended, true)) {
        send(pipe, std::string());
    }
}

void SimNetwork::send(std::shared_ptr<Pipe> const& pipe, std::string piece)
{
    pipe->last_due = std::max(pipe->last_due, timeline_.now() + delay());
    timeline_.at(pipe->last_due, pipe->to, [this, pipe, piece = std::move(piece)] {
        if (!pipe->broken || piece.empty()) {
            pipe->waiting.push_back(piece);
            deliver(*pipe);
        }
    });
}

void SimNetwork::deliver(Pipe& pipe)
{
    while (pipe.reader && !pipe.waiting.empty() && !cut_.contains({pipe.from, pipe.to})) {
        std::string const piece = std::move(pipe.waiting.front());
        pipe.waiting.erase(pipe.waiting.begin());
        // The reader may close the stream, and with it end itself.
        auto const reader = pipe.reader;
        reader(piece);
    }
}

void SimNetwork::heal()
{
    cut_.clear();
    auto const pipes = pipes_;
    for (std::weak_ptr<Pipe> const& each : pipes) {
        if (std::shared_ptr<Pipe> const pipe = each.lock()) {
            deliver(*pipe);
        }
    }
}

void SimNetwork::reset()
{
    for (std::weak_ptr<Pipe> const& each : pipes_) {
        if (std::shared_ptr<Pipe> const pipe = each.lock()) {
            pipe->broken = true;
            end(pipe);
        }
    }
}

void SimNetwork::close(std::size_t node)
{
    std::erase_if(listeners_, [node](auto const& one) { return one.second.first == node; });
    timeline_.forget(node);
}

} // namespace janus::detail
