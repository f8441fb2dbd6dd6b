#include <janus/values/pid.hpp>

#include <fmt/format.h>

namespace janus {

String Pid::to_text() const
{
    return String(node == 0 ? fmt::format("<{}>", number) : fmt::format("<{}/{}>", node, number));
}

} // namespace janus
