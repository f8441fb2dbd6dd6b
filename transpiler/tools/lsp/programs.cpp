#include "lsp/programs.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "driver/compile.hpp"
#include "driver/disk.hpp"
#include "driver/import_path.hpp"
#include "ide/display.hpp"
#include "packages/package_graph.hpp"
#include "syntax/parser.hpp"

namespace janus::lsp {

// -- Finding programs

namespace {

namespace fs = std::filesystem;

std::string folder_of(std::string const& file)
{
    return fs::path{file}.parent_path().string();
}

/// Shows only the imports of each file, so that the loader can follow them at little cost.
class ImportsOnly final : public source::FileSystem {
public:
    explicit ImportsOnly(source::FileSystem const& files) : files_(files) {}

    std::optional<std::string> read(std::string_view path) const override
    {
        std::optional<std::string> const text = files_.read(path);
        return text ? std::optional{import_lines(*text)} : std::nullopt;
    }
    bool exists(std::string_view path) const override { return files_.exists(path); }
    bool is_directory(std::string_view path) const override { return files_.is_directory(path); }

private:
    source::FileSystem const& files_;
};

/// Returns the real paths of all files of a program.
std::set<std::string> files_of(Documents const& documents, ProgramFiles const& program)
{
    driver::Loaded loaded;
    diagnostics::Diagnostics ignored;
    driver::load(ImportsOnly{documents}, program.options().load, loaded, ignored);
    std::set<std::string> files;
    for (std::string const& file : loaded.read_files) {
        files.insert(real_path(file));
    }
    return files;
}

bool starts_program(Documents const& documents, std::string const& file)
{
    diagnostics::Diagnostics ignored;
    source::SourceFile const text{0, file, {}, documents.read(file).value_or("")};
    return ide::find_start(syntax::parse(text, ignored)).has_value();
}

std::size_t count_undefined_names(Documents const& documents, ProgramFiles const& program)
{
    using diagnostics::Code;
    auto const is_undefined = [](diagnostics::Diagnostic const& problem) {
        return problem.code == Code::S0001 || problem.code == Code::S0002 ||
               problem.code == Code::S0003;
    };
    auto const problems = driver::compile(documents, program.options())->diagnostics.sorted();
    return static_cast<std::size_t>(std::ranges::count_if(problems, is_undefined));
}

/// Returns one program of all these files, which are in one folder, if they are meant to be named
/// together. They are if at most one starts a program, and they use each other's names.
std::optional<ProgramFiles> named_together(Documents const& documents,
                                           std::vector<std::string> files)
{
    if (files.size() < 2) {
        return std::nullopt;
    }
    auto const starts = [&](std::string const& file) { return starts_program(documents, file); };
    if (auto const entry = std::ranges::find_if(files, starts); entry != files.end()) {
        if (std::any_of(entry + 1, files.end(), starts)) {
            return std::nullopt;
        }
        std::rotate(files.begin(), entry, entry + 1);
    }
    ProgramFiles const together{folder_of(files.front()), files, {}};
    std::optional<std::size_t> undefined_together;
    std::size_t undefined_apart = 0;
    for (std::string const& file : files) {
        undefined_apart += count_undefined_names(documents, {together.folder, {file}, {}});
        if (undefined_apart != 0 && !undefined_together) {
            undefined_together = count_undefined_names(documents, together);
        }
        if (undefined_apart > undefined_together.value_or(0)) {
            return together;
        }
    }
    return std::nullopt;
}

/// Finds the programs to which one file belongs. An editor opens single files, whereas the compiler
/// needs the command line with which the user would check the whole program.
class ProgramSearch {
public:
    ProgramSearch(Documents const& documents, std::string file)
        : documents_(documents), file_(std::move(file))
    {
        for (fs::path folder = file_; folder.has_relative_path() && !project_;) {
            folder = folder.parent_path();
            try {
                if (documents_.exists((folder / "janus.toml").string())) {
                    read_project_in(folder);
                }
            } catch (driver::ProjectError const& error) {
                project_error_ = fmt::format("{} (in {})", error.what(), folder.string());
                return;
            }
        }
    }

    /// Returns the program of the nearest janus.toml with a `[project]` table, if there is one.
    /// That program need not contain the file.
    [[nodiscard]] std::optional<ProgramFiles> const& project() const { return project_; }
    /// Returns the programs that contain the file, which are at least one. Each starts at the
    /// project's entry or at a file that no other file imports.
    [[nodiscard]] std::vector<ProgramFiles> all() const
    {
        struct Root {
            std::string file;
            bool has_file = false; // the program that starts here contains `file_`
        };
        std::vector<Root> roots;
        std::set<std::string> seen;
        for (std::string const& entry : possible_entries()) {
            if (!seen.contains(real_path(entry))) {
                std::set<std::string> files = files_of(documents_, starting_at(entry));
                std::erase_if(roots, [&](Root const& root) {
                    return starting_at(root.file) != project_ &&
                           files.contains(real_path(root.file));
                });
                roots.push_back({entry, files.contains(real_path(file_))});
                seen.merge(files);
            }
        }
        std::vector<ProgramFiles> programs;
        std::map<std::string, std::vector<std::string>> roots_by_folder;
        for (Root const& root : roots) {
            roots_by_folder[folder_of(root.file)].push_back(root.file);
        }
        for (Root const& root : roots) {
            if (!root.has_file) {
                continue;
            }
            // The first root of a folder takes the list, so that each folder is tried only once.
            std::vector<std::string> neighbours;
            if (!project_) {
                neighbours.swap(roots_by_folder[folder_of(root.file)]);
            }
            auto const has_root = [&](ProgramFiles const& program) {
                return std::ranges::count(program.files, root.file) != 0;
            };
            if (std::ranges::none_of(programs, has_root)) {
                programs.push_back(
                    named_together(documents_, neighbours).value_or(starting_at(root.file)));
            }
        }
        return programs.empty() ? std::vector{starting_at(file_)} : programs;
    }

    /// Returns the mistake in a janus.toml, or an empty string. What it concerns is ignored.
    [[nodiscard]] std::string const& project_error() const { return project_error_; }

private:
    void read_project_in(std::string const& folder)
    {
        std::optional<driver::Project> project = driver::read_project(folder);
        if (!project) {
            return;
        }
        auto const absolute = [&](std::string const& path) {
            return (fs::path{folder} / path).lexically_normal().string();
        };
        project_ = {folder, {absolute(project->entry)}, project->imports};
        std::ranges::transform(project_->imports, project_->imports.begin(), absolute);
        // Opening a file must not contact the servers that its project names.
        driver::PackageSearch const search{
            .may_fetch = false, .on_manifest = [&](std::string const& file) {
                static_cast<void>(documents_.exists(file)); // This watches the file.
            }};
        try {
            project_->packages = driver::find_packages(*project, folder, search);
        } catch (driver::ProjectError const&) {
            project->dependencies.clear(); // The modules of a package must keep their names.
            project_->packages = driver::find_packages(*project, folder, search);
            throw;
        }
    }

    [[nodiscard]] ProgramFiles starting_at(std::string const& entry) const
    {
        ProgramFiles program = project_.value_or(ProgramFiles{folder_of(entry), {}, {}});
        program.files = {entry};
        return program;
    }

    /// Returns the files at which a program with this file might start. Without a project, imports
    /// lead only downwards, so those files are in the same folder or in a folder above it. Likelier
    /// entries come first, because a file that an earlier one imports needs no further look.
    [[nodiscard]] std::vector<std::string> possible_entries() const
    {
        std::vector<std::string> files;
        if (project_) {
            files = documents_.sources_below(project_->folder);
        }
        auto const is_in_workspace = [&](std::string const& folder) {
            return std::ranges::any_of(documents_.folders(), [&](std::string const& root) {
                return driver::is_below(root, folder);
            });
        };
        for (std::string folder = folder_of(file_);; folder = folder_of(folder)) {
            std::vector<std::string> const here = documents_.sources_in(folder);
            files.insert(files.begin(), here.begin(), here.end());
            if (project_ || folder == "/" || !is_in_workspace(folder_of(folder))) {
                break;
            }
        }
        std::ranges::stable_partition(
            files, [](std::string const& file) { return file.ends_with("/main.jan"); });
        if (project_) {
            files.insert(files.begin(), project_->files.front());
        }
        files.push_back(file_);
        return files;
    }

    Documents const& documents_;
    std::string file_;
    std::optional<ProgramFiles> project_;
    std::string project_error_;
};

} // namespace

driver::Options ProgramFiles::options() const
{
    driver::Options made;
    made.load.files = files;
    made.load.include_folders = imports;
    made.load.packages = packages;
    made.load.working_folder = folder;
    made.analyze.tests = true;
    made.analyze.tests_of_imports = true;
    made.analyze.is_unknown_time_zone = &driver::is_unknown_time_zone;
    return made;
}

std::string import_lines(std::string_view text)
{
    std::string lines;
    while (!text.empty()) {
        std::string_view line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
        if (line.starts_with("import ") ||
            (line.starts_with("use ") && !line.starts_with("use zig \""))) {
            // The list of `use a.{b, c}` may continue on the next line, and names no file.
            lines.append(line.substr(0, line.find(".{"))).push_back('\n');
        }
    }
    return lines;
}

// -- Checked programs

CheckedProgram::CheckedProgram(Documents const& documents, ProgramFiles files)
    : files_(std::move(files)), workspace_(documents, files_.options())
{}

driver::Workspace& CheckedProgram::workspace()
{
    if (!is_current_) {
        workspace_.update();
        is_current_ = true;
        paths_.resize(workspace_.sources().size());
        for (source::SourceFile const& file : workspace_.sources()) {
            if (paths_[file.id()].loaded != file.path()) {
                paths_[file.id()] = {file.path(), real_path(file.path())};
            }
        }
    }
    return workspace_;
}

std::optional<std::uint32_t> CheckedProgram::find(std::string const& real)
{
    if (!workspace().unreadable().empty()) {
        return std::nullopt;
    }
    auto const found = std::ranges::find(paths_, real, &Paths::real);
    if (found == paths_.end()) {
        return std::nullopt;
    }
    return static_cast<std::uint32_t>(found - paths_.begin());
}

std::string const& CheckedProgram::real_path_of(std::uint32_t file) const
{
    return paths_.at(file).real;
}

void CheckedProgram::mark_changed(std::string const& path, std::string const& real)
{
    is_current_ = false;
    workspace_.reload(path);
    for (Paths const& file : paths_) {
        if (file.real == real && file.loaded != path) {
            workspace_.reload(file.loaded);
        }
    }
}

void Programs::mark_changed(std::string const& path)
{
    std::string const real = real_path(path);
    for (auto& [files, program] : checked_) {
        program.mark_changed(path, real);
    }
}

void Programs::reset()
{
    chosen_.clear();
    checked_.clear();
}

CheckedProgram& Programs::checked(ProgramFiles const& files)
{
    return checked_.try_emplace(files, documents_, files).first->second;
}

CheckedProgram& Programs::choose(std::string const& path)
{
    std::string const real = real_path(path);
    ProgramSearch const search{documents_, path};
    if (std::string const& error = search.project_error();
        !error.empty() && seen_project_errors_.insert(error).second) {
        new_project_errors_.push_back(error);
    }
    if (search.project() && checked(*search.project()).find(real)) {
        return checked(*search.project());
    }
    for (auto const& [other, program] : chosen_) {
        if (program->find(real)) {
            return *program;
        }
    }
    return checked(search.all().front());
}

CheckedProgram& Programs::of_file(std::string const& path)
{
    if (auto const known = chosen_.find(path); known != chosen_.end()) {
        return *known->second;
    }
    CheckedProgram& program = choose(path);
    chosen_.emplace(path, &program);
    return program;
}

std::vector<CheckedProgram*> Programs::all_of_file(std::string const& path)
{
    std::vector<CheckedProgram*> programs;
    for (ProgramFiles const& files : ProgramSearch{documents_, path}.all()) {
        programs.push_back(&checked(files));
    }
    // A program may reach the file through the `imports` of a project in another folder.
    for (auto& [files, program] : checked_) {
        if (std::ranges::count(programs, &program) == 0 && program.find(real_path(path))) {
            programs.push_back(&program);
        }
    }
    return programs;
}

void Programs::keep_only(std::vector<CheckedProgram*> const& needed)
{
    auto const is_needed = [&](CheckedProgram const* program) {
        return std::ranges::count(needed, program) != 0;
    };
    std::erase_if(chosen_, [&](auto const& entry) { return !is_needed(entry.second); });
    std::erase_if(checked_, [&](auto const& entry) { return !is_needed(&entry.second); });
}

std::vector<std::string> Programs::take_project_errors()
{
    return std::exchange(new_project_errors_, {});
}

} // namespace janus::lsp
