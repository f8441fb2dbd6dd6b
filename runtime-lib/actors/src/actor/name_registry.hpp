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

    Lock lock;
    std::map<std::string, Entry> entries;
    std::size_t next_sweep = 64; // the size at which the entries of dead actors are removed
};

} // namespace janus::detail
