// The conformance suite for StorePurging.

#include <catch2.hpp>

#include "providers.hpp"
#include "store/purging.hpp"
#include "store_calls.hpp"

namespace purging_test {

using janus::StoreStatus;
using janus::detail::RowEdit;
using store_calls::commit;
using store_calls::load;
using store_calls::write_of;

namespace {

StoreStatus edit(janus::Store& store, RowEdit change)
{
    auto const result = std::make_shared<std::promise<StoreStatus>>();
    store.features().purging->edit(std::move(change),
                                   [result](auto outcome) { result->set_value(outcome.status); });
    return store_calls::wait_for(result->get_future());
}

// Returns the last letter of each candidate's key. Each page has one row.
std::string candidates(janus::Store& store, std::int64_t until)
{
    std::string found;
    for (janus::detail::CandidateQuery query{{}, janus::RowTime(until), 1};;) {
        auto const result = std::make_shared<std::promise<janus::detail::CandidatePage>>();
        store.features().purging->list_candidates(
            query, [result](auto listed) { result->set_value(listed); });
        auto const page = store_calls::wait_for(result->get_future());
        INFO(page.failure.text);
        REQUIRE(page.status == StoreStatus::done);
        if (page.rows.empty()) {
            return found;
        }
        found += page.rows[0].key.key.back();
        query.after = page.rows[0].position;
    }
}

} // namespace

TEMPLATE_TEST_CASE("a store lists, trims and deletes rows for the purge", "[store][purge]",
                   MemoryProvider, ModelProvider, DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    std::string const long_key(3'000, 'e');
    janus::StoreKey const erased{"t", long_key}, twin{"u", long_key}, living{"t", "l"},
        due{"t", "d"};
    for (janus::StoreKey const& key : {erased, twin, living, due}) {
        janus::StoreWrite write = write_of(key, 0, load(*store, key).row.epoch, "state");
        write.erase = key.key == long_key;
        write.purge_at = janus::RowTime(key == due ? 50 : 0);
        REQUIRE(commit(*store, write).status == StoreStatus::done);
    }
    janus::StoreRow const outdated = load(*store, due).row;
    janus::StoreWrite change = write_of(due, 1, 1, "more");
    change.appends = true;
    change.purge_at = janus::RowTime(70); // a write never postpones the time
    REQUIRE(commit(*store, change).status == StoreStatus::done);
    CHECK(candidates(*store, 49) == "ee");
    CHECK(candidates(*store, 50) == "eed");
    CHECK(edit(*store, {RowEdit::Kind::remove, due, outdated}) == StoreStatus::conflict);

    janus::StoreRow row = load(*store, due).row;
    row.purge_at = janus::RowTime(90);
    CHECK(edit(*store, {RowEdit::Kind::postpone, due, row}) == StoreStatus::done);
    CHECK(candidates(*store, 89) == "ee");
    row.bytes = "less";
    row.purge_at = janus::RowTime(0);
    CHECK(edit(*store, {RowEdit::Kind::rewrite, due, row}) == StoreStatus::done);
    row = load(*store, due).row;
    CHECK((row.bytes == "less" && row.etag == 3 && row.stored_at == change.stored_at));

    CHECK(edit(*store, {RowEdit::Kind::remove, erased, load(*store, erased).row}) ==
          StoreStatus::done);
    CHECK(candidates(*store, 100) == "e");
    // The former owner cannot bring the row back, whether it repeats a write or makes a new one.
    CHECK(commit(*store, write_of(erased, 0, 1, "late")).status == StoreStatus::conflict);
    CHECK(commit(*store, write_of(erased, 1, 1, "late")).status == StoreStatus::conflict);
    CHECK(load(*store, erased).row.etag == 0);
}

TEMPLATE_TEST_CASE("a reader learns the highest logical time of the deleted rows", "[store][purge]",
                   DURABLE_PROVIDERS)
{
    TestType provider;
    auto const store = provider.open();
    janus::StoreKey const key{"t", "k"};
    for (std::int64_t const micros : {5, 9, 7}) {
        REQUIRE(commit(*store, write_of(key, 0, load(*store, key).row.epoch, "state")).status ==
                StoreStatus::done);
        RowEdit removal{RowEdit::Kind::remove, key, load(*store, key).row};
        removal.logical_time = janus::Timestamp::from_microseconds(micros);
        REQUIRE(edit(*store, removal) == StoreStatus::done);
    }
    auto const other = provider.open();
    REQUIRE(load(*other, key).status == StoreStatus::done);
    CHECK(other->features().purging->deleted_logical_time().micros() == 9);
}

} // namespace purging_test
