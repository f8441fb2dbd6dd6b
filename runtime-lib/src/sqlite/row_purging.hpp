#pragma once
// RowPurging runs the requests of StorePurging, inside the caller's transaction.

#include "sqlite/store_file.hpp"
#include "store/purging.hpp"

namespace janus::detail {

class RowPurging {
public:
    explicit RowPurging(StoreFile& file);

    std::vector<PurgeCandidate> list(CandidateQuery const& query);
    CommitResult edit(RowEdit const& change);
    /// Applies the `purge_at` of a write that has succeeded.
    void schedule(StoreWrite const& write);
    /// Resets the listing. After an error, the transaction cannot end until this is called.
    void reset() noexcept { list_.reset(); }

private:
    SqliteStatement& statement_for(RowEdit const& change);

    StoreFile& file_;
    SqliteStatement list_;
    SqliteStatement schedule_;
    SqliteStatement postpone_;
    SqliteStatement rewrite_;
    SqliteStatement remove_;
    SqliteStatement remove_claim_;
    SqliteStatement drop_pieces_;
};

} // namespace janus::detail
