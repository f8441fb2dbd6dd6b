#include "sim/sim_network.hpp"

#include <algorithm>
#include <utility>

namespace janus::detail {

// -- The network as a node sees it

// One end of a connection, which reads from one pipe and writes to the other.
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
        in_->is_unread = true;
        network_.notify_sent(in_);
        out_->all_sent = nullptr;
        network_.end(out_);
    }

    void read(std::function<void(std::string_view)> received) override
    {
        in_->reader = std::move(received);
        auto const in = in_; // the reader may close this stream
        network_.deliver(in);
    }
    void write(std::string_view bytes) override { network_.write(out_, bytes); }
    void pause_reading(bool is_paused) override
    {
        in_->is_paused = is_paused;
        network_.deliver_soon(in_);
    }
    std::size_t unsent() override { return out_->unsent(); }
    void on_sent(std::function<void()> sent) override { out_->all_sent = std::move(sent); }
    void finish() override { network_.end(out_); }
    void abort() override
    {
        network_.reset(in_);
        network_.reset(out_);
    }
    std::string failure() override { return in_->broken ? "Connection reset by peer" : ""; }
    std::string other_address() override { return "127.0.0.1:0"; }

private:
    SimNetwork& network_;
    std::shared_ptr<Pipe> in_;
    std::shared_ptr<Pipe> out_;
};

class SimNetwork::NodeNet final : public Net {
public:
    NodeNet(SimNetwork& network, std::size_t node) : network_(network), node_(node) {}

    std::string listen(std::string const& address, Accepted accepted) override
    {
        std::string const bound = address.ends_with(":0")
                                      ? ':' + std::to_string(++network_.last_port_)
                                      : port_of(address);
        auto& listener = network_.listeners_[bound];
        if (listener.second) {
            throw AddressInUse(address);
        }
        listener = {node_, std::move(accepted)};
        return bound;
    }
    void stop_listening(std::string const& address) override
    {
        network_.listeners_[address].second = nullptr;
    }
    void connect(std::string const& address, Net::Connected connected) override
    {
        network_.connect(node_, port_of(address), std::move(connected));
    }
    void after(std::int64_t milliseconds, std::function<void()> call) override
    {
        network_.timeline_.at(network_.timeline_.now() + milliseconds * 1'000'000, node_,
                              std::move(call));
    }
    void stop() override { network_.close(node_, false); }

private:
    // All host names refer to the simulated world, so only the port matters.
    static std::string port_of(std::string const& address)
    {
        return address.substr(address.rfind(':') == address.npos ? 0 : address.rfind(':'));
    }

    SimNetwork& network_;
    std::size_t const node_;
};

std::unique_ptr<Net> SimNetwork::open(std::size_t node)
{
    return std::make_unique<NodeNet>(*this, node);
}

// -- Connections and their bytes

// The delay is usually that of a LAN, and occasionally that of an intercontinental link.
std::int64_t SimNetwork::delay()
{
    std::uint64_t const max_delay = random_.one_in(16) ? 200'000'000 : 1'000'000;
    return 20'000 + static_cast<std::int64_t>(random_.below(max_delay)); // nanoseconds
}

void SimNetwork::connect(std::size_t from, std::string const& address, Net::Connected connected)
{
    auto const reply = [this, from, connected](std::shared_ptr<std::unique_ptr<Stream>> stream,
                                               bool is_refused = false) {
        timeline_.at(timeline_.now() + delay(), from,
                     [=] { connected(std::move(*stream), is_refused); });
    };
    auto const listener = listeners_.find(address);
    std::size_t const to = listener == listeners_.end() ? from : listener->second.first;
    bool const reaches = listener != listeners_.end() && passes(from, to) && passes(to, from);
    if (!reaches || !listener->second.second || refused_.contains({from, to})) {
        return reply(std::make_shared<std::unique_ptr<Stream>>(), reaches);
    }
    auto const there = std::make_shared<Pipe>(Pipe{from, to});
    auto const back = std::make_shared<Pipe>(Pipe{to, from});
    there->is_dialled = true;
    there->back = back;
    back->back = there;
    for (std::shared_ptr<Pipe> const& pipe : {there, back}) {
        auto& of_link = pipes_[{pipe->from, pipe->to}];
        std::erase_if(of_link, [](auto const& known) { return known.expired(); });
        of_link.push_back(pipe);
    }
    timeline_.at(timeline_.now() + delay(), to, [this, address, there, back] {
        auto stream = std::make_unique<SimStream>(*this, there, back);
        if (Net::Accepted const accepted = listeners_.at(address).second) {
            accepted(std::move(stream));
        }
    });
    reply(
        std::make_shared<std::unique_ptr<Stream>>(std::make_unique<SimStream>(*this, back, there)));
}

void SimNetwork::write(std::shared_ptr<Pipe> const& pipe, std::string_view bytes)
{
    written_bytes_ += bytes.size();
    if (stalls && random_.one_in(16)) {
        constexpr Duration stall = milliseconds(500); // about what a retransmission costs
        pipe->last_due = std::max(pipe->last_due, timeline_.now() + stall.nanoseconds());
    }
    if (auto const back = pipe->back.lock(); hangs_up && back && random_.one_in(16)) {
        reset(pipe);
        reset(back);
    }
    while (!bytes.empty() && !pipe->ended) {
        std::size_t const size = random_.one_in(4) ? 1 + random_.below(bytes.size()) : bytes.size();
        send(pipe, std::string(bytes.substr(0, size)));
        bytes.remove_prefix(size);
    }
}

void SimNetwork::end(std::shared_ptr<Pipe> const& pipe)
{
    if (!std::exchange(pipe->ended, true)) {
        send(pipe, std::string());
        if (doubles_ends) {
            send(pipe, std::string());
        }
    }
}

void SimNetwork::send(std::shared_ptr<Pipe> const& pipe, std::string piece)
{
    pipe->in_flight += piece.size();
    pipe->last_due = std::max(pipe->last_due, timeline_.now() + delay());
    // The pieces have their own queue, because skipping idle time can reorder their calls.
    pipe->in_transit.push_back(std::move(piece));
    timeline_.at(pipe->last_due, pipe->to, [this, pipe] {
        std::string oldest = std::move(pipe->in_transit.front());
        pipe->in_transit.pop_front();
        if (!pipe->broken || pipe->is_unread || oldest.empty()) {
            pipe->waiting.push_back(std::move(oldest));
            deliver(pipe);
        }
    });
}

void SimNetwork::deliver(std::shared_ptr<Pipe> const& pipe)
{
    if (pipe->waiting.empty() || pipe->is_abandoned) {
        return;
    }
    if (!passes(pipe->from, pipe->to)) {
        return hold_back(pipe);
    }
    if (pipe->is_unread) {
        pipe->waiting.clear();
        // A host that has forgotten the connection responds with a reset.
        if (auto const back = pipe->back.lock(); back && std::exchange(back->is_abandoned, false)) {
            back->broken = true;
            back->waiting.assign(1, std::string());
            deliver_soon(back);
        }
    }
    while (pipe->reader && !pipe->is_paused && !pipe->waiting.empty()) {
        std::string const piece = std::move(pipe->waiting.front());
        pipe->waiting.erase(pipe->waiting.begin());
        if (pipe->unsent() != 0) {
            notify_sent(pipe);
        }
        pipe->in_flight -= piece.size();
        // Copy the callback, because it may close the stream and thereby destroy itself.
        auto const reader = pipe->reader;
        reader(piece);
    }
}

void SimNetwork::hold_back(std::shared_ptr<Pipe> const& pipe)
{
    constexpr Duration retransmission_limit = seconds(10); // as in transport/tcp_net.cpp
    if (pipe->stuck_since != 0) {
        return;
    }
    pipe->stuck_since = timeline_.now();
    timeline_.after(retransmission_limit, pipe->from, [this, pipe, since = pipe->stuck_since] {
        if (pipe->stuck_since == since) {
            time_out(pipe);
        }
    });
}

// The writer's host gives the connection up, and only the writer notices.
void SimNetwork::time_out(std::shared_ptr<Pipe> const& pipe)
{
    pipe->is_abandoned = pipe->broken = pipe->ended = true;
    if (auto const back = pipe->back.lock()) {
        back->broken = back->is_unread = true;
        if (auto const reader = std::exchange(back->reader, nullptr)) {
            reader({});
        }
    }
}

void SimNetwork::deliver_soon(std::shared_ptr<Pipe> const& pipe)
{
    timeline_.at(timeline_.now(), pipe->to, [this, pipe] { deliver(pipe); });
}

void SimNetwork::notify_sent(std::shared_ptr<Pipe> const& pipe)
{
    if (pipe->all_sent) {
        timeline_.at(timeline_.now(), pipe->from, [pipe] {
            if (auto const notify = pipe->all_sent; notify && pipe->unsent() == 0) {
                notify();
            }
        });
    }
}

// -- Faults

void SimNetwork::heal()
{
    cut_.clear();
    refused_.clear();
}

void SimNetwork::resume(Link link)
{
    for (std::weak_ptr<Pipe> const& each : pipes_[link]) {
        if (auto const pipe = each.lock()) {
            pipe->stuck_since = 0;
            deliver_soon(pipe);
        }
    }
}

void SimNetwork::refuse(std::size_t from, std::size_t to, Duration time)
{
    refused_.add({from, to}, time);
    for (Link const& link : {Link(from, to), Link(to, from)}) {
        for (std::weak_ptr<Pipe> const& each : pipes_[link]) {
            if (auto const pipe = each.lock(); pipe && pipe->is_dialled == (link.first == from)) {
                reset(pipe);
            }
        }
    }
}

void SimNetwork::reset()
{
    ++resets_;
    for (auto const& [link, pipes] : pipes_) {
        for (std::weak_ptr<Pipe> const& each : pipes) {
            if (std::shared_ptr<Pipe> const pipe = each.lock()) {
                reset(pipe);
            }
        }
    }
}

void SimNetwork::reset(std::shared_ptr<Pipe> const& pipe)
{
    pipe->broken = true;
    end(pipe);
    notify_sent(pipe);
}

void SimNetwork::close(std::size_t node, bool is_silent)
{
    for (auto& [address, listener] : listeners_) {
        if (listener.first == node) {
            listener.second = nullptr;
        }
    }
    if (is_silent) {
        silent_.insert(node);
    }
    timeline_.forget(node);
}

} // namespace janus::detail
