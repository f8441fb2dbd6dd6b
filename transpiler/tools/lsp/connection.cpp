#include "lsp/connection.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

namespace janus::lsp {

namespace {

// This is several times the largest source file, and a larger length is more likely a damaged one.
constexpr std::size_t max_content_bytes = std::size_t{256} << 20;

/// Returns the length that a header announces, or 0. The field is searched anywhere in the header,
/// so that the next message is found again after a length that was too small.
std::size_t content_length(std::string header)
{
    constexpr std::string_view field = "content-length:";
    std::ranges::transform(header, header.begin(),
                           [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    std::size_t const found = header.rfind(field);
    if (found == header.npos) {
        return 0;
    }
    std::size_t const digits =
        std::min(header.find_first_not_of(' ', found + field.size()), header.size());
    std::size_t length = 0;
    std::from_chars(header.data() + digits, header.data() + header.size(), length);
    return length <= max_content_bytes ? length : 0;
}

bool wait_until_ready(int descriptor, short event, int milliseconds)
{
    pollfd wanted{descriptor, event, 0};
    return ::poll(&wanted, 1, milliseconds) > 0;
}

} // namespace

Connection::Connection() : output_(::dup(STDOUT_FILENO))
{
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
    std::signal(SIGPIPE, SIG_IGN);
}

Connection::~Connection()
{
    ::close(output_);
}

bool Connection::read(std::chrono::milliseconds timeout)
{
    if (is_closed_ || !wait_until_ready(STDIN_FILENO, POLLIN, static_cast<int>(timeout.count()))) {
        return false;
    }
    std::array<char, 64 * 1024> bytes;
    ssize_t const count = ::read(STDIN_FILENO, bytes.data(), bytes.size());
    if (count <= 0) {
        is_closed_ = count == 0 || (errno != EINTR && errno != EAGAIN);
        return false;
    }
    input_.append(bytes.data(), static_cast<std::size_t>(count));
    return true;
}

std::optional<std::string> Connection::next_message()
{
    constexpr std::string_view separator = "\r\n\r\n";
    std::size_t const header_size = input_.find(separator);
    if (header_size == input_.npos) {
        return std::nullopt;
    }
    std::size_t const begin = header_size + separator.size();
    std::size_t const length = content_length(input_.substr(0, header_size));
    if (input_.size() < begin + length) {
        return std::nullopt;
    }
    std::string content = input_.substr(begin, length);
    input_.erase(0, begin + length);
    return content;
}

void Connection::send(std::string_view content)
{
    std::string const message =
        fmt::format("Content-Length: {}\r\n\r\n{}", content.size(), content);
    for (std::string_view rest = message; !rest.empty();) {
        ssize_t const count = ::write(output_, rest.data(), rest.size());
        if (count >= 0) {
            rest.remove_prefix(static_cast<std::size_t>(count));
        } else if (errno == EAGAIN) {
            wait_until_ready(output_, POLLOUT, -1);
        } else if (errno != EINTR) {
            is_closed_ = true;
            return;
        }
    }
}

} // namespace janus::lsp
