#pragma once
// Each kind of store, new for one test. PostgresqlServer is one too.

#include "postgresql_server.hpp"
#include "store/memory_store.hpp"
#include "temporary_folder.hpp"

struct MemoryProvider {
    std::unique_ptr<janus::Store> open() { return janus::open_memory_store(); }
};

struct ModelProvider {
    janus::detail::MemoryRows model;
    std::uint64_t nodes = 0;
    std::unique_ptr<janus::Store> open() { return model.open(++nodes); }
};

struct SqliteProvider {
    TemporaryFolder folder;
    std::unique_ptr<janus::Store> open()
    {
        return janus::open_store(folder.file("store.db"), "test");
    }
};
