#include "membership/probe_connection.hpp"

#include "values/assertion.hpp"

namespace janus::detail {

ProbeConnection::ProbeConnection(Net& net, std::string address, Hello const& hello,
                                 Handlers handlers)
    : net_(net), address_(std::move(address)), hello_(to_frame(hello)),
      handlers_(std::move(handlers))
{}

void ProbeConnection::dial()
{
    JANUS_ASSERT(is_closed());
    is_dialling_ = true;
    net_.connect(address_, [weak = weak_from_this()](auto stream, bool is_refused) {
        if (auto const connection = weak.lock()) {
            connection->on_dialled(std::move(stream), is_refused);
        }
    });
}

void ProbeConnection::on_dialled(std::unique_ptr<Stream> stream, bool is_refused)
{
    is_dialling_ = false;
    if (stream == nullptr) {
        if (is_refused) {
            handlers_.on_lost();
        }
        return;
    }
    stream_ = std::move(stream);
    reader_ = FrameReader();
    reader_.allow(FrameReader::max_probe_frame);
    stream_->write(hello_);
    handlers_.on_open();
    stream_->read([weak = weak_from_this()](std::string_view bytes) {
        if (auto const connection = weak.lock()) {
            connection->on_bytes(bytes);
        }
    });
}

void ProbeConnection::send(ProbeFrame const& probe)
{
    JANUS_ASSERT(is_open());
    stream_->write(to_frame(probe));
}

void ProbeConnection::on_bytes(std::string_view bytes)
{
    reader_.add(bytes);
    while (std::optional<Frame> const frame = reader_.next()) {
        if (Option<ProbeFrame> const reply = frame->as<ProbeFrame>()) {
            handlers_.on_reply(*reply);
        }
    }
    if (bytes.empty() || reader_.failed()) {
        close();
        handlers_.on_lost();
    }
}

} // namespace janus::detail
