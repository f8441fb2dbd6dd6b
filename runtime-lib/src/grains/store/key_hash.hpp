#pragma once
// Hashes a StoreKey for tables in memory. Do not store the hash, because it may differ between
// builds.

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
