#pragma once
// ProcessLock lets the processes that share a store see which of them are alive. Each process locks
// one byte of a file, at the offset of its number. The operating system releases the lock when the
// process ends, even after a crash. Any thread may use it.

#include <cstdint>
#include <string>

namespace janus::detail {

/// Returns the path of a store's lock file. Like SQLite's log, it is next to the file itself, and
/// not next to a symbolic link, so that all names of a store share it.
std::string lock_path_of(std::string const& store_path);

class ProcessLock {
public:
    // Throws std::system_error if the file cannot be opened or created.
    explicit ProcessLock(std::string const& path);
    ~ProcessLock();
    ProcessLock(ProcessLock const&) = delete;
    ProcessLock& operator=(ProcessLock const&) = delete;

    // Locks the byte of this number. Returns false if it is already locked.
    bool hold(std::int64_t number);
    void release(std::int64_t number);
    bool is_held(std::int64_t number) const;

    // The file contains a note of one short line, which is independent of the locks.
    // Errors are ignored.
    std::string read_note() const;
    void write_note(std::string note);

private:
    int fd_ = -1;
};

} // namespace janus::detail
