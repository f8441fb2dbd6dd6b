#pragma once
// The error type of channels.

#include <array>
#include <cstdint>
#include <source_location>
#include <string_view>

#include <janus/values/reflection/type_info.hpp>
#include <janus/values/variant.hpp>

namespace janus {

/// The reason why a channel could not send or receive. It has the shape of a generated `error`
/// type. Any thread may use it.
struct ChannelError {
    /// The channel has been closed.
    struct ChannelClosed {
        friend bool operator==(ChannelClosed const&, ChannelClosed const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };

    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t { ChannelClosed };

    /// Holds the current case.
    Variant<ChannelClosed> value;

    friend bool operator==(ChannelError const&, ChannelError const&) = default;
};

template <> struct type_info<ChannelError> {
    static constexpr std::string_view name = "ChannelError";
    static constexpr bool may_skip_defaults = true;
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 1> cases{"ChannelClosed"};
};

/// Used by generated code. Panics because a closed channel's error was not handled.
[[noreturn]] void channel_closed(std::source_location where = std::source_location::current());

} // namespace janus
