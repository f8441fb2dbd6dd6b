// The keys of a type of grains, from the store alone.

#include <janus/grain.hpp>

#include <janus/detail/task/spawn_blocking.hpp>

#include "grain/grain_host.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

class KeyListing final : public BlockingJob {
public:
    KeyListing(Store& store, StoreKey from, std::size_t limit)
        : store_(store), from_(std::move(from)), limit_(limit)
    {}

    // Simulations call this; their store answers at once.
    void run() noexcept override { start(nullptr); }
    void start(std::shared_ptr<BlockingJob> const& self) override
    {
        store_.list(from_, limit_, [this, self](ListResult found) {
            result = std::move(found);
            finish();
        });
    }

    ListResult result;

private:
    Store& store_;
    StoreKey const from_;
    std::size_t const limit_;
};

// The smallest key from this one on that may have the prefix. Lengths stand in front of the text,
// so those that have it lie together for each length, and the rest is skipped (a skip scan).
std::string next_candidate(std::string const& key, std::string_view prefix)
{
    if (prefix.empty()) {
        return key;
    }
    ByteCursor cursor(key);
    cursor.varint(); // the tuple
    cursor.varint();
    bool const is_text = (cursor.varint() & 7) == static_cast<unsigned>(WireKind::bytes);
    std::string_view const text = cursor.counted();
    if (!is_text || cursor.failed()) {
        return key + '\0';
    }
    if (text.starts_with(prefix)) {
        return key;
    }
    std::string head(key.data(), text.data());
    if (text.size() >= prefix.size() && text < prefix) {
        return head += prefix;
    }
    head.back() = static_cast<char>(head.back() + 1); // the last byte of a varint is below 128
    return head;
}

} // namespace

Task<Result<List<Bytes>>> stored_keys(String type, String prefix, std::string after,
                                      std::int64_t limit, bool (*fits)(std::string_view))
{
    constexpr std::size_t page = 128;
    GrainHost& host = host_of(current_runtime());
    List<Bytes> keys;
    StoreKey from{type.to_std(), after + '\0'};
    for (bool has_more = limit > 0; has_more;) {
        auto const listing = std::make_shared<KeyListing>(host.store(), from, page);
        BlockingWait waiting(listing);
        co_await waiting;
        ListResult const& found = listing->result;
        if (found.status != StoreStatus::done) {
            host.store_trouble().begin(from.type + ".all", found.fault);
            co_return AskError{AskError::StorageFailed{false}};
        }
        for (StoreKey const& one : found.keys) {
            if (one.type != from.type || keys.len() == limit) {
                co_return keys;
            }
            from.key = next_candidate(one.key, prefix.view());
            if (from.key == one.key) {
                from.key += '\0';
                if (fits(one.key)) {
                    keys.push(Bytes(one.key));
                }
            }
        }
        has_more = found.keys.size() == page;
    }
    co_return keys;
}

} // namespace janus::detail
