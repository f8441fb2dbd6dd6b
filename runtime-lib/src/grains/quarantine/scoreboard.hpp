#pragma once
// The Scoreboard is a temporary file that shows which recorded work a process is running. It proves
// to a successor on the same machine that the other work in the ledger has not ended the process.
// Errors are not reported, because the ledger alone decides if there is no file.

#include <cstdint>
#include <vector>

#include "quarantine/attempt_ledger.hpp"

namespace janus::detail {

class Scoreboard {
public:
    explicit Scoreboard(std::uint64_t process) : process_(process) {}
    Scoreboard(Scoreboard const&) = delete;
    ~Scoreboard();

    /// Returns an idle slot, which is never 0. The file exists while any slot is in use. Only one
    /// thread at a time may call these two.
    std::uint64_t acquire_slot();
    void release_slot(std::uint64_t slot);

    /// Any thread may call these two for a slot that is in use.
    void set_running(std::uint64_t slot, std::uint64_t subject, std::int64_t number) const;
    void set_idle(std::uint64_t slot) const { set_running(slot, 0, 0); }

private:
    std::uint64_t const process_;
    int descriptor_ = -1;
    std::uint64_t slot_count_ = 0;
    std::vector<std::uint64_t> free_slots_;
};

/// Returns false if the scoreboard of the entry's process shows that it was not running the work
/// with this number.
bool may_have_been_running(LedgerEntry const& entry, std::int64_t number);
void remove_scoreboard(std::uint64_t process);

} // namespace janus::detail
