//! Finds the programs to which a file belongs. An editor opens single files, whereas the compiler
//! needs the command line with which the user would check the whole program.
#pragma once

#include "driver/options.hpp"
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

/// Returns the lines of a text that import other files. A search remains valid until they change.
[[nodiscard]] std::string import_lines(std::string_view text);

/// The search for the programs of one file.
class ProgramSearch {
public:
    ProgramSearch(Documents const& documents, std::string file);

    /// Returns the program of the nearest janus.toml with a `[project]` table, if there is one.
    /// That program need not contain the file.
    [[nodiscard]] std::optional<ProgramFiles> const& project() const { return project_; }
    /// Returns the programs that contain the file, which are at least one. Each starts at the
    /// project's entry or at a file that no other file imports.
    [[nodiscard]] std::vector<ProgramFiles> all() const;
    /// Returns the mistake in a janus.toml, or an empty string. What it concerns is ignored.
    [[nodiscard]] std::string const& project_error() const { return project_error_; }

private:
    void read_project_in(std::string const& folder);
    [[nodiscard]] ProgramFiles starting_at(std::string const& entry) const;
    [[nodiscard]] std::vector<std::string> possible_entries() const;

    Documents const& documents_;
    std::string file_;
    std::optional<ProgramFiles> project_;
    std::string project_error_;
};

} // namespace janus::lsp
