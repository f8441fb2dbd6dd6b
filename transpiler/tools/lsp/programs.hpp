//! Finds the programs to which the open documents belong, and keeps them checked.
#pragma once

#include <set>

#include "driver/options.hpp"
#include "driver/workspace.hpp"
#include "lsp/documents.hpp"

namespace janus::lsp {

/// The arguments of a `janusc check`. All paths are absolute.
struct ProgramFiles {
    std::string folder;               ///< The folder of janus.toml, or else of the first file.
    std::vector<std::string> files;   ///< The first file starts the program.
    std::vector<std::string> imports; ///< The folders that janus.toml adds to the search path.
    driver::Packages packages = {};

    friend auto operator<=>(ProgramFiles const&, ProgramFiles const&) = default;

    /// Returns the options of `janusc check`, except that the tests of all files are checked.
    [[nodiscard]] driver::Options options() const;
};

/// Returns the lines of a text that import other files. A file stays in the same programs until
/// such lines change.
[[nodiscard]] std::string import_lines(std::string_view text);

/// A workspace whose files can be found by their real paths.
class CheckedProgram {
public:
    CheckedProgram(Documents const& documents, ProgramFiles files);

    [[nodiscard]] ProgramFiles const& files() const { return files_; }
    /// Returns the workspace after checking what has changed.
    [[nodiscard]] driver::Workspace& workspace();
    /// Returns the index of a file, or nothing if it is not part of the program.
    [[nodiscard]] std::optional<std::uint32_t> find(std::string const& real);
    /// Returns the real path of a file of the current workspace.
    [[nodiscard]] std::string const& real_path_of(std::uint32_t file) const;
    void mark_changed(std::string const& path, std::string const& real);

private:
    struct Paths {
        std::string loaded;
        std::string real;
    };

    ProgramFiles files_;
    driver::Workspace workspace_;
    std::vector<Paths> paths_; // by the index of the file
    bool is_current_ = false;
};

/// The checked programs of the open documents. A program is checked only when a result is needed,
/// so that a burst of keystrokes costs one check.
class Programs {
public:
    explicit Programs(Documents const& documents) : documents_(documents) {}

    /// Notes that a file has another text, or has been created or removed.
    void mark_changed(std::string const& path);
    /// Notes that files may now belong to other programs.
    void search_again() { chosen_.clear(); }
    /// Drops all results, so that no state survives an internal error.
    void reset();

    /// Returns the program in which a file is checked. That is its project if the project imports
    /// it, and otherwise a program that is in use already or the first one that the search finds.
    [[nodiscard]] CheckedProgram& of_file(std::string const& path);
    /// Returns every program that contains the file.
    [[nodiscard]] std::vector<CheckedProgram*> all_of_file(std::string const& path);
    /// Frees all other programs, which invalidates the references to them.
    void keep_only(std::vector<CheckedProgram*> const& needed);

    /// Returns the mistakes in janus.toml files that have not been returned before.
    [[nodiscard]] std::vector<std::string> take_project_errors();

private:
    CheckedProgram& checked(ProgramFiles const& files);
    CheckedProgram& choose(std::string const& path);

    Documents const& documents_;
    std::map<ProgramFiles, CheckedProgram> checked_;
    std::map<std::string, CheckedProgram*> chosen_; // by the path of a file
    std::set<std::string> seen_project_errors_;
    std::vector<std::string> new_project_errors_;
};

} // namespace janus::lsp
