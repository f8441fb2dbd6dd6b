#pragma once
// A resource that counts how many of its kind exist.

#include <memory>

namespace counted {

inline int count = 0;

struct Resource {
    Resource() { ++count; }
    ~Resource() { --count; }
};

inline std::unique_ptr<Resource> make()
{
    return std::make_unique<Resource>();
}
inline int alive()
{
    return count;
}

} // namespace counted
