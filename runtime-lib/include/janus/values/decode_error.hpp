#pragma once
// DecodeError: why a text is not the JSON, base64, URL or date that was asked for. A value.

#include <array>

#include <boost/core/nvp.hpp>

#include <janus/string.hpp>
#include <janus/values/type_info.hpp>

namespace janus {

struct DecodeError {
    struct Invalid {
        String place; // `jobs[2].id`, `line 3, column 7`; may be empty
        String problem;
        friend bool operator==(Invalid const&, Invalid const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("place", place);
            archive& boost::serialization::make_nvp("problem", problem);
        }
    };
    enum class Case : std::uint8_t { Invalid };
    Variant<Invalid> value;

    String message() const
    {
        auto const& [place, problem] = as<Invalid>(*this);
        return place.is_empty() ? problem : place + ": " + problem;
    }
    friend bool operator==(DecodeError const&, DecodeError const&) = default;
};

template <> struct type_info<DecodeError> {
    static constexpr std::string_view name = "DecodeError";
    static constexpr bool is_error = true;
    static constexpr std::array<std::string_view, 1> cases{"Invalid"};
};

} // namespace janus
