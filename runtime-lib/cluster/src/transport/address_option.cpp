#include "transport/address_option.hpp"

#include <fmt/format.h>

#include "transport/tcp_net.hpp"

namespace janus::detail {

std::string address_problem(std::string const& text)
{
    return split_address(text).second.empty()
               ? fmt::format("'{}' is not a valid address; write, for example, 10.0.0.5:7470 "
                             "or [::]:7470",
                             text)
               : std::string();
}

} // namespace janus::detail
