#include <map>
#include <utility>

#include <janus/store.hpp>

#include "seams/lock.hpp"
#include "store/memory_row.hpp"

namespace janus {

namespace {

class MemoryStore final : public Store {
public:
    void load(StoreKey key, Loaded done) override
    {
        LoadResult result;
        {
            detail::LockGuard const guard(lock_);
            result.status = StoreStatus::done;
            auto const found = rows_.find({key.type, key.key});
            if (found != rows_.end()) {
                result.row = found->second;
            } else {
                result.row.epoch = 1;
            }
        }
        done(std::move(result));
    }

    void commit(StoreWrite write, Committed done) override
    {
        CommitResult result;
        {
            detail::LockGuard const guard(lock_);
            StoreRow& row = rows_[{write.key.type, write.key.key}];
            row.epoch = 1; // it never has another owner
            result = detail::commit_to(row, write);
        }
        done(result);
    }

    void release(StoreKey) override {} // nobody else uses it

    std::vector<StoredType> types(StoreUser const&) override { return {}; } // it is new

    StoreTraits traits() const override { return {false, false, std::size_t{1} << 30, 1}; }

private:
    detail::Lock lock_;
    std::map<std::pair<std::string, std::string>, StoreRow> rows_;
};

} // namespace

std::unique_ptr<Store> open_memory_store()
{
    return std::make_unique<MemoryStore>();
}

} // namespace janus
