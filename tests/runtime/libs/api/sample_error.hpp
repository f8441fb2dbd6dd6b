#pragma once
// The declared error of the sample grains.

#include <janus/api.hpp>
#include <janus/detail/wire/error_codec.hpp>

namespace api_test {

struct RoomError {
    struct Locked {
        std::int64_t until = 0;
        janus::String reason = {};
        janus::String code = {};
        janus::String unlisted = {};

        friend bool operator==(Locked const&, Locked const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("until", until);
            archive& boost::serialization::make_nvp("reason", reason);
            archive& janus::secret_field("code", code);
            archive& boost::serialization::make_nvp("unlisted", unlisted);
        }
    };
    enum class Case : std::uint8_t { Locked };

    janus::Variant<Locked> value;

    friend bool operator==(RoomError const&, RoomError const&) = default;
};

/// Lists the secret `code` too, which the runtime must leave out all the same.
using RoomErrorFields = std::tuple<janus::ErrorField<RoomError, &RoomError::Locked::until>,
                                   janus::ErrorField<RoomError, &RoomError::Locked::reason>,
                                   janus::ErrorField<RoomError, &RoomError::Locked::code>>;

} // namespace api_test

template <> struct janus::type_info<api_test::RoomError> {
    static constexpr std::string_view name = "api_test.RoomError";
    static constexpr bool is_error = true;
    static constexpr std::array<std::string_view, 1> cases{"Locked"};
    static janus::ErrorCodec const codec;
};
inline janus::ErrorCodec const janus::type_info<api_test::RoomError>::codec =
    janus::error_codec<api_test::RoomError>();

namespace api_test {

inline RoomError locked_error(std::int64_t until, janus::String reason)
{
    return {RoomError::Locked{until, std::move(reason), "4711", "internal"}};
}

} // namespace api_test
