#pragma once
// ForwardingStore passes every call to another store. A decorator overrides the calls that it
// changes.

#include <janus/store.hpp>

#include "store/member_table.hpp"

namespace janus::detail {

class ForwardingStore : public Store {
public:
    explicit ForwardingStore(std::unique_ptr<Store> store) : store_(std::move(store)) {}

    void read(StoreKey key, Loaded done) override { store_->read(key, done); }
    void locate(StoreKey key, Loaded done) override { store_->locate(key, done); }
    void claim(StoreClaim claim, Loaded done) override { store_->claim(claim, done); }
    void load(StoreKey key, Loaded done) override { store_->load(key, done); }
    void commit(StoreWrite write, Committed done) override { store_->commit(write, done); }
    void release(StoreKey key) override { store_->release(key); }
    void list(StoreKey from, std::size_t limit, Listed done) override
    {
        store_->list(from, limit, done);
    }
    void due(std::int64_t from, std::int64_t until, std::size_t limit, Listed done) override
    {
        store_->due(from, until, limit, done);
    }
    void due_in_shard(std::size_t shard, std::int64_t from, std::int64_t until, std::size_t limit,
                      Listed done) override
    {
        // A decorator that changes `due` needs nothing more for a store without shards.
        if (shard_count() == 1) {
            return due(from, until, limit, done);
        }
        store_->due_in_shard(shard, from, until, limit, done);
    }
    void probe(std::size_t shard, Listed done) override { store_->probe(shard, done); }
    void prove(StoreKey key, Committed done) override { store_->prove(key, done); }
    std::uint64_t interruptions(std::size_t shard) override { return store_->interruptions(shard); }
    void flush(Listed done) override { store_->flush(done); }
    std::size_t shard_count() const override { return store_->shard_count(); }
    bool is_shared() const override { return store_->is_shared(); }
    std::uint64_t owner() const override { return store_->owner(); }
    void renew_owner() override { store_->renew_owner(); }
    void watch_clock(NodeClock& clock) override { store_->watch_clock(clock); }
    StoreFeatures features() override { return store_->features(); }
    std::unique_ptr<MemberTable> open_members() override { return store_->open_members(); }

protected:
    std::unique_ptr<Store> store_;
};

} // namespace janus::detail
