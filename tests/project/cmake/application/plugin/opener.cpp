#include <janus/store.hpp>

/// Returns 1 if the store can be opened.
extern "C" std::int64_t visit(char const* store)
{
    return janus::open_store(store, "opener") != nullptr ? 1 : 0;
}
