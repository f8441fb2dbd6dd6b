#pragma once
// StoreKeyHash: for tables in memory; it differs from one build to the next.

#include <janus/store.hpp>

namespace janus::detail {

struct StoreKeyHash {
    std::size_t operator()(StoreKey const& key) const noexcept
    {
        std::hash<std::string> const hash;
        return hash(key.key) * 31 + hash(key.type);
    }
};

} // namespace janus::detail
