#pragma once
// Blocking wrappers around the calls of StoreTables, and writes that change tables.

#include "store/purging.hpp"
#include "store/tables.hpp"
#include "store_calls.hpp"

namespace entry_calls {

template <class Result, class Start> Result result_of_call(Start start)
{
    auto promise = std::make_shared<std::promise<Result>>();
    start([promise](Result result) { promise->set_value(std::move(result)); });
    return store_calls::wait_for(promise->get_future());
}

template <class Result, class Start> Result successful_result(Start start)
{
    Result result = result_of_call<Result>(start);
    INFO(result.failure.text);
    REQUIRE(result.status == janus::StoreStatus::done);
    return result;
}

inline janus::detail::EntryPage read_entries(janus::Store& store,
                                             janus::detail::EntryQuery const& query)
{
    return successful_result<janus::detail::EntryPage>(
        [&](auto done) { store.features().tables->read_entries(query, done); });
}

inline std::vector<janus::detail::TableTag> list_tables(janus::Store& store,
                                                        janus::StoreKey const& grain)
{
    return successful_result<janus::detail::TableList>(
               [&](auto done) { store.features().tables->list_tables(grain, done); })
        .tables;
}

inline janus::detail::EntryPurge purge_entries(janus::Store& store, std::size_t limit)
{
    return successful_result<janus::detail::EntryPurge>(
        [&](auto done) { store.features().tables->purge_entries(limit, done); });
}

// Returns the number of deleted entries.
inline std::size_t purge_all_entries(janus::Store& store, std::size_t limit)
{
    std::size_t deleted = 0;
    for (janus::detail::EntryPurge last{.has_more = true}; last.has_more; deleted += last.deleted) {
        last = purge_entries(store, limit);
        CHECK(last.deleted <= limit);
    }
    return deleted;
}

inline bool has_retired_tables(janus::Store& store)
{
    return successful_result<janus::detail::CandidatePage>([&](auto done) {
               store.features().purging->list_candidates({{}, janus::detail::max_row_time, 1},
                                                         done);
           })
        .has_retired_tables;
}

// Adds the changes of one more commit to a write.
inline void add_changes(janus::StoreWrite& write, janus::detail::TableChanges changes)
{
    if (!write.tables) {
        write.tables = std::make_shared<janus::detail::TableWrite>();
    }
    write.tables->commits.push_back(
        std::make_shared<janus::detail::TableChanges const>(std::move(changes)));
}

// Sets entries whose keys are the numbers below `count`, with six digits.
inline janus::detail::TableChange numbered_entries(std::size_t count, std::string const& value)
{
    janus::detail::TableChange change;
    for (std::size_t number = 0; number < count; ++number) {
        change.entries.emplace(std::to_string(1'000'000 + number).substr(1), value);
    }
    return change;
}

} // namespace entry_calls
