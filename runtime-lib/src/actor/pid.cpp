#include <janus/values/pid.hpp>

#include <string>

namespace janus {

String Pid::to_text() const
{
    std::string const home = node == 0 ? std::string() : std::to_string(node) + '/';
    return String('<' + home + std::to_string(number) + '>');
}

} // namespace janus
