#pragma once
// SimEvents condenses a simulated run into a digest. Equal runs have equal digests in every build.

#include <cstdint>
#include <string_view>

namespace janus::detail {

class SimEvents {
public:
    // Records a turn, and the case of the message that the turn receives, if any.
    void turn(std::int64_t nanoseconds, std::size_t node, std::uint32_t actor,
              std::string_view message_case) noexcept;
    // Records a line of the log or of the program's output.
    void line(std::string_view text) noexcept { mix(text); }

    std::uint64_t digest() const noexcept { return digest_; }
    std::uint64_t turns() const noexcept { return turns_; }

private:
    void mix(std::uint64_t value) noexcept;
    void mix(std::string_view text) noexcept;

    std::uint64_t digest_ = 0xCBF29CE484222325U;
    std::uint64_t turns_ = 0;
};

} // namespace janus::detail
