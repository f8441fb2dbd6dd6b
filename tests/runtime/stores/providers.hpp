#pragma once
// Each provider creates a new store of one kind for a test, and can inject faults into it.
// PostgresqlServer and PostgresqlBuckets are providers too.
//   engine                      is the name of the registered engine that it tests
//   lose_answer(store, send)    makes the outcome of the commit that `send` begins unknown
//   begin_outage, end_outage    make the store unavailable; the in-memory store lacks these

#include "failing_disk.hpp"
#include "postgresql/postgresql_buckets.hpp"
#include "sim/database/model_store.hpp"
#include "store/store_decorators.hpp"
#include "temporary_folder.hpp"

// Makes an in-memory store lose the response to a commit, by the simulator's fault injection.
class LosesAnswers : public janus::Faults {
public:
    void lose_answer(janus::Store&, std::function<void()> const& send)
    {
        is_armed_ = true;
        send();
    }

private:
    bool should_inject(Site site) noexcept override
    {
        return site == Site::outcome_unknown && std::exchange(is_armed_, false);
    }
    void later(std::function<void()> call) override { call(); }

    bool is_armed_ = false;
};

struct MemoryProvider : LosesAnswers {
    static constexpr std::string_view engine = "memory";

    std::unique_ptr<janus::Store> open()
    {
        return janus::detail::make_faulty(janus::open_store("memory", "test"), *this);
    }
};

// store_engine_test.cpp registers this engine.
struct ToyProvider : LosesAnswers {
    static constexpr std::string_view engine = "toy";

    std::unique_ptr<janus::Store> open()
    {
        return janus::detail::make_faulty(janus::open_store("toy://box", "test"), *this);
    }
};

struct ModelProvider : LosesAnswers {
    static constexpr std::string_view engine = {}; // the simulator opens it through a seam
    janus::detail::ManualClock clock;
    janus::detail::Timeline timeline{clock};
    janus::detail::ModelStore model{timeline,
                                    1,
                                    {.violated = [](std::string const& what) { FAIL_CHECK(what); },
                                     .exchanged = [] {},
                                     .stored = [](auto const&) {}}};
    std::size_t nodes = 0;

    std::unique_ptr<janus::Store> open()
    {
        return janus::detail::make_faulty(model.open(nodes++)->open("", ""), *this);
    }
    void begin_outage() { model.cut(0); }
    void end_outage() { model.heal(); }
};

struct SqliteProvider {
    static constexpr std::string_view engine = "sqlite";
    FailingDisk disk;
    TemporaryFolder folder;

    std::unique_ptr<janus::Store> open()
    {
        return janus::open_store(folder.file("store.db"), "test");
    }
    void lose_answer(janus::Store&, std::function<void()> const& send)
    {
        FailingDisk::fails_next_sync = true;
        send();
    }
    void begin_outage() { FailingDisk::is_away = true; }
    void end_outage() { FailingDisk::is_away = false; }
};

// The conformance tests run on these lists. A test fails if a registered engine is missing here.
#define DURABLE_PROVIDERS SqliteProvider, PostgresqlServer, PostgresqlBuckets
#define ALL_PROVIDERS MemoryProvider, ToyProvider, ModelProvider, DURABLE_PROVIDERS
