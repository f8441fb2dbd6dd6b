#pragma once
// NameRegistry maps names to the actors of one system. Any thread may use it.

#include <cstddef>
#include <map>
#include <string>

#include <janus/registry.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class NameRegistry {
public:
    // Returns false if another living actor has the name.
    bool add(std::string const& name, Address address, Protocols protocols);
    void remove(std::string const& name);
    Address find(std::string const& name, Protocols const& protocols) const;

private:
    struct Entry {
        Address address;
        Protocols protocols;
    };

    mutable Lock lock_;
    std::map<std::string, Entry> entries_;
    std::size_t next_sweep_ = 64; // size at which the entries of dead actors are removed
};

} // namespace janus::detail
