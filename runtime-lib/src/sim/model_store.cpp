#include "sim/model_store.hpp"

#include "store/memory_row.hpp"

namespace janus::detail {

class ModelStore::View final : public Store {
public:
    View(ModelStore& model, std::uint64_t node) : model_(model), node_(node) {}

    void load(StoreKey key, Loaded done) override { done(model_.load(key, node_)); }
    void commit(StoreWrite write, Committed done) override
    {
        done(model_.commit(std::move(write), node_));
    }
    void release(StoreKey) override {} // who wants the row takes it
    std::vector<StoredType> types(StoreUser const&) override { return {}; }
    StoreTraits traits() const override { return {true, true, std::size_t{1} << 30, 1}; }

private:
    ModelStore& model_;
    std::uint64_t const node_;
};

std::unique_ptr<Store> ModelStore::open(std::uint64_t node)
{
    return std::make_unique<View>(*this, node);
}

// Who reads a row owns it from then on: the former owner's writes carry a smaller epoch.
LoadResult ModelStore::load(StoreKey const& key, std::uint64_t node)
{
    Row& row = rows_[{key.type, key.key}];
    if (row.owner != node) {
        row.owner = node;
        ++row.stored.epoch;
    }
    LoadResult result;
    result.status = StoreStatus::done;
    result.row = row.stored;
    return result;
}

CommitResult ModelStore::commit(StoreWrite write, std::uint64_t node)
{
    Row& row = rows_[{write.key.type, write.key.key}];
    return row.owner == node ? commit_to(row.stored, write)
                             : CommitResult{StoreStatus::conflict, row.stored.etag};
}

} // namespace janus::detail
