// The second part of the conformance suite for stores, which covers their behaviour under faults.

#include <catch2.hpp>

#include "providers.hpp"
#include "store_calls.hpp"

namespace store_faults_test {

using janus::CommitResult;
using janus::ListResult;
using janus::LoadResult;
using janus::Store;
using janus::StoreStatus;
using namespace store_calls;

janus::StoreKey const account{"t", "k"};

// Reads the row twice, because the first call may fail when it finds the connection lost.
janus::StoreRow row_of(Store& store)
{
    result_of<LoadResult>(store, &Store::read, account);
    LoadResult const result = result_of<LoadResult>(store, &Store::read, account);
    INFO(result.failure.text);
    REQUIRE(result.status == StoreStatus::done);
    return result.row;
}

TEMPLATE_TEST_CASE("the write_id of a row resolves a commit with an unknown outcome", "[store]",
                   ALL_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    janus::StoreWrite const write = write_of(account, 0, load(*store, account).row.epoch, "a");
    auto const answer = std::make_shared<std::promise<CommitResult>>();
    provider.lose_answer(*store, [&] {
        store->commit(write, [answer](CommitResult result) { answer->set_value(result); });
    });
    REQUIRE(wait_for(answer->get_future()).status == StoreStatus::unknown);

    // The write was applied completely or not at all. If it is sent again, it is applied only once.
    janus::StoreRow const row = row_of(*store);
    bool const is_written = row.write_id == write.write_id;
    CHECK(row.etag == (is_written ? 1 : 0));
    CHECK(row.bytes == (is_written ? "a" : ""));
    CHECK(commit(*store, write).status == (is_written ? StoreStatus::conflict : StoreStatus::done));
    CHECK(row_of(*store).etag == 1);
    CHECK(row_of(*store).write_id == write.write_id);
}

struct Outcome {
    StoreStatus status;
    std::string failure;
    bool is_permanent;
};

template <class Result, class... Arguments> Outcome outcome_of(Store& store, Arguments... arguments)
{
    Result const result = result_of<Result>(store, arguments...);
    return {result.status, result.failure.text, result.failure.is_row_specific};
}

// Makes the store call `name`, with arguments that are valid for `row`.
Outcome call(Store& store, std::string const& name, janus::StoreRow const& row)
{
    if (name == "commit") {
        return outcome_of<CommitResult>(store, &Store::commit,
                                        write_of(account, row.etag, row.epoch, "b"));
    }
    if (name == "claim") {
        return outcome_of<LoadResult>(store, &Store::claim,
                                      janus::StoreClaim{account, row.owner, row.epoch});
    }
    if (name == "list") {
        return outcome_of<ListResult>(store, &Store::list, account, std::size_t{1});
    }
    if (name == "due") {
        return outcome_of<ListResult>(store, &Store::due, 0, 1, std::size_t{1});
    }
    return outcome_of<LoadResult>(store,
                                  name == "read"     ? &Store::read
                                  : name == "locate" ? &Store::locate
                                                     : &Store::load,
                                  account);
}

TEMPLATE_TEST_CASE("an outage fails each call with a reason, changes nothing and passes", "[store]",
                   ModelProvider, DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    commit(*store, write_of(account, 0, load(*store, account).row.epoch, "a"));
    for (std::string const name : {"read", "locate", "load", "list", "due", "claim", "commit"}) {
        CAPTURE(name);
        janus::StoreRow const before = row_of(*store);
        provider.begin_outage();
        // The call that finds its connection dead cannot know how far it got.
        Outcome const first = call(*store, name, before);
        bool const writes = name == "claim" || name == "commit";
        CHECK((first.status == StoreStatus::unavailable ||
               (writes && first.status == StoreStatus::unknown)));
        CHECK(first.failure != "");
        CHECK_FALSE(first.is_permanent);
        store->release(account);
        CHECK(call(*store, name, before).status == StoreStatus::unavailable);
        provider.end_outage();

        janus::StoreRow const after = row_of(*store);
        CHECK(after.bytes == "a");
        CHECK(std::tie(after.etag, after.epoch, after.owner) ==
              std::tie(before.etag, before.epoch, before.owner));
        CHECK(call(*store, name, before).status == StoreStatus::done);
    }
}

} // namespace store_faults_test
