#pragma once
// ExecutionCheck verifies that a handler whose caller is told "not executed" has had no effect. It
// trusts neither the compiler's proof nor the flag in the request's slot.

#include <optional>
#include <string>
#include <unordered_map>

#include "sim/checks/verdict.hpp"

namespace janus::detail {

class ExecutionCheck {
public:
    explicit ExecutionCheck(Verdict& verdict) : verdict_(verdict) {}

    void takes(Cell& cell, Envelope const& envelope);
    void denies(Cell& cell, ReplySlot const& request);

private:
    // Describes the last message that a cell has taken.
    struct Handler {
        ReplySlot const* request = nullptr; // may dangle
        std::uint32_t generation = 0;
        int executed_asks = 0;
        std::optional<std::string> fields = {}; // a grain's stored fields before the handler
        bool is_large = false;                  // the grain's fields are no longer compared
    };

    /// Adds `change` to `executed_asks` of the handler that has made the request, if there is one.
    void count_for_caller(ReplySlot const& request, int change);

    Verdict& verdict_;
    std::unordered_map<Cell const*, Handler> handlers_;
};

} // namespace janus::detail
