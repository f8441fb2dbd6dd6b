#include "store/store_engine.hpp"

#include <algorithm>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

std::vector<StoreEngine>& store_engine_list()
{
    static auto& engines = *new std::vector<StoreEngine>{
        {.name = "memory",
         .kind = StoreKind::memory,
         .usage = "memory",
         .open = [](std::string const&) { return open_memory_store(); }}};
    return engines;
}

} // namespace

void add_store_engine(StoreEngine engine)
{
    JANUS_ASSERT(engine.open != nullptr);
    JANUS_ASSERT(engine.kind != StoreKind::remote || engine.without_passwords != nullptr);
    JANUS_ASSERT(engine.kind == StoreKind::file || !engine.takes_paths);
    for (StoreEngine const& other : store_engines()) {
        JANUS_ASSERT(other.name != engine.name && !(other.takes_paths && engine.takes_paths));
        JANUS_ASSERT(std::ranges::find_first_of(other.schemes, engine.schemes) ==
                     other.schemes.end());
    }
    store_engine_list().push_back(std::move(engine));
}

std::span<StoreEngine const> store_engines()
{
    return store_engine_list();
}

} // namespace janus::detail
