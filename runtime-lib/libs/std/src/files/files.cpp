// Implements <janus/files.hpp>, except for `run`. The operations check the program's pledge, and
// run on the blocking pool against the node's FileSystem, which a simulation can replace.
#include <janus/files.hpp>

#include <cstdio>
#include <filesystem>
#include <string>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/scheduler/current.hpp>
#include <janus/detail/seams/file_system.hpp>
#include <janus/detail/task/spawn_blocking.hpp>

#include "actor/pledge.hpp"
#include "message/runtime.hpp"
#include "seams/lock.hpp"
#include "values/utf8.hpp"

namespace janus {

detail::FileSystem& detail::file_system() noexcept
{
    Cell const* const cell = current().cell;
    return cell != nullptr ? cell->runtime->files() : machine_files();
}

using detail::file_system;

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

} // namespace

// The state that all copies of one open file share.
struct File::State {
    detail::Lock lock;
    std::string path;
    std::string content; // the whole file, if it was opened for reading
    std::size_t position = 0;
    bool writes = false;
    bool closed = false;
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
        made.state_->content = *std::move(content);
    } else if (auto const written = files.write(path, "", mode == "a"); written.is_error()) {
        return written.failure();
    }
    return made;
}

IoTask<File> open_file(String path, String mode)
{
    detail::require(mode == "r" ? Pledge::fs_read : Pledge::fs_write);
    auto work =
        spawn_blocking([&files = file_system(), path = path.to_std(), mode = mode.to_std()] {
            bool const known = mode == "r" || mode == "w" || mode == "a";
            return known ? File::open(files, path, mode)
                         : Result<File, IoError>(IoError{
                               IoError::Other{String(fmt::format("unknown mode \"{}\"", mode))}});
        });
    Result<File, IoError> opened = co_await work;
    co_return opened;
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
        std::size_t const from = std::exchange(state->position, state->content.size());
        return String(std::string_view(state->content).substr(from));
    });
    Result<String, IoError> text = co_await work;
    co_return text;
}

IoTask<Option<String>> File::read_line() const
{
    using Line = Result<Option<String>, IoError>;
    auto work = spawn_blocking([state = state_]() -> Line {
        if (!state) {
            return IoError{IoError::Closed{}};
        }
        detail::LockGuard const guard(state->lock);
        if (state->closed) {
            return IoError{IoError::Closed{}};
        }
        std::string_view const rest = std::string_view(state->content).substr(state->position);
        if (rest.empty()) {
            return Option<String>();
        }
        std::size_t const end = std::min(rest.find('\n'), rest.size());
        state->position += std::min(end + 1, rest.size());
        std::string_view const text = rest.substr(0, end);
        return Option<String>(String(text.substr(0, end - (text.ends_with('\r') ? 1 : 0))));
    });
    Line line = co_await work;
    co_return line;
}

IoTask<> File::write(String text) const
{
    auto work =
        spawn_blocking([&files = file_system(), state = state_, text]() -> Result<void, IoError> {
            if (!state) {
                return IoError{IoError::Closed{}};
            }
            detail::LockGuard const guard(state->lock);
            if (state->closed) {
                return IoError{IoError::Closed{}};
            }
            if (!state->writes) {
                return IoError{IoError::Denied{}};
            }
            return files.write(state->path, text.view(), /*append=*/true);
        });
    Result<void, IoError> done = co_await work;
    co_return done;
}

IoTask<> File::close() const
{
    if (state_) {
        detail::LockGuard const guard(state_->lock);
        state_->closed = true;
        state_->content.clear();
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
    detail::require(Pledge::fs_read);
    auto work =
        spawn_blocking([&files = file_system(), path = path.to_std()]() -> Result<String, IoError> {
            Result<std::string, IoError> content = read_text(files, path);
            if (content.is_error()) {
                return std::move(content).failure();
            }
            return String(*content);
        });
    Result<String, IoError> text = co_await work;
    co_return text;
}

IoTask<Bytes> read_file_bytes(String path)
{
    detail::require(Pledge::fs_read);
    auto work =
        spawn_blocking([&files = file_system(), path = path.to_std()]() -> Result<Bytes, IoError> {
            Result<std::string, IoError> content = files.read(path);
            if (content.is_error()) {
                return std::move(content).failure();
            }
            return Bytes(std::string_view(*content));
        });
    Result<Bytes, IoError> bytes = co_await work;
    co_return bytes;
}

IoTask<> write_file(String path, String content)
{
    detail::require(Pledge::fs_write);
    auto work = spawn_blocking([&files = file_system(), path = path.to_std(), content] {
        return files.write(path, content.view(), /*append=*/false);
    });
    Result<void, IoError> done = co_await work;
    co_return done;
}

IoTask<> write_file_bytes(String path, Bytes content)
{
    detail::require(Pledge::fs_write);
    auto work = spawn_blocking([&files = file_system(), path = path.to_std(), content] {
        return files.write(path, content.view(), /*append=*/false);
    });
    Result<void, IoError> done = co_await work;
    co_return done;
}

IoTask<> append_file(String path, String content)
{
    detail::require(Pledge::fs_write);
    auto work = spawn_blocking([&files = file_system(), path = path.to_std(), content] {
        return files.write(path, content.view(), /*append=*/true);
    });
    Result<void, IoError> done = co_await work;
    co_return done;
}

Task<bool> file_exists(String path)
{
    detail::require(Pledge::fs_read);
    auto work = spawn_blocking([&files = file_system(), path = path.to_std()] {
        return files.kind(path) != detail::FileKind::none;
    });
    bool const found = co_await work;
    co_return found;
}

Task<bool> is_file(String path)
{
    detail::require(Pledge::fs_read);
    auto work = spawn_blocking([&files = file_system(), path = path.to_std()] {
        return files.kind(path) == detail::FileKind::file;
    });
    bool const found = co_await work;
    co_return found;
}

Task<bool> is_directory(String path)
{
    detail::require(Pledge::fs_read);
    auto work = spawn_blocking([&files = file_system(), path = path.to_std()] {
        return files.kind(path) == detail::FileKind::directory;
    });
    bool const found = co_await work;
    co_return found;
}

IoTask<std::int64_t> file_size(String path)
{
    detail::require(Pledge::fs_read);
    auto work =
        spawn_blocking([&files = file_system(), path = path.to_std()] { return files.size(path); });
    Result<std::int64_t, IoError> size = co_await work;
    co_return size;
}

IoTask<List<String>> list_directory(String path)
{
    detail::require(Pledge::fs_read);
    auto work =
        spawn_blocking([&files = file_system(), path = path.to_std()] { return files.list(path); });
    Result<List<String>, IoError> names = co_await work;
    co_return names;
}

IoTask<> create_directory(String path)
{
    detail::require(Pledge::fs_write);
    auto work = spawn_blocking(
        [&files = file_system(), path = path.to_std()] { return files.create_directory(path); });
    Result<void, IoError> done = co_await work;
    co_return done;
}

IoTask<> remove_file(String path)
{
    detail::require(Pledge::fs_write);
    auto work = spawn_blocking(
        [&files = file_system(), path = path.to_std()] { return files.remove(path); });
    Result<void, IoError> done = co_await work;
    co_return done;
}

IoTask<> rename_file(String from, String to)
{
    detail::require(Pledge::fs_write);
    auto work = spawn_blocking([&files = file_system(), from = from.to_std(), to = to.to_std()] {
        return files.rename(from, to);
    });
    Result<void, IoError> done = co_await work;
    co_return done;
}

Task<Option<String>> next_line()
{
    auto work = spawn_blocking([]() -> Option<String> {
        static detail::Lock one_reader;
        detail::LockGuard const guard(one_reader);
        std::string line;
        // With glibc 2.41, `exit` waits for the lock of a stream, so a reader must not hold it.
        int byte = 0;
        while ((byte = getc_unlocked(stdin)) != EOF && byte != '\n') {
            line += static_cast<char>(byte);
        }
        if (byte == EOF && line.empty()) {
            return none;
        }
        if (line.ends_with('\r')) {
            line.pop_back();
        }
        return String(detail::without_byte_order_mark(line));
    });
    Option<String> line = co_await work;
    co_return line;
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
