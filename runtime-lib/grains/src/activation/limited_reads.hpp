#pragma once
// LimitedReads reads the store for a caller that holds no permit of a StoreGate, and that may stop
// waiting. While too many such reads are open, further ones fail at once with a transient failure.
// Any thread may use it.

#include <janus/store.hpp>

namespace janus::detail {

class GrainHost;
class StoreGates;

/// The methods work like those of `Store`.
class LimitedReads {
public:
    /// Throws StoreError if the host's store cannot be opened.
    explicit LimitedReads(GrainHost& host);

    void read(StoreKey key, Store::Loaded done) const;
    void locate(StoreKey key, Store::Loaded done) const;
    void list(StoreKey from, std::size_t limit, Store::Listed done) const;
    void due(std::int64_t from, std::int64_t until, std::size_t limit, Store::Listed done) const;

private:
    StoreGates& gates_;
    Store& store_;
};

} // namespace janus::detail
