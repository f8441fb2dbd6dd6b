#pragma once
// The error type of decoders.

#include <array>

#include <boost/core/nvp.hpp>

#include <janus/string.hpp>
#include <janus/values/reflection/type_info.hpp>

namespace janus {

/// The reason why a string is not valid JSON, base64, hex, a URL or a date. Any thread may use it.
struct DecodeError {
    /// The input does not have the expected format.
    struct Invalid {
        String place;   ///< Such as `jobs[2].id` or `line 3, column 7`. It may be empty.
        String problem; ///< What is wrong at that place.
        friend bool operator==(Invalid const&, Invalid const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("place", place);
            archive& boost::serialization::make_nvp("problem", problem);
        }
    };
    /// Names the cases, in the order of the alternatives of `value`.
    enum class Case : std::uint8_t { Invalid };
    /// Holds the current case.
    Variant<Invalid> value;

    /// Returns `place: problem`, or only the problem if the place is empty.
    String message() const
    {
        auto const& [place, problem] = as<Invalid>(*this);
        return place.is_empty() ? problem : place + ": " + problem;
    }
    friend bool operator==(DecodeError const&, DecodeError const&) = default;
};

template <> struct type_info<DecodeError> {
    static constexpr std::string_view name = "DecodeError";
    static constexpr bool may_skip_defaults = true;
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 1> cases{"Invalid"};
};

} // namespace janus
