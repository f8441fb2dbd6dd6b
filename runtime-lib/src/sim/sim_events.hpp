#pragma once
// SimEvents records a simulated run as a digest of all events, and keeps the most recent events for
// failure reports. Equal runs have equal digests in every build.

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

namespace janus::detail {

class SimEvents {
public:
    // Records a turn and the message that it receives, if any. The views must refer to string
    // literals, because they are kept.
    void turn(std::int64_t nanoseconds, std::size_t node, std::uint32_t actor,
              std::string_view name, std::string_view message_type, std::string_view message_case);
    // Records a line of the log or of the program's output.
    void line(std::int64_t nanoseconds, std::string_view text);

    std::uint64_t digest() const noexcept { return digest_; }
    std::uint64_t turns() const noexcept { return turns_; }
    // Returns the last `count` events as text, oldest first.
    std::vector<std::string> last(std::size_t count) const;

private:
    struct Event {
        std::int64_t at = 0;
        std::size_t node = 0;
        std::uint32_t actor = 0; // 0 for a line of text
        std::string_view name;
        std::string_view type;
        std::string_view message_case;
        std::string text;
    };
    static constexpr std::size_t kept = 200;

    void mix(std::uint64_t value) noexcept;
    void mix(std::string_view text) noexcept;
    Event& next();

    std::uint64_t digest_ = 0xCBF29CE484222325U;
    std::uint64_t turns_ = 0;
    std::uint64_t count_ = 0;
    std::vector<Event> events_{kept};
};

} // namespace janus::detail
