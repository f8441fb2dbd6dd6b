#include "peer/session.hpp"

#include <utility>

namespace janus::detail {

bool Session::connect(std::unique_ptr<Stream> stream, std::uint64_t count)
{
    if (!confirmed(count)) {
        return false;
    }
    stream_ = std::move(stream);
    told_ = received_;
    written_ = confirmed_;
    return true;
}

void Session::flush()
{
    if (unwritten() + to_confirm() == 0) {
        return;
    }
    std::size_t const end = bytes_.size();
    if (std::exchange(told_, received_) != received_) {
        send(Received{received_});
    }
    stream_->write(std::string_view(bytes_).substr(std::exchange(written_, end)));
    bytes_.resize(end);
}

bool Session::confirmed(std::uint64_t count)
{
    constexpr std::size_t kept_room = std::size_t{16} << 20;
    if (count < dropped_ + confirmed_ || count - dropped_ > bytes_.size()) {
        return false;
    }
    confirmed_ = count - dropped_;
    written_ = std::max(written_, confirmed_);
    if (confirmed_ >= unconfirmed()) {
        bytes_.erase(0, confirmed_);
        written_ -= confirmed_;
        dropped_ += std::exchange(confirmed_, 0);
    }
    if (bytes_.empty() && bytes_.capacity() > kept_room) {
        bytes_.shrink_to_fit();
    }
    return true;
}

} // namespace janus::detail
