#pragma once
// RowPurging runs the requests of StorePurging, inside the caller's transaction.

#include "sqlite/row_tables.hpp"
#include "sqlite/store_file.hpp"
#include "store/purging.hpp"

namespace janus::detail {

class RowPurging {
public:
    RowPurging(StoreFile& file, RowTables& tables);

    std::vector<PurgeCandidate> list(CandidateQuery const& query);
    CommitResult edit(RowEdit const& change);
    /// Applies the `purge_at` of a write that has succeeded.
    void schedule(StoreWrite const& write);

private:
    SqliteStatement& statement_for(RowEdit const& change);

    StoreFile& file_;
    RowTables& tables_;
    SqliteStatement remove_claim_;
    SqliteStatement drop_pieces_;
    SqliteStatement record_deletion_;
};

} // namespace janus::detail
