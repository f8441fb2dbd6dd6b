#include "peer/bulk_lane.hpp"

namespace janus::detail {

void BulkLane::add(Address to, std::string frame)
{
    size_ += frame.size();
    ++receivers_[key_of(to)];
    waiting_.emplace_back(key_of(to), std::move(frame));
}

void BulkLane::feed(ReliableLink& link)
{
    auto const& [to, frame] = waiting_.front();
    std::string_view const part = std::string_view(frame).substr(fed_, piece);
    link.send_framed(framed(FrameKind::piece, part));
    size_ -= part.size();
    fed_ += part.size();
    if (fed_ == frame.size()) {
        if (--receivers_[to] == 0) {
            receivers_.erase(to);
        }
        fed_ = 0;
        waiting_.pop_front();
    }
}

} // namespace janus::detail
