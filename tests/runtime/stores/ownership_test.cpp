#include <catch2.hpp>

#include <vector>

#include "providers.hpp"
#include "store_calls.hpp"

using janus::StoreKey;
using janus::StoreStatus;
using janus::StoreWrite;
using store_calls::commit;
using store_calls::load;
using store_calls::write_of;

namespace {

StoreKey const never_stored{"t", "k"};

} // namespace

TEMPLATE_TEST_CASE("loading a row that was never stored takes ownership of it", "[store]",
                   DURABLE_PROVIDERS)
{
    TestType provider;
    auto first = provider.open();
    auto const second = provider.open();
    CHECK(load(*first, never_stored).status == StoreStatus::done);
    CHECK(load(*first, never_stored).status == StoreStatus::done);
    CHECK(load(*second, never_stored).status == StoreStatus::elsewhere);
    CHECK(commit(*second, write_of(never_stored, 0, 1, "b")).status == StoreStatus::conflict);
    CHECK(commit(*first, write_of(never_stored, 0, 1, "a")).status == StoreStatus::done);
    CHECK(load(*second, never_stored).status == StoreStatus::elsewhere);

    StoreKey const other{"t", "other"};
    CHECK(load(*first, other).status == StoreStatus::done);
    first.reset();
    CHECK(load(*second, other).status == StoreStatus::done);
    CHECK(load(*second, never_stored).row.bytes == "a");
}

TEMPLATE_TEST_CASE("a row that was never stored is released, and a stored row is kept", "[store]",
                   DURABLE_PROVIDERS)
{
    TestType provider;
    auto const first = provider.open();
    auto const second = provider.open();
    load(*first, never_stored);
    second->release(never_stored); // has no effect, because `first` owns the row
    CHECK(load(*second, never_stored).status == StoreStatus::elsewhere);
    first->release(never_stored);
    CHECK(load(*first, {"t", "after it"}).status == StoreStatus::done);
    CHECK(load(*second, never_stored).status == StoreStatus::done);
    CHECK(load(*first, never_stored).status == StoreStatus::elsewhere);
    CHECK(commit(*second, write_of(never_stored, 0, 1, "a")).status == StoreStatus::done);
    second->release(never_stored);
    CHECK(load(*second, never_stored).row.bytes == "a");
    CHECK(load(*first, never_stored).status == StoreStatus::elsewhere);
}

TEMPLATE_TEST_CASE("an erased row keeps its owner", "[store]", DURABLE_PROVIDERS)
{
    TestType provider;
    auto const first = provider.open();
    auto const second = provider.open();
    load(*first, never_stored);
    commit(*first, write_of(never_stored, 0, 1, "a"));
    StoreWrite erase = write_of(never_stored, 1, 1, "");
    erase.erase = true;
    REQUIRE(commit(*first, erase).status == StoreStatus::done);
    CHECK(load(*second, never_stored).status == StoreStatus::elsewhere);
}

TEMPLATE_TEST_CASE("of many processes that start a grain at once one gets it", "[store]",
                   DURABLE_PROVIDERS)
{
    TestType provider;
    std::vector<std::unique_ptr<janus::Store>> stores;
    for (int i = 0; i < 4; ++i) {
        stores.push_back(provider.open());
    }
    for (int round = 0; round < 20; ++round) {
        StoreKey const key{"t", std::to_string(round)};
        std::vector<std::future<janus::LoadResult>> results;
        for (auto const& store : stores) {
            auto promise = std::make_shared<std::promise<janus::LoadResult>>();
            results.push_back(promise->get_future());
            store->load(key, [promise](janus::LoadResult result) {
                promise->set_value(std::move(result));
            });
        }
        int owners = 0;
        for (auto& result : results) {
            owners += store_calls::wait_for(std::move(result)).status == StoreStatus::done ? 1 : 0;
        }
        CHECK(owners == 1);
    }
}
