#pragma once
// ResultWaiters holds the requests for the result of a workflow that has not ended. Only the turns
// of the grain's cell use it.

#include <memory>
#include <vector>

#include "workflows/workflow_instance.hpp"

namespace janus::detail {

class ResultWaiters {
public:
    explicit ResultWaiters(GrainContext const& grain) : grain_(grain) {}

    void add(ReplySlot& request);
    /// Returns true if any caller still wants its reply.
    bool has_callers() const;
    /// Replies to all requests. The workflow must have ended.
    void reply(WorkflowInstance const& workflow);
    /// Puts the requests back into the mailbox, from which they follow the grain to its next host.
    void ask_again();
    void fail(AskError const& error);

private:
    struct Drop {
        void operator()(ReplySlot* slot) const { drop_sender(*slot); }
    };
    using Request = std::unique_ptr<ReplySlot, Drop>;

    bool is_wanted(Request const& request) const;
    void remove_unwanted();

    GrainContext const& grain_;
    std::vector<Request> requests_;
};

} // namespace janus::detail
