#include "activation/limited_reads.hpp"

#include <utility>

#include "activation/grain_host.hpp"
#include "store/key_hash.hpp"

namespace janus::detail {

namespace {

// Reports the failure to `done` if it returns false.
template <class Result>
bool admit_request(RequestLimit& open, std::size_t limit, std::function<void(Result)>& done)
{
    if (open.try_add(done, limit)) {
        return true;
    }
    Result refusal;
    refusal.failure.text = "too many reads are waiting for the store. Check whether it is "
                           "overloaded, or whether a table is locked.";
    done(std::move(refusal));
    return false;
}

bool admit_read(StoreGates& gates, StoreKey const& key, Store::Loaded& done)
{
    StoreGate& gate = gates[shard_of_row(key, gates.shard_count())];
    return admit_request(gate.reads(), gate.max_waiting(), done);
}

bool admit_listing(StoreGates& gates, Store::Listed& done)
{
    return admit_request(gates.listings(), StoreGate::max_waiting_grains, done);
}

} // namespace

LimitedReads::LimitedReads(GrainHost& host) : gates_(host.store_gates()), store_(host.store()) {}

void LimitedReads::read(StoreKey key, Store::Loaded done) const
{
    if (admit_read(gates_, key, done)) {
        store_.read(std::move(key), std::move(done));
    }
}

void LimitedReads::locate(StoreKey key, Store::Loaded done) const
{
    if (admit_read(gates_, key, done)) {
        store_.locate(std::move(key), std::move(done));
    }
}

void LimitedReads::list(StoreKey from, std::size_t limit, Store::Listed done) const
{
    if (admit_listing(gates_, done)) {
        store_.list(std::move(from), limit, std::move(done));
    }
}

void LimitedReads::due(std::int64_t from, std::int64_t until, std::size_t limit,
                       Store::Listed done) const
{
    if (admit_listing(gates_, done)) {
        store_.due(from, until, limit, std::move(done));
    }
}

} // namespace janus::detail
