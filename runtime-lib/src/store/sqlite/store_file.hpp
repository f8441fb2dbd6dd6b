#pragma once
// StoreFile: an SQLite file that has been checked to be a store of ours and to be in a state we can
// use. Opening throws StoreError and then has changed nothing. One thread uses it at a time.

#include <atomic>
#include <cstdint>
#include <string>

#include "store/sqlite/process_lock.hpp"
#include "store/sqlite/sqlite_connection.hpp"

namespace janus::detail {

class StoreFile {
public:
    explicit StoreFile(std::string const& path);

    SqliteConnection& connection() { return connection_; }
    // This process's number in the store.
    std::int64_t own_number() const { return own_number_; }
    // Any thread. The low 32 bits stay.
    void renew_number();
    bool is_alive(std::int64_t number) const { return lock_.is_held(number); }
    // The grains of an older store have none, and stay so: it takes long to copy them all.
    bool has_row_ids();
    // The operating system's id of a process that used the store.
    std::int64_t process_id(std::int64_t number);

private:
    void prepare(std::string const& path);
    void use_write_ahead_log();
    void create_tables();
    void add_optional_columns();
    void upgrade_to_pieces(std::string const& path);
    void take_number();
    void delete_claims_of_dead_processes();

    SqliteConnection connection_;
    ProcessLock lock_;
    std::atomic<std::int64_t> own_number_{0};
};

} // namespace janus::detail
