#include "seams/machine.hpp"

#include <array>

#include <unistd.h>

namespace janus::detail {

std::string host_name()
{
    std::array<char, 256> name{};
    return ::gethostname(name.data(), name.size() - 1) == 0 && name[0] != 0 ? name.data() : "node";
}

} // namespace janus::detail
