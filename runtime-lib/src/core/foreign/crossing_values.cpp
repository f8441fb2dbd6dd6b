#include <janus/detail/foreign/crossing_values.hpp>

namespace janus::detail {

std::shared_ptr<ObjectLock> make_object_lock()
{
    return std::make_shared<ObjectLock>();
}

} // namespace janus::detail
