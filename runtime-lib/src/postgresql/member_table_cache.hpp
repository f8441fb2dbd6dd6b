#pragma once
// MemberTableCache keeps what one session has read from the membership tables, so that the server
// sends the document and each report only when they have changed. It needs no help from the
// writers. Discard it with its session, because another server may reuse transaction ids. It is not
// thread-safe.

#include <map>

#include "postgresql/connection/pipeline.hpp"
#include "store/member_table.hpp"

namespace janus::detail {

class MemberTableCache {
public:
    /// Queues two statements. The first reads the version, which is its first column, and the
    /// document. The second reads the heartbeats.
    void queue_reads(Pipeline& server) const;
    /// Takes the result of the first statement, and returns the document.
    std::string const& update_document(Pipeline::Rows const& rows);
    /// Takes the result of the second statement, and returns all heartbeats with their reports.
    std::vector<Heartbeat> update_heartbeats(Pipeline::Rows const& rows);

private:
    struct Report {
        std::uint64_t hash = 0; // as the server computes it, from the node and the bytes
        std::string bytes;
    };

    std::uint64_t document_writer_ = 0; // the id of the transaction that wrote `document_`
    std::string document_;
    std::map<std::uint64_t, Report> reports_; // by node
};

} // namespace janus::detail
