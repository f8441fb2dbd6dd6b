#pragma once
// Collects small writes to the files of the machine. The blocking pool writes them when their
// writer waits, before any other blocking job, and before the process ends.

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <janus/result.hpp>
#include <janus/values/errors/io_error.hpp>

namespace janus::detail {

/// One open file. Any thread may use it.
class BufferedFile : public std::enable_shared_from_this<BufferedFile> {
public:
    /// Blocks. Returns null for a pipe or a device, whose writes may stall for any time.
    static std::shared_ptr<BufferedFile> open(std::string const& path);
    /// Returns whether any file has text that has not reached the operating system.
    static bool has_unwritten();

    /// Returns false if the caller must write the text itself, in a blocking job.
    bool try_append(std::string_view text);
    /// Returns the error of a flush once.
    Result<void, IoError> take_failure();

private:
    static void flush_all();

    std::string path_; // canonical, so that the handles of one file share a buffer
    // The lock of all buffers guards these two.
    bool has_written_ = false;
    Result<void, IoError> failure_ = ok;
};

} // namespace janus::detail
