// The lock file of an SQLite store. Its locked bytes show which processes are alive, and its
// content is the record of the clock: the wall time, the wall time at boot, and the identity of the
// boot.
#include "sqlite/process_lock.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <sstream>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include <fmt/format.h>

#include "platform/platform.hpp"
#include "seams/node_clock.hpp"
#include "seams/processes.hpp"
#include "seams/real_world.hpp"

namespace janus::detail {

namespace {

// Every note is padded to this size, so that one write replaces it completely.
constexpr std::size_t lock_note_size = 128;

} // namespace

// The last link may lead to a file that does not exist.
std::string followed_path_of(std::string const& store_path)
{
    constexpr int max_links = 100; // ends a cycle of links
    std::filesystem::path file = store_path;
    std::error_code error;
    for (int links = 0; links < max_links && is_symlink(file, error); ++links) {
        file = file.parent_path() / read_symlink(file, error);
    }
    return file.string();
}

std::string lock_path_of(std::string const& store_path)
{
    return followed_path_of(store_path) + ".processes";
}

ProcessLock::ProcessLock(std::string const& path)
    : fd_(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666))
{
    if (fd_ < 0) {
        throw std::system_error(errno, std::generic_category(), path);
    }
    close_on_fork(fd_);
}

ProcessLock::~ProcessLock()
{
    forget_close_on_fork(fd_);
    ::close(fd_);
}

bool ProcessLock::hold(std::int64_t number)
{
    return platform::lock_byte(fd_, number);
}

void ProcessLock::release(std::int64_t number)
{
    platform::unlock_byte(fd_, number);
}

bool ProcessLock::is_held(std::int64_t number) const
{
    return platform::is_byte_locked(fd_, number);
}

bool ProcessLock::is_any_held() const
{
    return platform::is_any_byte_locked(fd_);
}

std::string ProcessLock::read_note() const
{
    std::string note(lock_note_size, ' ');
    note.resize(
        static_cast<std::size_t>(std::max<ssize_t>(::pread(fd_, note.data(), note.size(), 0), 0)));
    return note;
}

void ProcessLock::write_note(std::string note)
{
    note.resize(lock_note_size - 1, ' ');
    note += '\n';
    [[maybe_unused]] ssize_t const written = ::pwrite(fd_, note.data(), note.size(), 0);
}

ClockRecord::ClockRecord(ProcessLock& file) : file_(file)
{
    RealClock clock;
    std::int64_t written_at = 0;
    std::int64_t booted_at = 0;
    std::string boot;
    if (std::istringstream record(file.read_note()); record >> written_at >> booted_at) {
        bool const is_same_boot = record >> boot && boot == platform::boot_identity();
        jump_ = is_same_boot
                    ? clock_difference(wall_nanoseconds_at_boot(clock), booted_at)
                    : std::min(clock_difference(clock.wall_nanoseconds(), written_at), Duration());
    }
    write();
}

void ClockRecord::write()
{
    RealClock clock;
    file_.write_note(fmt::format("{} {} {}", clock.wall_nanoseconds(),
                                 wall_nanoseconds_at_boot(clock), platform::boot_identity()));
}

} // namespace janus::detail
