#include <janus/store.hpp>

bool FUNCTION(char const* store)
{
    return janus::open_store(store, "shared") != nullptr;
}
