#include "peer/link/reliable_link.hpp"

#include <utility>

#include "peer/cluster_thresholds.hpp"

namespace janus::detail {

bool ReliableLink::resume(std::uint64_t count)
{
    if (!on_ack(count)) {
        return false;
    }
    ack_sent_ = received_;
    written_ = acked_bytes_;
    return true;
}

void ReliableLink::flush(Stream& stream)
{
    if (unwritten() + bytes_to_ack() == 0) {
        return;
    }
    std::size_t const end = bytes_.size();
    if (std::exchange(ack_sent_, received_) != received_) {
        send(Received{received_});
    }
    stream.write(std::string_view(bytes_).substr(std::exchange(written_, end)));
    bytes_.resize(end);
}

bool ReliableLink::on_ack(std::uint64_t count)
{
    if (count < dropped_ + acked_bytes_ || count - dropped_ > bytes_.size()) {
        return false;
    }
    acked_bytes_ = count - dropped_;
    written_ = std::max(written_, acked_bytes_);
    if (acked_bytes_ >= unacked_bytes()) {
        bytes_.erase(0, acked_bytes_);
        written_ -= acked_bytes_;
        dropped_ += std::exchange(acked_bytes_, 0);
    }
    if (bytes_.empty() && bytes_.capacity() > ClusterThresholds::max_idle_buffer_bytes()) {
        bytes_.shrink_to_fit();
    }
    return true;
}

} // namespace janus::detail
