//! Keeps one program checked while its files are edited. It uses the loader, the parser and the
//! checker of the command line, and always reports the same diagnostics as `janusc check`.
#pragma once

#include "driver/options.hpp"
#include "semantics/environment/environment.hpp"
#include "semantics/index/file_index.hpp"

#include <memory>
#include <optional>
#include <string>

namespace janus::driver {

/// One program: the files that `Options::load` names, and everything that they import.
///
/// A file is identified by its index in `sources()`, which may change when an import changes. All
/// references and pointers that a workspace returns are valid until the next `update`. Only one
/// thread may use a workspace at a time.
class Workspace {
public:
    /// Reads nothing until the first `update`. `files` must outlive the workspace.
    Workspace(source::FileSystem const& files, Options options);
    Workspace(Workspace const&) = delete;
    Workspace& operator=(Workspace const&) = delete;
    ~Workspace();

    /// Uses `text` instead of the content of the file, which need not exist or belong to the
    /// program. A relative path starts at `LoadOptions::working_folder`.
    void set_text(std::string const& path, std::string text);
    /// Forgets the text from `set_text`, and reads the file again at the next `update`. Call it
    /// also when a file has been changed, created or removed on the disk.
    void reload(std::string const& path);
    /// Checks the whole program if one of its files has changed since the last call, and returns
    /// the number of files that had to be parsed. Call it before any of the functions below.
    std::size_t update();

    /// Returns the diagnostics of all files.
    [[nodiscard]] diagnostics::Diagnostics const& diagnostics() const;
    /// Returns the messages about named files that cannot be read. If there is one, nothing has
    /// been checked.
    [[nodiscard]] std::vector<std::string> const& unreadable() const;
    /// Returns the missing files at which imports were searched. Creating one changes the program.
    [[nodiscard]] std::vector<std::string> const& absent_files() const;

    /// Returns the current texts.
    [[nodiscard]] source::SourceSet const& sources() const;
    /// Returns the index of the file, or nothing if the file is not part of the program.
    [[nodiscard]] std::optional<std::uint32_t> find_file(std::string const& path) const;
    /// Returns the syntax tree of the current text.
    [[nodiscard]] ast::Module const& syntax(std::uint32_t file) const;
    /// Returns the references, scopes and types of a file. It is empty if `environment` is null.
    [[nodiscard]] semantics::FileIndex const& index(std::uint32_t file);

    /// Returns the checked program with its scopes, for `methods_of` and similar queries. Returns
    /// null if a file is unreadable or the imports form a cycle. Statements with errors are missing
    /// from the bodies.
    [[nodiscard]] semantics::Environment* environment();
    /// Returns the name in the declaration of `target`, or the start of the file for a module.
    /// Returns nothing for what is built in.
    [[nodiscard]] std::optional<source::Span> definition(semantics::Target const& target) const;

private:
    struct State;
    std::unique_ptr<State> state_;
};

} // namespace janus::driver
