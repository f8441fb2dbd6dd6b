#pragma once
// Caller, the identity of a client that calls a grain from outside the program.

#include <boost/core/nvp.hpp>

#include <janus/list.hpp>
#include <janus/string.hpp>
#include <janus/values/reflection/type_info.hpp>

namespace janus {

/// Says who has made an exposed call. `http_api` fills in each field of this type in a message.
struct Caller {
    String id;               ///< Limits and stored replies are kept apart by this string.
    List<String> roles = {}; ///< Only the program gives these a meaning.

    friend bool operator==(Caller const&, Caller const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("id", id);
        archive& boost::serialization::make_nvp("roles", roles);
    }
};

template <> struct type_info<Caller> {
    static constexpr std::string_view name = "Caller";
    static constexpr bool may_skip_defaults = true;
    static constexpr std::array<std::string_view, 1> defaults{"roles"};
};

} // namespace janus
