#pragma once
// Parses JSON with Boost's parser into a tree of our own. Boost's tree would miss the nearest
// double for about one decimal number in ten, and its objects do not hash their keys with a secret
// seed.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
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
    /// Unique keys, in the order of their first occurrence. Similar objects share them.
    struct Keys {
        using Index = boost::unordered_flat_map<std::string_view, std::size_t, SeededHash>;

        /// Returns the number of keys if this one is absent.
        std::size_t position_of(std::string_view wanted) const
        {
            if (positions == nullptr) {
                return static_cast<std::size_t>(std::ranges::find(names, wanted) - names.begin());
            }
            auto const found = positions->find(wanted);
            return found != positions->end() ? found->second : names.size();
        }

        std::span<std::string_view const> names = {};
        Index const* positions = nullptr; ///< Is null for a small object.
    };
    struct Object {
        std::size_t size() const { return keys->names.size(); }
        std::string_view key(std::size_t position) const { return keys->names[position]; }
        /// Returns null if the key is absent.
        JsonNode const* find(std::string_view key) const
        {
            std::size_t const position = keys->position_of(key);
            return position < size() ? &values[position] : nullptr;
        }

        Keys const* keys = nullptr;
        JsonNode const* values = nullptr;
    };

    /// Only an integer that is too large for `std::int64_t` is a `std::uint64_t`.
    [[no_unique_address]] std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double,
                                       std::string_view, Array, Object> content;
    /// If a double was written as an exact `std::int64_t`, this is that integer minus the double.
    std::optional<std::int16_t> integer_excess = {};
};

/// Returns the root, which keeps the document alive, or null after an error. Sets `read` to the
/// number of bytes consumed, which is the offset of the error if there is one.
std::shared_ptr<JsonNode const> read_json(std::string_view text, std::size_t& read,
                                          boost::system::error_code& error);

} // namespace janus::detail
