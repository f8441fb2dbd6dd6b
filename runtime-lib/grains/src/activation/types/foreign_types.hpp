#pragma once
// ForeignTypes represents the grain types that only other versions of the program have. A
// reference to such a grain is just a type name and a key, so this node can give it a cell and
// forward its messages like those of any remote grain. The node never hosts such a grain, because
// it does not announce the type to the cluster. Any thread may use this class.

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include <janus/grain.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

class ForeignTypes {
public:
    // Returns the type with this name, which lives as long as this object. Returns null if the name
    // is too long or there are too many types, because the name comes from another node.
    GrainType const* find_or_add(std::string_view name);

private:
    Lock lock_;
    std::map<std::string, GrainType, std::less<>> types_;
};

} // namespace janus::detail
