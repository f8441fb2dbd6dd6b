#pragma once
// What the processes that share an SQLite store record in the file beside it: which of them are
// alive, and what the machine's clock last showed.

#include <cstdint>
#include <string>

#include <janus/values/time_values.hpp>

namespace janus::detail {

/// Returns the path to which symbolic links lead, even if no file is there yet.
std::string followed_path_of(std::string const& store_path);
/// Returns the path of a store's lock file. Like SQLite's log, it is next to the file itself, and
/// not next to a symbolic link, so that all names of a store share it.
std::string lock_path_of(std::string const& store_path);

/// ProcessLock lets the processes that share a store see which of them are alive. Each process
/// locks one byte of a file, at the offset of its number. The operating system releases the lock
/// when the process ends, even after a crash. Any thread may use it.
class ProcessLock {
public:
    /// Throws std::system_error if the file cannot be opened or created.
    explicit ProcessLock(std::string const& path);
    ~ProcessLock();
    ProcessLock(ProcessLock const&) = delete;
    ProcessLock& operator=(ProcessLock const&) = delete;

    /// Locks the byte of this number. Returns false if it is already locked.
    bool hold(std::int64_t number);
    void release(std::int64_t number);
    /// Returns whether a process has locked the byte of this number.
    bool is_held(std::int64_t number) const;
    /// Returns whether a process has locked the byte of any number.
    bool is_any_held() const;

    /// The file contains a note of one short line, which is independent of the locks.
    /// Errors are ignored.
    std::string read_note() const;
    void write_note(std::string note);

private:
    int fd_ = -1;
};

/// ClockRecord remembers what the machine's clock showed when a process last used an SQLite store,
/// so that the next process can report a jump. The record describes the machine and not the data,
/// so it is kept in the lock file. Losing it loses only a warning.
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
