#pragma once
// Parses JSON with Boost's parser into a tree of our own. Boost's tree would miss the nearest
// double for about one decimal number in ten, and its objects do not hash their keys with a secret
// seed.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <variant>

#include <boost/system/error_code.hpp>
#include <boost/unordered/unordered_flat_map.hpp>

#include <janus/values/comparison/hash.hpp>

namespace janus::detail {

/// A value in a parsed document. The document owns all that a node refers to.
struct JsonNode {
    struct Array {
        JsonNode const* elements = nullptr;
        std::size_t size = 0;
    };
    /// Has unique keys, in the order of their first occurrence.
    struct Object {
        using Index = boost::unordered_flat_map<std::string_view, std::size_t, SeededHash>;

        std::string_view key(std::size_t position) const;
        JsonNode const& value(std::size_t position) const;
        /// Returns `size` if the key is absent.
        std::size_t position_of(std::string_view wanted) const;

        JsonNode const* keys_and_values = nullptr; ///< Each key is followed by its value.
        std::size_t size = 0;
        Index const* positions = nullptr; ///< Is null for a small object.
    };

    /// Only an integer that is too large for `std::int64_t` is a `std::uint64_t`.
    [[no_unique_address]] std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double,
                                       std::string_view, Array, Object> content;
    /// If a double was written as an exact `std::int64_t`, this is that integer minus the double.
    std::optional<std::int16_t> integer_excess = {};
};

inline std::string_view JsonNode::Object::key(std::size_t position) const
{
    return std::get<std::string_view>(keys_and_values[2 * position].content);
}

inline JsonNode const& JsonNode::Object::value(std::size_t position) const
{
    return keys_and_values[2 * position + 1];
}

inline std::size_t JsonNode::Object::position_of(std::string_view wanted) const
{
    if (positions != nullptr) {
        auto const found = positions->find(wanted);
        return found != positions->end() ? found->second : size;
    }
    std::size_t position = 0;
    while (position < size && key(position) != wanted) {
        ++position;
    }
    return position;
}

/// Returns the root, which keeps the document alive, or null after an error. Sets `read` to the
/// number of bytes consumed, which is the offset of the error if there is one.
std::shared_ptr<JsonNode const> read_json(std::string_view text, std::size_t& read,
                                          boost::system::error_code& error);

} // namespace janus::detail
