#pragma once
// ClockRecord remembers what the machine's clock showed when a process last used an SQLite store,
// so that the next process can report a jump. The record describes the machine and not the data, so
// it is kept in the lock file. Losing it loses only a warning.

#include <janus/values/time_values.hpp>

#include "sqlite/process_lock.hpp"

namespace janus::detail {

class ClockRecord {
public:
    /// Reads the former record, and replaces it. `file` must outlive this object.
    explicit ClockRecord(ProcessLock& file);
    ~ClockRecord() { write(); }
    ClockRecord(ClockRecord const&) = delete;
    ClockRecord& operator=(ClockRecord const&) = delete;

    /// Returns how far the clock had jumped since the former record. After a restart of the
    /// machine, a jump forwards looks like downtime, and the result is then zero.
    Duration jump() const { return jump_; }

private:
    void write();

    ProcessLock& file_;
    Duration jump_;
};

} // namespace janus::detail
