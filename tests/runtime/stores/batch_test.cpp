// Checks that calls which share a transaction give the same results as sequential calls.

#include <random>

#include "providers.hpp"
#include "store_calls.hpp"

namespace batch_test {

using janus::Store;
using Results = std::vector<std::string>;

// Makes a fixed sequence of random calls. With `together`, they queue up behind a blocked call, so
// that they form large batches. Only a store with one connection orders a listing with other calls.
Results call_at_random(Store& store, bool together, bool orders_listings)
{
    Results results(1'000);
    auto const finish = [&] { store_calls::result_of<janus::ListResult>(store, &Store::flush); };
    store_calls::load(store, {"t", "first"}); // `flush` does not wait for the creation of a table
    std::promise<void> gate;
    if (together) {
        store.read({}, [opened = gate.get_future().share()](auto const&) { opened.wait(); });
    }
    std::mt19937 random(1);
    for (std::size_t i = 0; i < results.size(); ++i) {
        auto const note = [&result = results[i]](auto... parts) {
            ((result += std::to_string(static_cast<std::uint64_t>(parts)) + ' '), ...);
        };
        auto const loaded = [&, i, note](janus::LoadResult const& found) {
            note(found.status);
            if (found.status == janus::StoreStatus::done) {
                note(found.row.etag, found.row.epoch, found.row.owner == store.owner());
                results[i] += found.row.bytes;
            }
        };
        janus::StoreKey const key{"t", std::to_string(random() % 150)};
        std::uint64_t const kind = random() % 50, guess = random() % 2;
        if (kind == 0) {
            store.list(key, 100, [=](janus::ListResult const& found) {
                note(found.status, orders_listings ? found.keys.size() : 0);
            });
        } else if (kind < 8) {
            store.read(key, loaded);
        } else if (kind < 16) {
            store.load(key, loaded);
        } else if (kind < 24) {
            store.claim({.key = key, .from = guess * store.owner(), .epoch = 0}, loaded);
        } else {
            store.commit(store_calls::write_of(key, guess, 1, std::to_string(i)),
                         [note](janus::CommitResult const& result) { note(result.status); });
        }
        if (!together) {
            finish();
        }
    }
    gate.set_value();
    finish();
    return results;
}

TEMPLATE_TEST_CASE("calls of all kinds in one batch keep their order", "[store]", DURABLE_PROVIDERS)
{
    constexpr bool orders_listings = std::is_same_v<TestType, SqliteProvider>;
    TestType batched;
    SqliteProvider reference;
    CHECK(call_at_random(*batched.open(), true, orders_listings) ==
          call_at_random(*reference.open(), false, orders_listings));
}

TEMPLATE_TEST_CASE("each append in a batch is guarded by its own etag", "[store]",
                   DURABLE_PROVIDERS)
{
    constexpr unsigned rows = 120; // enough for each bucket to group its writes
    TestType provider;
    auto const store = provider.open();
    auto const key_of = [](unsigned row) { return janus::StoreKey{"t", std::to_string(row)}; };
    std::promise<void> gate;
    store->read({}, [opened = gate.get_future().share()](auto const&) { opened.wait(); });
    for (unsigned row = 0; row < rows; ++row) {
        store->load(key_of(row), [](auto const&) {});
    }
    std::vector<std::string> acknowledged(rows);
    for (unsigned round = 0; round < 3; ++round) {
        for (unsigned row = 0; row < rows; ++row) {
            std::string const bytes{static_cast<char>(round), static_cast<char>(row)};
            unsigned const etag = round == 2 ? round - row % 2 : round;
            janus::StoreWrite write = store_calls::write_of(key_of(row), etag, 1, bytes);
            write.appends = round != 0;
            store->commit(write, [&, row, bytes](janus::CommitResult const& result) {
                acknowledged[row] += result.status == janus::StoreStatus::done ? bytes : "";
            });
        }
    }
    gate.set_value();
    for (unsigned row = 0; row < rows; ++row) {
        std::string const stored = store_calls::load(*store, key_of(row)).row.bytes;
        CHECK(stored == acknowledged[row]);
        CHECK(stored.size() == (row % 2 == 0 ? 6 : 4));
    }
}

} // namespace batch_test
