#include <janus/values/light_utilities.hpp>

namespace janus::detail {

std::shared_ptr<void> share_object(void* object, void (*destroy)(void* object))
{
    return {object, destroy};
}

} // namespace janus::detail
