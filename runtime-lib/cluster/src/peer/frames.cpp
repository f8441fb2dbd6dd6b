// Adds the length and the kind to a frame's content, and splits a stream into frames again.

#include "peer/frames.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "message/node_directory.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

namespace {

// The number of bytes in a frame's length, which counts the kind and the content.
constexpr std::size_t length_size = 4;

std::size_t length_at(std::string_view bytes) noexcept
{
    std::size_t length = 0;
    for (std::size_t i = length_size; i-- > 0;) {
        length = (length << 8) | static_cast<unsigned char>(bytes[i]);
    }
    return length;
}

} // namespace

std::string framed(FrameKind kind, std::string_view content)
{
    std::string frame;
    frame.reserve(length_size + 1 + content.size());
    append_fixed(frame, content.size() + 1, length_size);
    frame += static_cast<char>(kind);
    frame += content;
    return frame;
}

ExitReason shortened_for_frame(ExitReason reason)
{
    // A frame has at most one reason and two keys of grains, which have the same limit.
    constexpr std::size_t max_reason_bytes = max_grain_key_bytes;
    static_assert(max_reason_bytes + 2 * max_grain_key_bytes < FrameReader::max_member_frame);
    auto* const error = get_if<ExitReason::error>(&reason.value);
    auto* const panicked = get_if<ExitReason::panic>(&reason.value);
    String* const text = error != nullptr      ? &error->item0
                         : panicked != nullptr ? &panicked->item0
                                               : nullptr;
    if (text != nullptr && text->view().size() > max_reason_bytes) {
        *text = String(whole_characters(*text, max_reason_bytes));
    }
    return reason;
}

void append_message(std::string& frames, std::string_view head, std::string_view content)
{
    std::string length;
    append_varint(length, head.size());
    append_fixed(frames, 1 + length.size() + head.size() + content.size(), length_size);
    frames += static_cast<char>(FrameKind::message);
    if (head.empty()) {
        frames += length[0]; // appending one byte is faster
    } else {
        frames.append(length).append(head);
    }
    frames += content;
}

void FrameReader::add(std::string_view piece)
{
    if (read_ >= bytes_.size() / 2) {
        bytes_.erase(0, std::exchange(read_, 0));
    }
    bytes_ += piece;
}

bool FrameReader::is_ready() const noexcept
{
    std::string_view const rest = std::string_view(bytes_).substr(read_);
    return rest.size() >= length_size &&
           (length_at(rest) > largest_ || length_at(rest) <= rest.size() - length_size);
}

std::size_t FrameReader::missing_bytes() const noexcept
{
    std::string_view const rest = std::string_view(bytes_).substr(read_);
    std::size_t const size = rest.size() < length_size ? 0 : length_size + length_at(rest);
    return size - std::min(size, rest.size());
}

std::optional<Frame> FrameReader::next()
{
    std::string_view const rest = std::string_view(bytes_).substr(read_);
    if (failed_ || rest.size() < length_size) {
        return std::nullopt;
    }
    std::size_t const length = length_at(rest);
    if (length == 0 || length > largest_) {
        failed_ = true;
        return std::nullopt;
    }
    if (rest.size() - length_size < length) {
        return std::nullopt;
    }
    read_ += length_size + length;
    return Frame{static_cast<FrameKind>(rest[length_size]),
                 rest.substr(length_size + 1, length - 1)};
}

std::string version_conflict(Hello const& other)
{
    Hello const own;
    if (std::max(own.oldest_version, other.oldest_version) <=
        std::min(own.version, other.version)) {
        return {};
    }
    auto const range = [](Hello const& hello) {
        return fmt::format("{} to {}", hello.oldest_version, hello.version);
    };
    if (is_client_id(other.node)) {
        return fmt::format("the client supports the wire versions {}, and the node {}. Build the "
                           "client with the same version of Janus as the nodes",
                           range(other), range(own));
    }
    return fmt::format("it supports the wire versions {}, this node {}. Upgrade all nodes by one "
                       "version of Janus at a time",
                       range(other), range(own));
}

} // namespace janus::detail
