#include "driver/apply_project.hpp"

#include "driver/project_tests.hpp"

namespace janus::driver {

namespace {

/// Applies the project in `folder`, which is empty for the working folder.
void apply_project_in(Project const& project, std::filesystem::path const& folder,
                      CommandLine& line, PackageSearch const& search)
{
    LoadOptions& load = line.options.load;
    add_search_paths(load, project, folder, search);
    if (line.command == Command::build && project.components && !line.options.chosen) {
        line.options.chosen = ComponentChoice{*project.components, "`components` in janus.toml"};
    }
    if (!load.files.empty()) {
        return;
    }
    load.files = {(folder / project.entry).string()};
    if (line.options.analyze.tests) {
        std::string const top = folder.empty() ? "." : folder.string();
        load.project_tests = ProjectTests{top, find_test_files(top)};
        line.options.analyze.tests_of_imports = true;
    }
    if (project.is_package) {
        add_package_modules(load);
    }
    line.project_name = project.name;
    if (line.command == Command::run || line.command == Command::build) {
        for (std::string const& client : project.clients) {
            line.clients.push_back((folder / client).string());
        }
    }
    if (line.executable.empty()) {
        line.executable = project.name;
    }
}

} // namespace

void add_package_modules(LoadOptions& load)
{
    Package const& package = load.packages.front();
    if (!load.project_tests) {
        load.project_tests = ProjectTests{package.folder, {}};
    }
    for (std::string const& file : find_project_files(package.module_root())) {
        auto const inner = std::filesystem::path{file}.lexically_relative(package.folder);
        if (*inner.begin() != "tests" && *inner.begin() != "examples") {
            load.project_tests->files.push_back(file);
        }
    }
}

void add_search_paths(LoadOptions& load, Project const& project,
                      std::filesystem::path const& folder, PackageSearch const& search)
{
    for (std::string const& imports : project.imports) {
        load.include_folders.push_back((folder / imports).string());
    }
    load.packages = find_packages(project, folder, search);
}

void apply_project(CommandLine& line, PackageSearch const& search)
{
    std::vector<std::string>& files = line.options.load.files;
    if ((line.command == Command::check || line.command == Command::doc) && files.size() == 1) {
        std::filesystem::path const folder = files.front();
        if (std::optional<Project> const project = read_project(folder)) {
            files.clear();
            apply_project_in(*project, folder, line, search);
            return;
        }
    }
    if (std::optional<Project> const project = read_project()) {
        apply_project_in(*project, {}, line, search);
    }
    if (files.empty()) {
        throw ProjectError("name a FILE, or run this in a folder whose janus.toml has a [project] "
                           "table; `janusc new NAME` makes one");
    }
}

} // namespace janus::driver
