#include "node_session.hpp"

#include <iostream>
#include <utility>

#include <fmt/format.h>

#include "client/client_frames.hpp"
#include "peer/link/link.hpp"
#include "seams/real_world.hpp"

namespace janus::tool {

using detail::Frame;
using detail::FrameKind;
using detail::PolledTask;

NodeSession::NodeSession(Options const& options)
    : options_(options),
      network_(options, nullptr, [](std::string const& line) { std::cerr << line << '\n'; })
{
    network_.net().after(0, [this] { send_heartbeats(); });
    std::string failures;
    for (String const& address : options.cluster.connect) {
        std::string failure;
        run([&] { return connect(address.to_std(), failure); });
        if (failure.empty()) {
            return;
        }
        run([this] { return close(); });
        failures += fmt::format("\n  {}: {}", address.view(), failure);
    }
    network_.net().stop();
    throw ClusterError("cannot connect to a node" + failures);
}

NodeSession::~NodeSession()
{
    run([this] { return close(); });
    network_.net().stop();
}

void NodeSession::run(std::function<PolledTask<>()> const& start)
{
    auto const done = std::make_shared<std::promise<void>>();
    std::future<void> const finished = done->get_future();
    network_.net().after(0, [this, &start, done] {
        task_ = start();
        task_done_ = done;
        poll();
    });
    finished.wait();
}

void NodeSession::poll()
{
    if (task_ && task_->poll()) {
        task_.reset();
        std::exchange(task_done_, nullptr)->set_value();
    }
}

void NodeSession::send_heartbeats()
{
    if (received_bytes_) {
        connection_->stream().write(to_frame(detail::Received{*received_bytes_}));
    }
    network_.net().after(detail::Link::heartbeat_interval.millis(), [this] { send_heartbeats(); });
}

PolledTask<> NodeSession::connect(std::string address, std::string& failure)
{
    connection_.emplace(network_.net(), [this] { network_.net().after(0, [this] { poll(); }); });
    detail::RealRandom random;
    detail::Hello const hello{
        .cluster = String(options_.cluster.name), .node = detail::new_client_id(random), .link = 1};
    auto opening = connection_->open(address, hello);
    auto const outcome = co_await opening;
    if (auto const* const refusal = std::get_if<detail::ConnectFailure>(&outcome)) {
        failure = refusal->reason;
        co_return;
    }
    received_bytes_ = 0;
    auto receiving = receive(FrameKind::client_status);
    std::optional<std::string> const content = co_await receiving;
    Option<detail::StatusFrame> const status =
        detail::decode_record<detail::StatusFrame>(content.value_or(""));
    if (status.is_none() || !status->is_serving || status->is_draining) {
        failure = "the node is starting, draining, or cut off from its cluster";
    }
}

PolledTask<> NodeSession::send_and_receive(std::string const& frame, FrameKind kind,
                                           Duration timeout, std::optional<std::string>& content,
                                           bool& has_timed_out)
{
    connection_->set_timeout(timeout);
    connection_->stream().write(frame);
    auto receiving = receive(kind);
    content = co_await receiving;
    has_timed_out = connection_->has_timed_out();
}

// Yields the content of the next frame of this kind, and skips all other frames.
PolledTask<std::optional<std::string>> NodeSession::receive(FrameKind kind)
{
    detail::FrameReader pieces;
    pieces.allow(detail::FrameReader::max_member_frame);
    for (;;) {
        auto reading = connection_->next_frame();
        std::optional<Frame> frame = co_await reading;
        if (!frame) {
            co_return std::nullopt;
        }
        if (is_counted(frame->kind)) {
            *received_bytes_ += frame->size();
            connection_->stream().write(to_frame(detail::Received{*received_bytes_}));
        }
        if (frame->kind == FrameKind::piece) {
            pieces.add(frame->content);
            frame = pieces.next();
        }
        if (frame && frame->kind == kind) {
            co_return std::string(frame->content);
        }
    }
}

// The node ends the connection, which shows that it has freed this client.
PolledTask<> NodeSession::close()
{
    if (received_bytes_) {
        connection_->set_timeout(seconds(1));
        connection_->stream().write(to_frame(detail::ReleaseFrame{.closes = true}));
        auto waiting = receive(FrameKind::hello);
        co_await waiting;
    }
    received_bytes_.reset();
    connection_.reset();
}

} // namespace janus::tool
