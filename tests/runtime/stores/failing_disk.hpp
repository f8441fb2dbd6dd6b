#pragma once
// While a FailingDisk exists, SQLite opens its files through a VFS whose calls can be made to fail.
// The error then passes through all of SQLite and of our store.

#include <atomic>
#include <map>
#include <mutex>

#include <sqlite3.h>

class FailingDisk {
public:
    FailingDisk()
    {
        vfs_.zName = "failing";
        vfs_.xOpen = &open;
        sqlite3_vfs_register(&vfs_, 1);
    }
    ~FailingDisk()
    {
        sqlite3_vfs_unregister(&vfs_);
        sqlite3_vfs_register(real(), 1);
        is_away = fails_next_sync = false;
    }
    FailingDisk(FailingDisk const&) = delete;
    FailingDisk& operator=(FailingDisk const&) = delete;

    // Makes locking fail. That fails every transaction, even one whose pages are all in memory.
    static inline std::atomic<bool> is_away{false};
    static inline std::atomic<bool> fails_next_sync{false};

private:
    struct Methods : sqlite3_io_methods {
        sqlite3_io_methods const* real;
    };

    static sqlite3_vfs* real() { return sqlite3_vfs_find("unix"); }
    static sqlite3_io_methods const& real(sqlite3_file* file)
    {
        return *static_cast<Methods const*>(file->pMethods)->real;
    }
    static int sync(sqlite3_file* file, int flags)
    {
        return fails_next_sync.exchange(false) ? SQLITE_IOERR_FSYNC : real(file).xSync(file, flags);
    }
    static int lock(sqlite3_file* file, int offset, int count, int flags)
    {
        return is_away && (flags & SQLITE_SHM_LOCK) != 0
                   ? SQLITE_IOERR_SHMLOCK
                   : real(file).xShmLock(file, offset, count, flags);
    }
    static int open(sqlite3_vfs*, char const* name, sqlite3_file* file, int flags, int* granted)
    {
        static std::mutex mutex;
        static std::map<sqlite3_io_methods const*, Methods> changed; // journals have other methods
        int const result = real()->xOpen(real(), name, file, flags, granted);
        if (file->pMethods != nullptr) {
            Methods methods{*file->pMethods, file->pMethods};
            methods.xSync = &sync;
            methods.xShmLock = &lock;
            std::lock_guard const guard(mutex);
            file->pMethods = &changed.try_emplace(methods.real, methods).first->second;
        }
        return result;
    }

    sqlite3_vfs vfs_ = *real();
};
