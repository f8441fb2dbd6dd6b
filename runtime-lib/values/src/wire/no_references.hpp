#pragma once
// NoReferences is the ReferenceTable for values that are stored. Such a value outlives all actors
// and callers, so it cannot refer to any.

#include "wire/references.hpp"
#include "wire/remote_call.hpp"

namespace janus::detail {

class NoReferences : public ReferenceTable {
public:
    std::uint64_t this_node() const noexcept override { return 0; }
    ActorName export_actor(Address) override
    {
        was_used = true;
        return {};
    }
    std::uint64_t new_call() override
    {
        was_used = true;
        return 1;
    }
    void report_unsent_reply(std::string_view) override {}
    Address import_actor(ActorName const&, Protocols const&) override { return {}; }
    void send_reply(std::uint64_t, EncodedReply) noexcept override {}
    std::int64_t elapsed_milliseconds() noexcept override { return 0; }

    bool was_used = false;
};

} // namespace janus::detail
