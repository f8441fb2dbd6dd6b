// Implements <janus/files.hpp>, except for `run`. The operations check the program's pledge, and
// run on the blocking pool against the node's FileSystem, which a simulation can replace.
#include <janus/files.hpp>

#include <array>
#include <cerrno>
#include <filesystem>
#include <functional>
#include <string>
#include <utility>

#include <unistd.h>

#include <fmt/format.h>

#include <janus/detail/scheduler/current.hpp>
#include <janus/detail/seams/file_system.hpp>
#include <janus/detail/task/spawn_blocking.hpp>

#include "actor/pledge.hpp"
#include "files/buffered_file.hpp"
#include "message/runtime.hpp"
#include "seams/lock.hpp"
#include "task/until.hpp"
#include "values/never_destroyed.hpp"
#include "values/utf8.hpp"

namespace janus {

detail::FileSystem& detail::file_system() noexcept
{
    Cell const* const cell = current().cell;
    return cell != nullptr ? cell->runtime->files() : machine_files();
}

using detail::file_system;
using detail::FileSystem;

namespace {

Result<std::string, IoError> read_text(detail::FileSystem& files, std::string const& path)
{
    Result<std::string, IoError> content = files.read(path);
    if (content.is_ok() && !detail::is_utf8(*content)) {
        std::string_view const problem = detail::encoding_problem(*content);
        return IoError{IoError::Other{
            String(fmt::format("cannot read '{}' as text: {}, or use `fs.read_bytes`", path,
                               problem.empty() ? "it is not UTF-8; convert it" : problem))}};
    }
    if (content.is_ok()) {
        content->erase(0, content->size() - detail::without_byte_order_mark(*content).size());
    }
    return content;
}

// Checks the pledge, and calls `work` with the node's files on the blocking pool.
template <class F>
Task<std::invoke_result_t<F&, FileSystem&>> on_files(Pledge::Ability ability, F work)
{
    detail::require(ability);
    auto working = spawn_blocking(std::bind_front(std::move(work), std::ref(file_system())));
    auto result = co_await working;
    co_return result;
}

// Text in memory that is read from the front.
struct UnreadText {
    std::string_view rest() const { return std::string_view(content).substr(position); }
    Option<String> take_line()
    {
        if (rest().empty()) {
            return none;
        }
        std::string_view const line = rest().substr(0, rest().find('\n'));
        position = std::min(position + line.size() + 1, content.size());
        return String(line.substr(0, line.size() - (line.ends_with('\r') ? 1 : 0)));
    }

    std::string content;
    std::size_t position = 0;
};

// Lets other actors run now and then, and notices a cancellation, as a wait for the disk does.
auto yield_if_due()
{
    return detail::until([] { return true; }, detail::no_deadline, detail::WaitsFor::io);
}

} // namespace

// The state that all copies of one open file share.
struct File::State {
    Result<void, IoError> take_failure() const { return buffer ? buffer->take_failure() : ok; }

    detail::Lock lock;
    std::string path;
    UnreadText text;                              // the whole file, if it was opened for reading
    std::shared_ptr<detail::BufferedFile> buffer; // null unless it is a regular file for writing
    bool writes = false;
    std::atomic<bool> closed{false};
};

Result<File, IoError> File::open(detail::FileSystem& files, std::string path, std::string mode)
{
    File made;
    made.state_ = std::make_shared<State>();
    made.state_->path = path;
    made.state_->writes = mode != "r";
    if (mode == "r") {
        Result<std::string, IoError> content = read_text(files, path);
        if (content.is_error()) {
            return std::move(content).failure();
        }
        made.state_->text.content = *std::move(content);
    } else if (auto const written = files.write(path, "", mode == "a"); written.is_error()) {
        return written.failure();
    } else if (&files == &detail::machine_files()) {
        made.state_->buffer = detail::BufferedFile::open(path);
    }
    return made;
}

IoTask<File> open_file(String path, String mode)
{
    return on_files(mode == "r" ? Pledge::fs_read : Pledge::fs_write,
                    [path = path.to_std(), mode = mode.to_std()](FileSystem& files) {
                        bool const known = mode == "r" || mode == "w" || mode == "a";
                        return known ? File::open(files, path, mode)
                                     : Result<File, IoError>(IoError{IoError::Other{
                                           String(fmt::format("unknown mode \"{}\"", mode))}});
                    });
}

IoTask<String> File::read() const
{
    auto work = spawn_blocking([state = state_]() -> Result<String, IoError> {
        if (!state) {
            return IoError{IoError::Closed{}};
        }
        detail::LockGuard const guard(state->lock);
        if (state->closed) {
            return IoError{IoError::Closed{}};
        }
        return String(std::exchange(state->text, {}).rest());
    });
    Result<String, IoError> text = co_await work;
    co_return text;
}

IoTask<Option<String>> File::read_line() const
{
    std::shared_ptr<State> const state = state_;
    auto yielding = yield_if_due();
    co_await yielding;
    if (state) {
        if (detail::LockGuard const guard(state->lock); !state->closed) {
            co_return state->text.take_line();
        }
    }
    co_return IoError{IoError::Closed{}};
}

IoTask<> File::write(String text) const
{
    std::shared_ptr<State> const state = state_;
    if (!state || state->closed) {
        co_return IoError{IoError::Closed{}};
    }
    if (!state->writes) {
        co_return IoError{IoError::Denied{}};
    }
    if (state->buffer != nullptr) {
        Task<> storing = detail::wait_for_earlier_commits();
        co_await storing;
        if (state->buffer->try_append(text.view())) {
            co_return ok;
        }
    }
    auto work = spawn_blocking([&files = file_system(), state, text] {
        Result<void, IoError> const earlier = state->take_failure();
        return earlier.is_error() ? earlier
                                  : files.write(state->path, text.view(), /*append=*/true);
    });
    Result<void, IoError> done = co_await work;
    co_return done;
}

IoTask<> File::close() const
{
    std::shared_ptr<State> const state = state_;
    if (!state) {
        co_return ok;
    }
    state->closed = true;
    if (state->buffer != nullptr && detail::BufferedFile::has_unwritten()) {
        Shield const shield;
        Task<> flushing = spawn_blocking([] {}); // every blocking job begins with a flush
        co_await flushing;
    }
    detail::LockGuard const guard(state->lock);
    state->text = {};
    co_return state->take_failure();
}

IoTask<> File::close_or_panic() const
{
    String const name = to_text();
    IoTask<> closing = close();
    if (Result<void, IoError> const closed = co_await closing; closed.is_error()) {
        panic("", concat("cannot write ", name, ": ", detail::describe_error(closed.error())), {});
    }
    co_return ok;
}

String File::to_text() const
{
    return state_ ? String(fmt::format("File(\"{}\")", state_->path)) : String("File()");
}

// -- whole files, directories and standard input

Result<String, IoError> join_paths(String const& folder, String const& part)
{
    std::filesystem::path const inner = std::filesystem::path(part.view()).lexically_normal();
    if (inner.has_root_path() || (!inner.empty() && *inner.begin() == "..") ||
        part.view().find('\0') != std::string_view::npos) {
        return IoError{IoError::Denied{}};
    }
    return String((std::filesystem::path(folder.view()) / inner).string());
}

IoTask<String> read_file(String path)
{
    return on_files(Pledge::fs_read,
                    [path = path.to_std()](FileSystem& files) -> Result<String, IoError> {
                        Result<std::string, IoError> content = read_text(files, path);
                        if (content.is_error()) {
                            return std::move(content).failure();
                        }
                        return String(*content);
                    });
}

IoTask<Bytes> read_file_bytes(String path)
{
    return on_files(Pledge::fs_read,
                    [path = path.to_std()](FileSystem& files) -> Result<Bytes, IoError> {
                        Result<std::string, IoError> content = files.read(path);
                        if (content.is_error()) {
                            return std::move(content).failure();
                        }
                        return Bytes(std::string_view(*content));
                    });
}

IoTask<> write_file(String path, String content)
{
    return on_files(Pledge::fs_write, [path = path.to_std(), content](FileSystem& files) {
        return files.write(path, content.view(), /*append=*/false);
    });
}

IoTask<> write_file_bytes(String path, Bytes content)
{
    return on_files(Pledge::fs_write, [path = path.to_std(), content](FileSystem& files) {
        return files.write(path, content.view(), /*append=*/false);
    });
}

IoTask<> append_file(String path, String content)
{
    return on_files(Pledge::fs_write, [path = path.to_std(), content](FileSystem& files) {
        return files.write(path, content.view(), /*append=*/true);
    });
}

Task<bool> file_exists(String path)
{
    return on_files(Pledge::fs_read, [path = path.to_std()](FileSystem& files) {
        return files.kind(path) != detail::FileKind::none;
    });
}

Task<bool> is_file(String path)
{
    return on_files(Pledge::fs_read, [path = path.to_std()](FileSystem& files) {
        return files.kind(path) == detail::FileKind::file;
    });
}

Task<bool> is_directory(String path)
{
    return on_files(Pledge::fs_read, [path = path.to_std()](FileSystem& files) {
        return files.kind(path) == detail::FileKind::directory;
    });
}

IoTask<std::int64_t> file_size(String path)
{
    return on_files(Pledge::fs_read,
                    [path = path.to_std()](FileSystem& files) { return files.size(path); });
}

IoTask<List<String>> list_directory(String path)
{
    return on_files(Pledge::fs_read,
                    [path = path.to_std()](FileSystem& files) { return files.list(path); });
}

IoTask<> create_directory(String path)
{
    return on_files(Pledge::fs_write, [path = path.to_std()](FileSystem& files) {
        return files.create_directory(path);
    });
}

IoTask<> remove_file(String path)
{
    return on_files(Pledge::fs_write,
                    [path = path.to_std()](FileSystem& files) { return files.remove(path); });
}

IoTask<> rename_file(String from, String to)
{
    return on_files(Pledge::fs_write, [from = from.to_std(), to = to.to_std()](FileSystem& files) {
        return files.rename(from, to);
    });
}

namespace {

struct StandardInput {
    // Blocks until there is a line, or the input has ended.
    void fill()
    {
        detail::LockGuard const one_reader(reading);
        for (std::array<char, 65'536> piece; !is_ready();) {
            ssize_t const count = ::read(STDIN_FILENO, piece.data(), piece.size());
            if (count < 0 && errno == EINTR) {
                continue;
            }
            std::string_view const arrived(piece.data(), count < 0 ? 0 : std::size_t(count));
            std::size_t const whole = arrived.rfind('\n') + 1; // 0 without a line break
            if (whole != 0 || arrived.empty()) {
                detail::LockGuard const guard(lock);
                lines = {std::exchange(unfinished_line, {}).append(arrived.substr(0, whole))};
                has_ended = arrived.empty();
            }
            unfinished_line += arrived.substr(whole);
        }
    }
    bool is_ready()
    {
        detail::LockGuard const guard(lock);
        return has_ended || !lines.rest().empty();
    }

    detail::Lock reading; // guards `unfinished_line`
    std::string unfinished_line;
    detail::Lock lock;
    UnreadText lines;
    bool has_ended = false;
};

} // namespace

Task<Option<String>> next_line()
{
    auto& input = detail::never_destroyed<StandardInput>();
    auto yielding = yield_if_due();
    co_await yielding;
    for (;;) {
        if (detail::LockGuard const guard(input.lock);
            input.has_ended || !input.lines.rest().empty()) {
            Option<String> const line = input.lines.take_line();
            co_return line ? Option<String>(detail::without_byte_order_mark(line->view())) : none;
        }
        Task<> filling = spawn_blocking([&input] { input.fill(); });
        co_await filling;
    }
}

String fs_getcwd()
{
    std::error_code error;
    return String(std::filesystem::current_path(error).string());
}

String fs_path_extension(String const& path)
{
    return String(std::filesystem::path(path.to_std()).extension().string());
}

String fs_path_basename(String const& path)
{
    return String(std::filesystem::path(path.to_std()).filename().string());
}

String fs_path_dirname(String const& path)
{
    return String(std::filesystem::path(path.to_std()).parent_path().string());
}

} // namespace janus
