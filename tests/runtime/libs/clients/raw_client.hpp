#pragma once
// RawClient lets a test send any bytes to a simulated node in the role of a client.

#include "../../cluster/sample_grains.hpp"
#include "message/node_directory.hpp"
#include "peer/frames.hpp"

namespace client_test {

using namespace janus::detail;
using janus::seconds;

// A client of the first node that sends what a test writes.
class RawClient {
public:
    explicit RawClient(world_test::Grains& sim,
                       Hello const& hello = {.cluster = "", .node = client_id_bit | 7, .link = 1})
        : sim_(sim)
    {
        net_->connect("node-1",
                      [this](std::unique_ptr<Stream> made, bool) { stream_ = std::move(made); });
        sim.world.run_for(seconds(1));
        reader_.allow(FrameReader::max_member_frame);
        stream_->read([this](std::string_view piece) { on_bytes(piece); });
        write(to_frame(hello));
    }

    void write(std::string const& frames)
    {
        stream_->write(frames);
        sim_.world.run_for(seconds(1));
    }

    Hello handshake;
    bool has_ended = false;

private:
    void on_bytes(std::string_view piece)
    {
        has_ended = has_ended || piece.empty();
        reader_.add(piece);
        while (auto const frame = reader_.next()) {
            handshake = frame->as<Hello>().unwrap_or(handshake);
        }
    }

    world_test::Grains& sim_;
    std::unique_ptr<Net> const net_ = sim_.world.network().open(50);
    std::unique_ptr<Stream> stream_;
    FrameReader reader_;
};

} // namespace client_test
