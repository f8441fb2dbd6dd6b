#pragma once
// Blocking wrappers around the asynchronous calls of a store.

#include <catch2.hpp>

#include <chrono>
#include <future>
#include <memory>
#include <string>

#include <janus/store.hpp>

namespace store_calls {

template <class T> T wait_for(std::future<T> result)
{
    REQUIRE(result.wait_for(std::chrono::seconds(60)) == std::future_status::ready);
    return result.get();
}

template <class Result, class Call, class... Arguments>
Result result_of(janus::Store& store, Call call, Arguments... arguments)
{
    auto promise = std::make_shared<std::promise<Result>>();
    (store.*call)(arguments...,
                  [promise](Result result) { promise->set_value(std::move(result)); });
    return wait_for(promise->get_future());
}

inline janus::LoadResult load(janus::Store& store, janus::StoreKey const& key)
{
    return result_of<janus::LoadResult>(store, &janus::Store::load, key);
}

inline janus::CommitResult commit(janus::Store& store, janus::StoreWrite const& write)
{
    return result_of<janus::CommitResult>(store, &janus::Store::commit, write);
}

inline janus::StoreWrite write_of(janus::StoreKey key, std::uint64_t etag, std::uint64_t epoch,
                                  std::string bytes)
{
    janus::StoreWrite write;
    write.key = std::move(key);
    write.expect_etag = etag;
    write.epoch = epoch;
    write.write_id = 77;
    write.stored_at = janus::RowTime(5);
    write.revision = 2;
    write.bytes = std::move(bytes);
    return write;
}

} // namespace store_calls
