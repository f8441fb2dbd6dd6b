#include "sqlite/lasting_locks.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdarg>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <new>
#include <optional>
#include <string>
#include <utility>

#include <fcntl.h>
#include <sqlite3.h>
#include <unistd.h>

#include "platform/platform.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

namespace {

// SQLite may take a lock through one of its descriptors of a file, and change it through another.
// All locks of a file must therefore belong to a single open file, which is called its holder.
class LockHolders {
public:
    /// Is the holder of a file that keeps its POSIX locks.
    static constexpr int no_holder = -1;

    // A connection that is already open may have POSIX locks, which no holder could release.
    LockHolders()
    {
        std::error_code error;
        for (std::filesystem::directory_iterator entry("/dev/fd", error), end;
             !error && entry != end; entry.increment(error)) {
            int const descriptor = std::atoi(entry->path().filename().c_str());
            bool const is_inherited = (::fcntl(descriptor, F_GETFD) & FD_CLOEXEC) == 0;
            if (std::optional<FileId> const file = file_of(descriptor); file && !is_inherited) {
                earlier_files_[descriptor] = *file;
            }
        }
    }

    /// Returns nothing and sets `errno` if the holder cannot be opened.
    std::optional<int> ensure_holder(int descriptor)
    {
        LockGuard const guard(lock_);
        if (auto const known = users_.find(descriptor); known != users_.end()) {
            return known->second.holder;
        }
        std::optional<FileId> const file = file_of(descriptor);
        if (!file) {
            return std::nullopt;
        }
        int holder = no_holder;
        if (User const* const other = find_user(*file)) {
            holder = other->holder;
        } else if (!was_open_earlier(*file) && (holder = open_holder(descriptor)) < 0) {
            return std::nullopt;
        }
        users_[descriptor] = {*file, holder};
        return holder;
    }

    /// SQLite closes no descriptor of a file while it needs a lock on that file.
    void forget(int descriptor)
    {
        LockGuard const guard(lock_);
        earlier_files_.erase(descriptor);
        auto const user = users_.extract(descriptor);
        if (user && user.mapped().holder != no_holder && !find_user(user.mapped().file)) {
            ::close(user.mapped().holder);
        }
    }

private:
    using FileId = std::pair<dev_t, ino_t>;
    struct User {
        FileId file;
        int holder;
    };

    static std::optional<FileId> file_of(int descriptor)
    {
        struct stat status{};
        return ::fstat(descriptor, &status) == 0
                   ? std::optional(FileId(status.st_dev, status.st_ino))
                   : std::nullopt;
    }

    // A later connection may want a lock for writing, which needs a file that is open for writing.
    static int open_holder(int descriptor)
    {
        if ((::fcntl(descriptor, F_GETFL) & O_ACCMODE) == O_RDONLY) {
            std::string const path = "/dev/fd/" + std::to_string(descriptor);
            if (int const writable = ::open(path.c_str(), O_RDWR | O_CLOEXEC); writable >= 0) {
                return writable;
            }
        }
        return ::fcntl(descriptor, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    }

    User const* find_user(FileId file) const
    {
        auto const found =
            std::ranges::find_if(users_, [&](auto const& one) { return one.second.file == file; });
        return found != users_.end() ? &found->second : nullptr;
    }

    bool was_open_earlier(FileId file) const
    {
        return std::ranges::any_of(earlier_files_, [&](auto const& one) {
            return one.second == file && file_of(one.first) == file;
        });
    }

    Lock lock_;
    std::map<int, User> users_;           // by the descriptors that SQLite has locked
    std::map<int, FileId> earlier_files_; // by descriptor
};

// The table is never destroyed, because a connection may outlive `main`.
LockHolders& lock_holders()
{
    static LockHolders* const table = new LockHolders;
    return *table;
}

// Like the C library, this passes on any third argument as a pointer.
int fcntl_for_sqlite(int descriptor, int command, ...)
try {
    std::va_list arguments;
    va_start(arguments, command);
    void* const argument = va_arg(arguments, void*);
    va_end(arguments);
    std::optional<int> const lasting = platform::open_file_lock_command(command);
    std::optional<int> const holder =
        lasting ? lock_holders().ensure_holder(descriptor) : std::optional(LockHolders::no_holder);
    if (!holder) {
        return -1;
    }
    if (*holder == LockHolders::no_holder) {
        return ::fcntl(descriptor, command, argument);
    }
    static_cast<struct flock*>(argument)->l_pid = 0; // The system refuses any other value.
    return ::fcntl(*holder, *lasting, argument);
} catch (std::bad_alloc const&) {
    errno = ENOMEM;
    return -1;
}

int close_for_sqlite(int descriptor)
{
    lock_holders().forget(descriptor);
    ::close(descriptor);
    return 0;
}

// All of SQLite's file systems for Unix share one table of system calls, and so do the runtimes of
// several plug-ins. The first one serves them all, because only it knows the holders that exist.
bool try_replace_sqlite_calls()
{
    sqlite3_vfs* const vfs = sqlite3_vfs_find("unix");
    if (vfs == nullptr) {
        return false;
    }
    auto const as_call = [](auto* function) {
        return reinterpret_cast<sqlite3_syscall_ptr>(function);
    };
    lock_holders();
    sqlite3_mutex* const mutex = sqlite3_mutex_alloc(SQLITE_MUTEX_STATIC_VFS2);
    sqlite3_mutex_enter(mutex);
    bool const is_first = vfs->xGetSystemCall(vfs, "close") == as_call(&::close);
    if (is_first) {
        vfs->xSetSystemCall(vfs, "close", as_call(&close_for_sqlite));
        vfs->xSetSystemCall(vfs, "fcntl", as_call(&fcntl_for_sqlite));
    }
    sqlite3_mutex_leave(mutex);
    return is_first;
}

} // namespace

void make_sqlite_locks_last()
{
    [[maybe_unused]] static bool const is_replaced = try_replace_sqlite_calls();
}

} // namespace janus::detail
