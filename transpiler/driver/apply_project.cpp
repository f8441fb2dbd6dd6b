#include "driver/apply_project.hpp"

#include <algorithm>

#include "driver/disk.hpp"
#include "syntax/lexer/lexer.hpp"

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Looks at tokens instead of parsing, so that a syntax error cannot hide a test. A file that
/// cannot be read or split into tokens may have tests too, and the loader reports it. So may one
/// with a line that begins like a test without a proper title.
bool may_have_tests(std::string const& file)
{
    using syntax::TokenKind;
    std::optional<std::string> text = Disk{}.read(file);
    auto const begins_line = [&](std::string const& start) {
        return text->starts_with(start) || text->find('\n' + start) != text->npos;
    };
    if (!text || begins_line("test ") || begins_line("test(")) {
        return true;
    }
    diagnostics::Diagnostics problems;
    syntax::Lexed const lexed = syntax::lex({0, file, "", std::move(*text)}, problems);
    auto const begins_test = [](TokenKind word, TokenKind title) {
        return word == TokenKind::word_test && is_string(title);
    };
    return !lexed.readable || problems.has_errors() ||
           std::ranges::adjacent_find(lexed.list.kinds, begins_test) != lexed.list.kinds.end();
}

bool is_part_of_project(fs::path const& folder)
{
    auto const has = [&](char const* file) { return Disk{}.exists((folder / file).string()); };
    return folder.filename() != "node_modules" && !has("CMakeCache.txt") && !has("janus.toml");
}

void collect_project_files(fs::path const& folder, std::vector<std::string>& files)
{
    std::error_code error;
    for (fs::directory_iterator at{folder, error}, end; at != end; at.increment(error)) {
        fs::path const path = at->path().lexically_normal();
        if (path.filename().string().starts_with('.')) {
            continue;
        }
        if (!at->is_directory(error)) {
            if (path.extension() == ".jan") {
                files.push_back(path);
            }
        } else if (!at->is_symlink(error) && is_part_of_project(path)) {
            collect_project_files(path, files);
        }
    }
}

/// Applies the project in `folder`, which is empty for the working folder.
void apply_project_in(Project const& project, fs::path const& folder, CommandLine& line,
                      PackageSearch const& search)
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
    line.options.needs_named_store = line.command == Command::build && project.names_store;
    // The store knows a program by its name, which must survive a file name such as `shop-1.1`.
    // The name of a program without a named store is also that of its default store, and stays.
    bool const is_program = line.command == Command::build || line.command == Command::run;
    line.options.program_name = is_program && project.names_store ? project.name : "";
    line.project_name = project.name;
    if (is_program) {
        for (std::string const& client : project.clients) {
            line.clients.push_back((folder / client).string());
        }
    }
    if (line.executable.empty()) {
        line.executable = project.name;
    }
}

} // namespace

std::vector<std::string> find_project_files(fs::path const& folder)
{
    std::vector<std::string> files;
    collect_project_files(folder, files);
    std::ranges::sort(files);
    return files;
}

std::vector<std::string> find_test_files(fs::path const& folder)
{
    std::vector<std::string> files = find_project_files(folder);
    std::erase_if(files, [&](std::string const& file) {
        fs::path const inner = fs::path{file}.lexically_relative(folder.lexically_normal());
        return *inner.begin() != "tests" && !may_have_tests(file);
    });
    return files;
}

void add_package_modules(LoadOptions& load)
{
    Package const& package = load.packages.front();
    if (!load.project_tests) {
        load.project_tests = ProjectTests{package.folder, {}};
    }
    for (std::string const& file : find_project_files(package.module_root())) {
        auto const inner = fs::path{file}.lexically_relative(package.folder);
        if (*inner.begin() != "tests" && *inner.begin() != "examples") {
            load.project_tests->files.push_back(file);
        }
    }
}

void add_search_paths(LoadOptions& load, Project const& project, fs::path const& folder,
                      PackageSearch const& search)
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
        fs::path const folder = files.front();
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
