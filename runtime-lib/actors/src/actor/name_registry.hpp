#pragma once
// NameRegistry maps names to the actors of one system. Any thread may use it.

#include <cstddef>
#include <map>
#include <string>

#include <janus/registry.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

struct NameRegistry {
    struct Entry {
        Address address;
        Protocols protocols;
    };

    static constexpr std::size_t min_sweep = 64; // a smaller table is not worth sweeping

    Lock lock;
    std::map<std::string, Entry> entries;
    std::size_t next_sweep = min_sweep; // the size at which dead actors are removed
};

} // namespace janus::detail
