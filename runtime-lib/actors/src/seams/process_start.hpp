#pragma once
// Starts other programs. Everything here throws std::system_error if the system refuses.

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace janus::detail {

/// A pipe whose ends are closed unless they were released. End 0 reads, and end 1 writes.
class ProcessPipe {
public:
    ProcessPipe();
    ~ProcessPipe();
    ProcessPipe(ProcessPipe const&) = delete;
    ProcessPipe& operator=(ProcessPipe const&) = delete;

    int fd(std::size_t end) const noexcept { return ends_[end]; }
    void close(std::size_t end) noexcept;
    /// Makes the end non-blocking, and returns its descriptor, which the caller must close.
    int release(std::size_t end) noexcept;

private:
    std::array<int, 2> ends_{-1, -1};
};

struct ProcessSetup {
    ProcessPipe const* input; ///< Null gives the process an empty input.
    ProcessPipe const& output;
    ProcessPipe const& errors;
    /// Gives the process its own group and the default actions for signals, so that Ctrl-C reaches
    /// only this program, which then stops the process in order.
    bool is_supervised = false;
};

/// Starts `program`, which is searched in `PATH`, and returns its process id. The caller must wait
/// for the process.
int start_process(std::string const& program, std::vector<std::string> const& arguments,
                  ProcessSetup const& setup);

/// Waits until the process has ended, and returns its status as `waitpid` does. Returns nothing if
/// the status is lost, because SIGCHLD is ignored or other code has waited for the process.
std::optional<int> wait_for_process(int pid) noexcept;

} // namespace janus::detail
