#include "build/output_file.hpp"
#include "driver/commands.hpp"
#include "driver/project_templates.hpp"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fmt/format.h>
#include <map>
#include <set>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// The content of each file, by its path.
using ProjectFiles = std::map<fs::path, std::string>;

/// The name appears without quotes in shell commands, CMake, a Dockerfile and a systemd unit.
bool is_project_name(std::string const& name)
{
    return !name.empty() && std::isalpha(static_cast<unsigned char>(name.front())) != 0 &&
           std::ranges::all_of(name, [](unsigned char letter) {
               return std::isalnum(letter) != 0 || letter == '_' || letter == '-';
           });
}

bool is_reserved_by_cmake(std::string const& name)
{
    std::set<std::string> const targets{"all",     "clean",      "edit_cache",   "help",
                                        "install", "preinstall", "rebuild_cache"};
    return targets.contains(name);
}

std::string with_name(std::string_view pattern, std::string const& name)
{
    constexpr std::string_view placeholder = "@name@";
    std::string text{pattern};
    for (std::size_t at = 0; (at = text.find(placeholder, at)) != text.npos; at += name.size()) {
        text.replace(at, placeholder.size(), name);
    }
    return text;
}

/// Returns the files of a new project. `kind` is a folder of templates/project.
ProjectFiles project_files(fs::path const& kind, fs::path const& folder, std::string const& name)
{
    ProjectFiles files;
    for (std::string_view const source : embedded_template_names()) {
        fs::path const path = fs::path{with_name(source, name)}.replace_extension();
        if (*path.begin() == kind) {
            files[(folder / path.lexically_relative(kind)).lexically_normal()] =
                with_name(embedded_template(source), name);
        }
    }
    return files;
}

/// Creates all of the missing files or none. Returns the reason for a failure. A file that already
/// has the right content may be from an interrupted run, unless no file is missing.
std::optional<std::string> create_all(ProjectFiles const& files)
{
    auto const refusal = [](fs::path const& path) {
        return fmt::format("'{}' already exists, so nothing was written; choose another name",
                           path.string());
    };
    std::error_code ignored;
    ProjectFiles missing;
    for (auto const& [path, text] : files) {
        fs::file_status const status = fs::symlink_status(path, ignored);
        if (!fs::exists(status)) {
            missing[path] = text;
        } else if (!fs::is_regular_file(status) || read_whole(path) != text) {
            return refusal(path);
        }
    }
    if (missing.empty()) {
        return refusal(files.begin()->first);
    }
    for (auto const& [path, text] : missing) {
        if (auto const problem = replace_source_file(path, text)) {
            for (auto const& file : missing) {
                fs::remove(file.first, ignored);
            }
            return problem;
        }
    }
    return std::nullopt;
}

} // namespace

int new_command(CommandLine const& line)
{
    std::string const& folder = line.operands.front();
    // Normalising the path also yields a name for arguments such as `shop/` and `.`.
    std::string const name =
        (fs::current_path() / folder / "").lexically_normal().parent_path().filename();
    if (folder.empty() || !is_project_name(name)) {
        return fail(
            fmt::format("'{}' cannot be the name of a project; begin with a letter, and use "
                        "only letters, digits, - and _",
                        folder.empty() ? folder : name));
    }
    bool const uses_cmake = line.project_kind == "cmake";
    if (uses_cmake && is_reserved_by_cmake(name)) {
        return fail(fmt::format("CMake reserves the name '{}'; choose another name", name));
    }
    if (auto const problem = create_all(project_files(line.project_kind, folder, name))) {
        return fail(*problem);
    }
    fmt::print("Created the project {} in '{}'; see its README.md. In that folder, run:\n  {}\n",
               name, folder,
               uses_cmake ? fmt::format("cmake -B build && cmake --build build && build/{}", name)
               : line.project_kind == "web" ? "janusc run --watch"
                                            : "janusc run");
    return 0;
}

} // namespace janus::driver
