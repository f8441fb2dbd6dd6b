#include "activation/rows/query_error.hpp"

#include <janus/detail/wire/error_codec.hpp>

namespace janus::detail {

struct QueryError {
    struct Refused {
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    enum class Case : std::uint8_t { Refused };

    Variant<Refused> value;
};

} // namespace janus::detail

namespace janus {

template <> struct type_info<detail::QueryError> {
    static constexpr std::string_view name = "QueryError";
    static constexpr bool is_error = true;
    static ErrorCodec const codec;
    static constexpr std::array<std::string_view, 1> cases{"Refused"};
};
constinit ErrorCodec const type_info<detail::QueryError>::codec = error_codec<detail::QueryError>();

Error detail::query_error(std::string_view name, String text)
{
    return Error(String(name), text, ErrorValue(QueryError{}, text, false));
}

} // namespace janus
