#pragma once
// Files, directories, standard input and child processes. An operation that may block runs on the
// blocking pool. Errors are values. Await the tasks in an actor, a task or `main`.

#include <cstdint>
#include <memory>

#include <janus/bytes.hpp>
#include <janus/detail/values/components.hpp>
#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/task.hpp>
#include <janus/values/errors/io_error.hpp>

namespace janus {

namespace detail {
class FileSystem;
}

/// A task that yields a `T` or an `IoError`.
template <class T = void> using IoTask = Task<Result<T, IoError>>;

/// A handle of an open file. Copies refer to the same file and share its position, and any thread
/// may use them. Reading and writing fail with `Closed` after `close`.
class File {
public:
    /// Creates a handle that behaves like a closed file.
    File() = default;

    /// Yields the rest of the file.
    IoTask<String> read() const;
    /// Yields the next line without its newline, or null at the end of the file.
    IoTask<Option<String>> read_line() const;
    /// Appends `text` to the file, perhaps through a buffer. Fails with `Denied` if the file was
    /// opened for reading, and with the error of an earlier write from the buffer.
    IoTask<> write(String text) const;
    /// Writes the buffer and closes the file. Fails if buffered text could not be written.
    IoTask<> close() const;
    /// Replaces a `close` whose result the program drops, and panics instead of failing.
    IoTask<> close_or_panic() const;

    /// Returns the text that `println` shows.
    String to_text() const;
    friend bool operator==(File const& a, File const& b) { return a.state_ == b.state_; }

private:
    struct State;
    friend IoTask<File> open_file(String path, String mode);
    static Result<File, IoError> open(detail::FileSystem& files, std::string path,
                                      std::string mode);

    std::shared_ptr<State> state_;
};

/// Opens a file. Mode `r` reads the whole file into memory, `w` creates or truncates the file, and
/// `a` appends to it. Any other mode fails with `Other`.
IoTask<File> open_file(String path, String mode = "r");
/// Returns the path of `part` inside `folder`. Fails with `Denied` if the part is absolute or leads
/// out of the folder. It does not look at the disk, so it knows no symbolic links.
Result<String, IoError> join_paths(String const& folder, String const& part);
/// Returns the working directory.
String fs_getcwd();
/// Returns the extension of a path with its dot, or an empty string.
String fs_path_extension(String const& path);
/// Returns the last part of a path.
String fs_path_basename(String const& path);
/// Returns a path without its last part.
String fs_path_dirname(String const& path);

/// Yields the content of a file as a string.
JANUS_NEEDS_STDLIB IoTask<String> read_file(String path);
/// Yields the content of a file as bytes.
JANUS_NEEDS_STDLIB IoTask<Bytes> read_file_bytes(String path);
/// Creates a file, or replaces its content.
JANUS_NEEDS_STDLIB IoTask<> write_file(String path, String content);
/// Creates a file of bytes, or replaces its content.
JANUS_NEEDS_STDLIB IoTask<> write_file_bytes(String path, Bytes content);
/// Appends to a file, and creates the file if necessary.
JANUS_NEEDS_STDLIB IoTask<> append_file(String path, String content);
/// Yields whether anything exists at `path`.
JANUS_NEEDS_STDLIB Task<bool> file_exists(String path);
/// Yields whether `path` is a file.
JANUS_NEEDS_STDLIB Task<bool> is_file(String path);
/// Yields whether `path` is a directory.
JANUS_NEEDS_STDLIB Task<bool> is_directory(String path);
/// Yields the size of a file in bytes.
JANUS_NEEDS_STDLIB IoTask<std::int64_t> file_size(String path);
/// Yields the names of the entries of a directory.
JANUS_NEEDS_STDLIB IoTask<List<String>> list_directory(String path);
/// Creates a directory.
JANUS_NEEDS_STDLIB IoTask<> create_directory(String path);
/// Removes a file.
JANUS_NEEDS_STDLIB IoTask<> remove_file(String path);
/// Renames a file or a directory.
JANUS_NEEDS_STDLIB IoTask<> rename_file(String from, String to);

/// Yields the next line of standard input without its line ending, or null at the end.
JANUS_NEEDS_STDLIB Task<Option<String>> next_line();

/// The result of a child process that has ended.
struct ProcessOutput {
    std::int64_t code = 0; ///< The exit code, or 128 plus the number of the signal that killed it.
    String output;         ///< All of its standard output.
    String errors;         ///< All of its standard error.

    friend bool operator==(ProcessOutput const&, ProcessOutput const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("code", code);
        archive& boost::serialization::make_nvp("output", output);
        archive& boost::serialization::make_nvp("errors", errors);
    }
};

template <> struct type_info<ProcessOutput> {
    static constexpr std::string_view name = "ProcessOutput";
    static constexpr bool may_skip_defaults = true;
};

/// Runs a program with empty standard input and waits until it ends. The program is looked up in
/// `PATH`. Fails if it cannot be started, or if its exit code is lost because this process ignores
/// SIGCHLD. An exit code other than 0 is not an error.
JANUS_NEEDS_STDLIB IoTask<ProcessOutput> run(String program, List<String> arguments);

} // namespace janus
