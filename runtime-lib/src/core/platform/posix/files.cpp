// Files with POSIX alone. A POSIX lock belongs to the process, and closing any descriptor of a file
// releases all of the process's locks on that file. A table therefore records which descriptor
// holds each byte, and descriptors stay open until no byte of their file is locked.

#include "platform/platform.hpp"

#include <map>
#include <mutex>
#include <set>
#include <utility>
#include <vector>

#if defined(__APPLE__)
#include <sys/mount.h>
#endif

#include "platform/byte_range.hpp"

namespace janus::detail::platform {

namespace {

struct LockedFile {
    std::map<std::int64_t, int> holders; // the descriptor for each locked offset
    std::set<int> other_lockers;         // see `note_locking_descriptor`
    std::vector<int> to_close;

    bool may_be_locked() const { return !holders.empty() || !other_lockers.empty(); }
};

struct LockTable {
    std::mutex mutex;
    std::map<std::pair<dev_t, ino_t>, LockedFile> files;
};

// The table is never destroyed, because a store may outlive `main`.
LockTable& lock_table()
{
    static LockTable* const table = new LockTable;
    return *table;
}

std::pair<dev_t, ino_t> identity_of(int file)
{
    struct stat status{};
    ::fstat(file, &status);
    return {status.st_dev, status.st_ino};
}

bool set_lock(int file, short type, std::int64_t offset)
{
    struct flock range = byte_range(type, offset);
    return ::fcntl(file, F_SETLK, &range) == 0;
}

} // namespace

bool lock_byte(int file, std::int64_t offset)
{
    std::lock_guard const guard(lock_table().mutex);
    auto& holders = lock_table().files[identity_of(file)].holders;
    return set_lock(file, F_WRLCK, offset) && holders.emplace(offset, file).first->second == file;
}

void unlock_byte(int file, std::int64_t offset)
{
    std::lock_guard const guard(lock_table().mutex);
    auto& holders = lock_table().files[identity_of(file)].holders;
    if (auto const held = holders.find(offset); held != holders.end() && held->second == file) {
        set_lock(file, F_UNLCK, offset);
        holders.erase(held);
    }
}

bool is_byte_locked(int file, std::int64_t offset)
{
    std::lock_guard const guard(lock_table().mutex);
    auto const& holders = lock_table().files[identity_of(file)].holders;
    if (auto const held = holders.find(offset); held != holders.end()) {
        return held->second != file;
    }
    struct flock range = byte_range(F_WRLCK, offset);
    return ::fcntl(file, F_GETLK, &range) != 0 || range.l_type != F_UNLCK;
}

void close_lock_file(int file)
{
    std::lock_guard const guard(lock_table().mutex);
    auto const identity = identity_of(file);
    LockedFile& locked = lock_table().files[identity];
    for (auto const& [offset, holder] : locked.holders) {
        if (holder == file) {
            set_lock(file, F_UNLCK, offset);
        }
    }
    std::erase_if(locked.holders, [file](auto const& held) { return held.second == file; });
    locked.other_lockers.erase(file);
    locked.to_close.push_back(file);
    if (!locked.may_be_locked()) {
        for (int const descriptor : locked.to_close) {
            ::close(descriptor);
        }
        lock_table().files.erase(identity);
    }
}

void note_locking_descriptor(int file)
{
    std::lock_guard const guard(lock_table().mutex);
    lock_table().files[identity_of(file)].other_lockers.insert(file);
}

bool has_process_locks(char const* path)
{
    struct stat status{};
    if (::stat(path, &status) != 0) {
        return false;
    }
    std::lock_guard const guard(lock_table().mutex);
    auto const found = lock_table().files.find({status.st_dev, status.st_ino});
    return found != lock_table().files.end() && found->second.may_be_locked();
}

std::optional<int> open_file_lock_command(int) noexcept
{
    return std::nullopt;
}

#if defined(__APPLE__)

timespec modification_time(struct stat const& status) noexcept
{
    return status.st_mtimespec;
}

timespec change_time(struct stat const& status) noexcept
{
    return status.st_ctimespec;
}

bool is_on_network_file_system(char const* path) noexcept
{
    struct statfs facts{};
    return ::statfs(path, &facts) == 0 && (facts.f_flags & MNT_LOCAL) == 0;
}

char const* const libpq_name = "libpq.5.dylib";

#else

timespec modification_time(struct stat const& status) noexcept
{
    return status.st_mtim;
}

timespec change_time(struct stat const& status) noexcept
{
    return status.st_ctim;
}

bool is_on_network_file_system(char const*) noexcept
{
    return false;
}

char const* const libpq_name = "libpq.so.5";

#endif

// On macOS, a plain fsync leaves the data in the cache of the disk.
bool sync_file(int file) noexcept
{
#if defined(F_FULLFSYNC)
    if (::fcntl(file, F_FULLFSYNC) == 0) {
        return true;
    }
#endif
    return ::fsync(file) == 0;
}

bool sync_file_system(int file) noexcept
{
    ::sync();
    return sync_file(file);
}

} // namespace janus::detail::platform
