// Checks that calls which share a transaction give the same results as sequential calls.

#include <random>

#include "providers.hpp"
#include "store_calls.hpp"

namespace batch_test {

using janus::Store;
using Results = std::vector<std::string>;

// Makes a fixed sequence of random calls. With `together`, they queue up behind a blocked call, so
// that they form one batch.
Results call_at_random(Store& store, bool together)
{
    Results results;
    auto const note = [&](auto... parts) {
        ((results.emplace_back(std::to_string(static_cast<std::uint64_t>(parts)))), ...);
    };
    auto const loaded = [&](janus::LoadResult const& found) {
        note(found.status);
        if (found.status == janus::StoreStatus::done) {
            note(found.row.etag, found.row.epoch, found.row.owner == store.owner());
            results.push_back(found.row.bytes);
        }
    };
    auto const finish = [&] {
        store_calls::result_of<janus::LoadResult>(store, &Store::read, janus::StoreKey{});
    };
    std::promise<void> gate;
    if (together) {
        store.read({}, [opened = gate.get_future().share()](auto const&) { opened.wait(); });
    }
    std::mt19937 random(1);
    for (int i = 0; i < 1'000; ++i) {
        janus::StoreKey const key{"t", std::to_string(random() % 150)};
        std::uint64_t const kind = random() % 50, guess = random() % 2;
        if (kind == 0) {
            store.list(key, 100, [&](janus::ListResult const& found) { note(found.keys.size()); });
        } else if (kind < 8) {
            store.read(key, loaded);
        } else if (kind < 16) {
            store.load(key, loaded);
        } else if (kind < 24) {
            store.claim({.key = key, .from = guess * store.owner(), .epoch = 0}, loaded);
        } else {
            store.commit(store_calls::write_of(key, guess, 1, std::to_string(i)),
                         [&](janus::CommitResult const& result) { note(result.status); });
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
    TestType batched;
    SqliteProvider reference;
    CHECK(call_at_random(*batched.open(), true) == call_at_random(*reference.open(), false));
}

} // namespace batch_test
