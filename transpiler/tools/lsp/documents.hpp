//! The files as the user sees them: the texts that are open in the editor, the files on disk, and
//! read-only copies of the prelude.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "driver/disk.hpp"
#include "source/source_file.hpp"

namespace janus::lsp {

/// A text that is open in the editor.
struct Document {
    std::string uri;  ///< As the editor has written it.
    std::string path; ///< Absolute. Only its last part may be a symbolic link.
    std::string text;
    std::int64_t version = 0; ///< The editor's number, which may have gaps and start again.
};

/// Returns an absolute path without symbolic links, which identifies a file however it was reached.
/// The file need not exist.
[[nodiscard]] std::string real_path(std::string_view path);

/// Watches every path that it is asked about by comparing file times, because some editors report
/// no changes on disk. Unlike other file systems, it serves one thread only.
class Documents final : public source::FileSystem {
public:
    /// Opens a document, or replaces the open document of the same file.
    Document& open(std::string_view uri, std::string text);
    void close(Document const& document);
    /// Returns the open document that a URI names, in any spelling, or null.
    [[nodiscard]] Document* find(std::string_view uri);
    /// Returns the open document of a file, or null.
    [[nodiscard]] Document const* find_path(std::string_view path) const;
    /// Returns the open documents by their real paths.
    [[nodiscard]] std::map<std::string, Document> const& all() const { return open_; }

    /// Adds a folder of the editor's workspace. Ignores a URI that is not a local path.
    void add_folder(std::string_view uri);
    void remove_folder(std::string_view uri);
    /// Returns the real paths of the workspace's folders.
    [[nodiscard]] std::vector<std::string> const& folders() const { return folders_; }

    /// Returns the URI of a file, with the symbolic links through which the editor reaches it.
    [[nodiscard]] std::string uri_of(std::string_view path) const;

    [[nodiscard]] std::optional<std::string> read(std::string_view path) const override;
    [[nodiscard]] bool exists(std::string_view path) const override;
    [[nodiscard]] bool is_directory(std::string_view path) const override;
    /// Returns the Janus files directly in a folder, in alphabetical order.
    [[nodiscard]] std::vector<std::string> sources_in(std::string const& folder) const;
    /// Returns the Janus files in a folder and its subfolders, except for hidden and generated
    /// ones.
    [[nodiscard]] std::vector<std::string> sources_below(std::string const& folder) const;

    /// Returns the paths that have changed on disk since they were read, listed or looked for.
    /// Takes one system call for each watched path.
    [[nodiscard]] std::vector<std::string> take_disk_changes();

private:
    /// The modification time, size and inode of a file. All are 0 for a path that does not exist.
    using Stamp = std::array<std::int64_t, 4>;

    static Stamp stamp_of(std::string const& path);
    /// Call this before reading a file or folder, so that no later change is missed.
    void watch(std::string const& path) const;
    void remember_links(std::string const& folder);

    driver::Disk disk_;
    mutable std::map<std::string, Stamp> stamps_; // by the watched path
    std::map<std::string, Document> open_;
    std::vector<std::string> folders_;
    std::map<std::string, std::string> linked_folders_; // the editor's path for a real path
};

/// Writes a part of the prelude to a read-only file in the cache folder, because editors can show
/// only files, and returns its path. Throws RequestError if that fails.
[[nodiscard]] std::string write_prelude_file(source::SourceFile const& part);

/// Returns whether a real path is such a copy. Only the prelude may use its syntax, so checking the
/// copy as a program would report errors.
[[nodiscard]] bool is_prelude_file(std::string const& path);

} // namespace janus::lsp
