//! The commands that set up a project and its machine: `new`, `fetch`, `cache` and `doctor`.

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <iostream>
#include <map>
#include <set>

#include <dlfcn.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "build/output_file.hpp"
#include "build/precompiled_header.hpp"
#include "build/process.hpp"
#include "build/toolchain.hpp"
#include "diagnostics/render.hpp"
#include "driver/apply_project.hpp"
#include "driver/commands.hpp"
#include "driver/project_templates.hpp"
#include "packages/git.hpp"
#include "packages/package_graph.hpp"
#include "platform/platform.hpp"

namespace janus::driver {

namespace fs = std::filesystem;

// -- `new`

namespace {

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

// -- `fetch`

namespace {

std::string package_json(Package const& package)
{
    using diagnostics::json_string;
    std::string text = fmt::format(R"({{"name": {}, "folder": {})", json_string(package.name),
                                   json_string(package.folder));
    std::vector<std::string> items;
    auto const end_list = [&](std::string_view key) {
        text += fmt::format(R"(, "{}": [{}])", key, fmt::join(items, ", "));
        items.clear();
    };
    text += fmt::format(R"(, "source_root": {})", json_string(package.module_root()));
    for (std::string const& name : package.dependencies) {
        items.push_back(json_string(name));
    }
    end_list("dependencies");
    if (!package.name.empty()) {
        for (std::string const& file : find_project_files(package.folder)) {
            items.push_back(fmt::format(R"({{"path": {}, "file": {}}})",
                                        json_string(module_path_in(package, file, "")),
                                        json_string(file)));
        }
    }
    end_list("modules");
    for (NativeKey const& key : native_keys()) {
        for (ManifestValue const& value : package.native.*key.list) {
            items.push_back(json_string(value.text));
        }
        end_list(key.name);
    }
    return text + "}";
}

} // namespace

int fetch_command(CommandLine const& line)
{
    fs::path const folder = fs::current_path() / line.project_folder;
    Packages const packages = find_packages(require_project(folder), folder);
    if (line.json) {
        std::vector<std::string> objects;
        for (Package const& package : packages) {
            objects.push_back(package_json(package));
        }
        std::cout << fmt::format("{{\"package_dir\": {}, \"packages\": [\n{}]}}\n",
                                 diagnostics::json_string(fetched_packages_folder().string()),
                                 fmt::join(objects, ",\n"));
    }
    return std::cout.flush() ? 0 : fail("cannot write to standard output");
}

// -- `cache`

namespace {

int precompile_for_installation()
{
    auto const found = find_toolchain(BuildMode::quick, nullptr);
    if (auto const* const error = std::get_if<ToolchainError>(&found)) {
        return fail(error->text);
    }
    try {
        std::string const tool_output = install_precompiled_header(std::get<Toolchain>(found));
        return tool_output.empty()
                   ? 0
                   : fail(fmt::format("cannot compile the runtime's headers:\n{}", tool_output));
    } catch (fs::filesystem_error const& error) {
        return fail(
            fmt::format("cannot write to '{}': {}; run this as the owner of the installation",
                        error.path1().string(), error.code().message()));
    }
}

std::string mebibytes(std::uintmax_t bytes)
{
    return fmt::format("{:.1f} MiB", static_cast<double>(bytes) / (1 << 20));
}

void show_usage(BuildCache const& cache)
{
    auto kinds = cache.usage_by_kind();
    std::uintmax_t total = 0;
    for (auto const& [kind, usage] : kinds) {
        total += usage.bytes;
    }
    fmt::print("{}: {} of at most {}\n", cache.folder().string(), mebibytes(total),
               mebibytes(cache.limit()));
    auto const row = [&](std::string const& kind, std::string_view title) {
        fmt::print("  {:<20}{:>6}{:>13}\n", title, kinds[kind].entries,
                   mebibytes(kinds[kind].bytes));
    };
    row("module", "modules");
    row("program", "programs");
    row("precompiled", "precompiled headers");
}

} // namespace

int cache_command(CommandLine const& line)
{
    if (line.action == "precompile") {
        return precompile_for_installation();
    }
    BuildCache const cache = cache_of(line);
    if (line.action == "clear") {
        BuildCache{cache.folder(), 0}.trim();
        if (auto const problem = cache.prepare()) {
            return fail(fmt::format("cannot clear '{}': {}", cache.folder().string(), *problem));
        }
    } else if (line.cache_size) {
        cache.trim();
    }
    show_usage(cache);
    return 0;
}

// -- `doctor`

namespace {

/// Prints one line for each check, and remembers whether a required one has failed.
class Checkup {
public:
    /// Reports something without which no program can be built. An empty `problem` means none.
    void require(std::string_view subject, std::string_view problem)
    {
        print("MISSING", subject, problem);
        can_build_ = can_build_ && problem.empty();
    }

    /// Reports something that only some commands or programs need.
    static void recommend(std::string_view subject, std::string_view problem)
    {
        print("optional", subject, problem);
    }

    [[nodiscard]] bool can_build() const { return can_build_; }

private:
    static void print(std::string_view verdict, std::string_view subject, std::string_view problem)
    {
        if (problem.empty()) {
            fmt::print("{:10}{}\n", "ok", subject);
        } else {
            fmt::print("{:10}{}: {}\n", verdict, subject, problem);
        }
    }

    bool can_build_ = true;
};

std::string toolchain_problem(std::variant<Toolchain, ToolchainError> const& found)
{
    auto const* const error = std::get_if<ToolchainError>(&found);
    return error ? error->text : "";
}

/// Returns the first error that the preprocessor finds in the runtime's headers.
std::string header_problem(Toolchain const& toolchain)
{
    ChildProcess preprocessor{
        joined(joined({toolchain.compiler}, toolchain.compile_flags),
               {"-M", "-MF", "/dev/null", "-include", "janus/actor.hpp", "-x", "c++", "/dev/null"}),
        "."};
    if (preprocessor.finish() == 0) {
        return "";
    }
    std::string_view error = preprocessor.output();
    if (std::size_t const at = error.find("error: "); at != error.npos) {
        error.remove_prefix(at);
    }
    error = error.substr(0, error.find('\n'));
    bool const is_boost = error.find("boost/") != error.npos;
    return fmt::format("{}; {}", error,
                       is_boost ? "install Boost 1.81 or later (Debian 12: libboost1.81-dev)"
                                : "check JANUS_CXXFLAGS, or install Janus and the compiler again");
}

void check_compiler(Checkup& checkup, Toolchain const& toolchain)
{
    // These versions must match cmake/JanusCompilers.cmake.
    constexpr int oldest_gcc = 16;
    constexpr int oldest_clang = 20;
    std::string const hint =
        fmt::format("install g++ {} or clang {}, or a later one; JANUS_CXX names another compiler",
                    oldest_gcc, oldest_clang);
    std::string const subject = fmt::format("C++ compiler {}", toolchain.compiler);
    std::optional<CompilerVersion> const version = query_compiler(toolchain.compiler);
    if (!version) {
        checkup.require(subject, fmt::format("it does not run as g++ or clang; {}", hint));
    } else if (version->major < (version->is_clang ? oldest_clang : oldest_gcc)) {
        checkup.require(subject, fmt::format("{} is too old; {}", version->text(), hint));
    } else {
        checkup.require(fmt::format("{} ({})", subject, version->text()), "");
        checkup.require("headers", header_problem(toolchain));
    }
}

void check_speed(Toolchain const& quick, BuildCache const& cache)
{
    Checkup::recommend("clang for `janusc run`",
                       quick.is_clang ? "" : "builds are slower without it; install clang-22");
    if (!platform::fast_linkers(quick.format).empty()) {
        Checkup::recommend("fast linker", !quick.fast_link_flags.empty() ? "" : "install mold");
    }
    std::error_code ignored;
    Checkup::recommend("precompiled runtime",
                       fs::exists(quick.precompiled(), ignored)
                           ? ""
                           : "builds are slower without it; run `janusc cache precompile` as the "
                             "owner of the installation");
    auto const problem = cache.prepare();
    Checkup::recommend(fmt::format("build cache {}", cache.folder().string()),
                       problem ? fmt::format("{}; JANUS_CACHE_DIR names another folder", *problem)
                               : "");
}

} // namespace

int doctor_command(CommandLine const& line)
{
    Checkup checkup;
    auto const release = find_toolchain(BuildMode::release, nullptr);
    checkup.require("runtime and its libraries", toolchain_problem(release));
    if (auto const* const toolchain = std::get_if<Toolchain>(&release)) {
        check_compiler(checkup, *toolchain);
        Checkup::recommend("libraries for `janusc build --static`",
                           toolchain_problem(find_toolchain(BuildMode::release_static, nullptr)));
    }
    auto const quick = find_toolchain(BuildMode::quick, nullptr);
    if (auto const* const toolchain = std::get_if<Toolchain>(&quick)) {
        check_speed(*toolchain, cache_of(line));
    }
    Checkup::recommend(
        "libpq for PostgreSQL stores",
        ::dlopen(platform::libpq_name, RTLD_LAZY) ? "" : "install it (Debian and Ubuntu: libpq5)");
    Checkup::recommend("gdb for `--gdb`",
                       find_programs(gdb_program()).empty() ? "install gdb" : "");
    Checkup::recommend("gdb for `janusc dap`", debug_adapter_problem());
    Checkup::recommend("CMake for mixed projects",
                       find_programs("cmake").empty() ? "install cmake" : "");
    fmt::print("{}\n", checkup.can_build() ? "This machine can build Janus programs."
                                           : "This machine cannot build Janus programs yet.");
    return checkup.can_build() ? 0 : 1;
}

} // namespace janus::driver
