// Dials a node and exchanges the handshake, as tasks that the stream's callbacks cause to be
// polled.
#include "client/node_connection.hpp"

#include <utility>

#include <fmt/format.h>

#include "message/node_directory.hpp"
#include "peer/link/link.hpp"

namespace janus::detail {

std::uint64_t new_client_id(Random& random)
{
    return random.next() | client_id_bit;
}

NodeConnection::NodeConnection(Net& net, std::function<void()> on_event)
    : net_(net), state_(std::make_shared<State>(State{std::move(on_event)}))
{}

template <class Change> auto NodeConnection::callback(Change change)
{
    return [open = std::weak_ptr(state_), change](auto... arguments) {
        if (std::shared_ptr<State> const state = open.lock()) {
            change(*state, std::move(arguments)...);
            state->on_event();
        }
    };
}

void NodeConnection::set_timeout(Duration timeout)
{
    state_->has_timed_out = false;
    net_.after(timeout.millis(), callback([number = ++state_->timeout_number](State& state) {
                   state.has_timed_out = state.has_timed_out || state.timeout_number == number;
               }));
}

PolledTask<std::variant<Hello, ConnectFailure>> NodeConnection::open(std::string address,
                                                                     Hello hello)
{
    set_timeout(Link::silence_limit);
    net_.connect(address, callback([](State& state, std::unique_ptr<Stream> made, bool is_refused) {
                     state.stream = std::move(made);
                     state.is_port_closed = is_refused;
                 }));
    co_await until([this] { return state_->stream.has_value() || state_->has_timed_out; });
    if (!state_->stream || *state_->stream == nullptr) {
        co_return ConnectFailure{state_->is_port_closed ? "nothing listens at this address"
                                                        : "the host cannot be reached"};
    }
    stream().write(to_frame(hello));
    *received_ = callback([](State& state, std::string_view piece) {
        state.reader.add(piece);
        state.has_ended = state.has_ended || piece.empty();
    });
    stream().read([received = received_](std::string_view piece) { (*received)(piece); });

    auto reading = next_frame();
    std::optional<Frame> const first = co_await reading;
    Option<Hello> const reply = first ? first->as<Hello>() : Option<Hello>();
    if (reply.is_none()) {
        co_return explain_missing_handshake();
    }
    if (!reply->refusal.is_empty()) {
        co_return ConnectFailure{
            fmt::format("the node refuses this client: {}", reply->refusal.view()),
            /*is_refusal=*/true};
    }
    if (reply->node == 0) {
        co_return ConnectFailure{"the node is still starting"};
    }
    state_->reader.allow(FrameReader::max_member_frame);
    co_return *reply;
}

PolledTask<std::optional<Frame>> NodeConnection::next_frame()
{
    co_await until(
        [this] { return state_->reader.is_ready() || state_->has_ended || state_->has_timed_out; });
    co_return state_->reader.next();
}

std::unique_ptr<Stream> NodeConnection::release(Stream::Received received)
{
    if (state_->has_ended) {
        return nullptr;
    }
    *received_ = std::move(received);
    return *std::exchange(state_->stream, std::nullopt);
}

ConnectFailure NodeConnection::explain_missing_handshake() const
{
    if (state_->has_timed_out) {
        return {"the node does not respond"};
    }
    if (std::string const failure = state_->has_ended ? stream().failure() : "";
        failure.starts_with("TLS")) {
        return {fmt::format("{}. The nodes and the client need --tls, with certificates for one "
                            "cluster from one authority; see `janusc cert --help`",
                            failure),
                /*is_refusal=*/true};
    }
    return {"the connection ended without a handshake. Either only one side uses --tls, or this "
            "is not the --listen address of a node that accepts clients",
            /*is_refusal=*/true};
}

} // namespace janus::detail
