// The three framings of TCP sockets: lines, length prefixes and raw bytes.
#include "net/framing.hpp"

#include <fmt/format.h>

#include <janus/values/panic.hpp>

#include "net/connection.hpp"

namespace janus::detail {

namespace {

class Lines final : public Framing {
public:
    explicit Lines(std::size_t max_size) : max_size_(max_size) {}

    Step read(std::string_view bytes) override
    {
        std::size_t const end = bytes.find('\n', searched_);
        searched_ = end == bytes.npos ? bytes.size() : 0;
        std::string_view line = bytes.substr(0, end);
        line.remove_suffix(line.ends_with('\r') ? 1 : 0);
        return line.size() > max_size_ ? too_large(max_size_)
               : end == bytes.npos     ? Step{}
                                       : text(end + 1, line);
    }
    Step read_last(std::string_view rest) override
    {
        return rest.empty() ? Framing::read_last(rest) : text(rest.size(), rest);
    }
    void write(std::string& out, Outgoing const& message) const override
    {
        out.append(message.data) += '\n';
    }

private:
    std::size_t const max_size_;
    std::size_t searched_ = 0; // the length of the prefix that is known to have no line feed
};

class LengthPrefixed final : public Framing {
public:
    LengthPrefixed(std::size_t width, std::size_t max_size) : width_(width), max_size_(max_size) {}

    Step read(std::string_view bytes) override
    {
        std::uint64_t const size = number_in(bytes.substr(0, width_));
        return size > max_size_               ? too_large(max_size_)
               : bytes.size() < width_ + size ? Step{}
                                              : binary(width_ + size, bytes.substr(width_, size));
    }
    void write(std::string& out, Outgoing const& message) const override
    {
        if (width_ < 8 && message.data.size() >> (8 * width_) != 0) {
            panic("",
                  fmt::format("a message of {} bytes is too long for .length({})",
                              message.data.size(), width_),
                  {});
        }
        append_number(out, message.data.size(), width_);
        out += message.data;
    }

private:
    std::size_t const width_;
    std::size_t const max_size_;
};

class Raw final : public Framing {
public:
    Step read(std::string_view bytes) override
    {
        // `NetFraming::raw` promises pieces of at most 64 KiB.
        bytes = bytes.substr(0, 65'536);
        return binary(bytes.size(), bytes);
    }
    void write(std::string& out, Outgoing const& message) const override { out += message.data; }
};

} // namespace

Framing::Step Framing::read_last(std::string_view rest)
{
    return rest.empty() ? Step{0, NetEvent{NetEvent::Eof{}}}
                        : ended(abnormal_closure, "closed in the middle of a message");
}

Framing::Step Framing::text(std::size_t used, std::string_view bytes)
{
    String made(bytes);
    return made.is_valid_utf8() ? Step{used, NetEvent{NetEvent::Text{std::move(made)}}}
                                : ended(invalid_data, "a text message is not valid UTF-8");
}

Framing::Step Framing::too_large(std::size_t max_size)
{
    return ended(too_big, fmt::format("a message has more than {} bytes", max_size));
}

std::uint64_t Framing::number_in(std::string_view bytes)
{
    std::uint64_t number = 0;
    for (char const byte : bytes) {
        number = number << 8 | static_cast<unsigned char>(byte);
    }
    return number;
}

void Framing::append_number(std::string& out, std::uint64_t number, std::size_t bytes)
{
    while (bytes-- > 0) {
        out += static_cast<char>(number >> (8 * bytes));
    }
}

std::unique_ptr<Framing> make_framing(NetFraming const& framing, std::int64_t max_message)
{
    auto const max_size = static_cast<std::size_t>(std::max<std::int64_t>(max_message, 0));
    if (which(framing) == NetFraming::Case::lines) {
        return std::make_unique<Lines>(max_size);
    }
    if (which(framing) == NetFraming::Case::raw) {
        return std::make_unique<Raw>();
    }
    std::int64_t const width = as<NetFraming::length>(framing)._0;
    if (width < 1 || width > 8) {
        fail_because("the framing .length takes 1 to 8 bytes");
    }
    return std::make_unique<LengthPrefixed>(static_cast<std::size_t>(width), max_size);
}

} // namespace janus::detail
