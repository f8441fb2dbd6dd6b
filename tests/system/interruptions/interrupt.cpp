// usage: interrupt MODE NUMBER COMMAND...
//
// Runs a command, and interrupts its write with the given number, counting from 1. A write is a
// system call that changes or syncs a file or a folder, or that sends to a socket. The file
// `writes.txt` receives one line for each write.
//
//   MODE     a file                                 a socket
//   kill     The process is killed before the write.
//   fail     This and all later writes fail.        The connection is cut before the request.
//   once     Only this write fails.                 The connection is cut before the reply.
//   nosync   Every sync succeeds without an effect. Nothing happens.
//
// A seccomp filter stops the calls, because a preloaded library would miss those of stdio.

#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <future>
#include <string>
#include <thread>
#include <vector>

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace {

namespace fs = std::filesystem;

enum class Kind { write, sync, entry };

struct Call {
    int number;
    Kind kind;
};

constexpr Call calls[] = {
    {SYS_write, Kind::write},    {SYS_writev, Kind::write},    {SYS_pwrite64, Kind::write},
    {SYS_pwritev, Kind::write},  {SYS_ftruncate, Kind::write}, {SYS_fallocate, Kind::write},
    {SYS_sendto, Kind::write},   {SYS_sendmsg, Kind::write},   {SYS_fsync, Kind::sync},
    {SYS_fdatasync, Kind::sync}, {SYS_syncfs, Kind::sync},     {SYS_renameat2, Kind::entry},
    {SYS_unlinkat, Kind::entry}, {SYS_mkdirat, Kind::entry},   {SYS_linkat, Kind::entry},
#if defined(SYS_renameat)
    {SYS_renameat, Kind::entry},
#endif
#if defined(SYS_rename)
    {SYS_rename, Kind::entry},   {SYS_unlink, Kind::entry},    {SYS_mkdir, Kind::entry},
    {SYS_link, Kind::entry},
#endif
};

[[noreturn]] void skip(char const* what)
{
    constexpr int skipped = 77;
    std::perror(what);
    ::_exit(skipped);
}

// The filter applies to the calling thread and to its children. Returns the descriptor that
// receives their calls.
int stop_writes_of_this_thread()
{
    std::vector<sock_filter> code{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
    for (Call const& call : calls) {
        code.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, static_cast<__u32>(call.number), 0, 1));
        code.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF));
    }
    code.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
    sock_fprog const program{static_cast<unsigned short>(code.size()), code.data()};
    ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    return static_cast<int>(::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                                      SECCOMP_FILTER_FLAG_NEW_LISTENER, &program));
}

class Interrupter {
public:
    Interrupter(std::string mode, int number, pid_t child)
        : mode_(std::move(mode)), number_(number), child_(child)
    {}

    // Returns the response that lets the call run, or that replaces its result.
    seccomp_notif_resp respond_to(seccomp_notif const& call)
    {
        seccomp_notif_resp const run{call.id, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE};
        Kind const kind = kind_of(call.data.nr);
        auto const descriptor = static_cast<int>(call.data.args[0]);
        fs::path const link =
            fs::path("/proc") / std::to_string(call.pid) / "fd" / std::to_string(descriptor);
        std::error_code ignored;
        bool const is_socket = kind == Kind::write && fs::is_socket(link, ignored);
        if (kind == Kind::write && !is_socket && !fs::is_regular_file(link, ignored)) {
            return run;
        }
        log_ << (kind == Kind::entry  ? "entry"
                 : kind == Kind::sync ? "sync "
                                      : "write ")
             << (kind == Kind::entry ? "" : fs::read_symlink(link, ignored).string()) << std::endl;
        ++count_;
        if (mode_ == "nosync") {
            return kind == Kind::sync ? seccomp_notif_resp{call.id, 0, 0, 0} : run;
        }
        bool const is_disk_full = mode_ == "fail" && count_ > number_ && !is_socket;
        if (count_ != number_ && !is_disk_full) {
            return run;
        }
        if (mode_ == "kill") {
            ::kill(child_, SIGKILL);
        } else if (is_socket) {
            cut(descriptor, mode_ == "fail" ? SHUT_RDWR : SHUT_RD);
            return run;
        }
        return {call.id, 0, mode_ == "fail" ? -ENOSPC : -EIO, 0};
    }

private:
    static Kind kind_of(int number)
    {
        for (Call const& call : calls) {
            if (call.number == number) {
                return call.kind;
            }
        }
        return Kind::write;
    }

    void cut(int descriptor, int direction) const
    {
        long const process = ::syscall(SYS_pidfd_open, child_, 0);
        auto const copy = static_cast<int>(::syscall(SYS_pidfd_getfd, process, descriptor, 0));
        if (copy < 0) {
            ::kill(child_, SIGKILL);
            skip("pidfd_getfd");
        }
        ::shutdown(copy, direction);
        ::close(copy);
    }

    std::string const mode_;
    int const number_;
    pid_t const child_;
    int count_ = 0;
    std::ofstream log_{"writes.txt"};
};

} // namespace

int main(int, char** words)
{
    std::promise<std::pair<int, pid_t>> started;
    std::thread([&] {
        int const listener = stop_writes_of_this_thread();
        if (listener < 0) {
            skip("seccomp");
        }
        pid_t const child = ::fork();
        if (child == 0) {
            ::execvp(words[3], words + 3);
            ::_exit(127);
        }
        started.set_value({listener, child});
        int status = 0;
        ::waitpid(child, &status, 0);
        ::_exit(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
    }).detach();
    auto const [listener, child] = started.get_future().get();
    Interrupter interrupter(words[1], std::stoi(words[2]), child);
    for (;;) {
        if (seccomp_notif call{}; ::ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
            seccomp_notif_resp response = interrupter.respond_to(call);
            ::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
        }
    }
}
