// Keeps the unwritten text of all files of the process under one limit, and writes it out.

#include "files/buffered_file.hpp"

#include <filesystem>
#include <map>
#include <set>

#include <janus/detail/seams/file_system.hpp>
#include <janus/values/text/print.hpp>

#include "seams/blocking_pool.hpp"
#include "seams/buffered_output.hpp"
#include "seams/lock.hpp"
#include "seams/real_world.hpp"
#include "values/never_destroyed.hpp"

namespace janus::detail {

namespace {

// A writer waits for the disk beyond this size, at which the change of threads costs little.
constexpr std::size_t max_unwritten_bytes = 256 << 10;

struct FileBuffers {
    struct Buffer {
        std::string text;
        std::set<std::shared_ptr<BufferedFile>> writers;
    };

    Lock flushing; // keeps the flushes in order
    Lock lock;
    std::map<std::string, Buffer> by_path;
    std::atomic<std::size_t> unwritten_bytes{0}; // includes those of a running flush
    bool is_flush_due = false;
    RealClock clock;
    std::int64_t last_tick = 0; // the coarse time at which a flush was last scheduled
};

} // namespace

std::shared_ptr<BufferedFile> BufferedFile::open(std::string const& path)
{
    std::error_code error;
    auto const made = std::make_shared<BufferedFile>();
    made->path_ = std::filesystem::canonical(path, error).string();
    flush_files = &flush_all;
    return std::filesystem::is_regular_file(made->path_, error) && !path.starts_with("/dev/")
               ? made
               : nullptr;
}

bool BufferedFile::has_unwritten()
{
    return never_destroyed<FileBuffers>().unwritten_bytes != 0;
}

bool BufferedFile::try_append(std::string_view text)
{
    FileBuffers& all = never_destroyed<FileBuffers>();
    LockGuard const guard(all.lock);
    // The first write is not buffered, so that it reports a disk which is already full.
    if (!std::exchange(has_written_, true) || failure_.is_error() ||
        all.unwritten_bytes + text.size() > max_unwritten_bytes) {
        return false;
    }
    if (!all.is_flush_due) {
        // Writers that wait very often share their flushes.
        std::int64_t const tick = all.clock.coarse_nanoseconds();
        all.is_flush_due = try_flush_later([] { run_on_blocking_pool(&flush_all); },
                                           std::exchange(all.last_tick, tick) != tick);
    }
    if (all.is_flush_due) {
        FileBuffers::Buffer& buffer = all.by_path[path_];
        buffer.text += text;
        buffer.writers.insert(shared_from_this());
        all.unwritten_bytes += text.size();
    }
    return all.is_flush_due;
}

Result<void, IoError> BufferedFile::take_failure()
{
    LockGuard const guard(never_destroyed<FileBuffers>().lock);
    unreported_write_failures -= failure_.is_error() ? 1 : 0;
    return std::exchange(failure_, ok);
}

void BufferedFile::flush_all()
{
    FileBuffers& all = never_destroyed<FileBuffers>();
    LockGuard const in_order(all.flushing);
    all.lock.lock();
    all.is_flush_due = false;
    auto const buffers = std::exchange(all.by_path, {});
    all.lock.unlock();
    for (auto const& [path, buffer] : buffers) {
        if (auto const written = machine_files().write(path, buffer.text, /*append=*/true);
            written.is_error()) {
            // The program may have dropped the file, and then never receives the error.
            eprintln("janus: cannot write to '", path,
                     "', so text is lost: ", describe_error(written.error()));
            LockGuard const guard(all.lock);
            for (auto const& writer : buffer.writers) {
                unreported_write_failures += writer->failure_.is_ok() ? 1 : 0;
                writer->failure_ = written;
            }
        }
        all.unwritten_bytes -= buffer.text.size();
    }
}

} // namespace janus::detail
