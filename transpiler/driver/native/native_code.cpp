#include "driver/native/native_code.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "build/compiler_flags.hpp"
#include "diagnostics/render.hpp"
#include "driver/disk.hpp"
#include "driver/project.hpp"

namespace janus::driver {

namespace fs = std::filesystem;

// -- pkg-config

namespace {

std::string pkg_config_program()
{
    return environment_variable("PKG_CONFIG", "pkg-config");
}

Words ask_pkg_config(ManifestValue const& wanted, Words const& options)
{
    Words const command = joined(joined({pkg_config_program()}, options), {wanted.text});
    // Warnings would be mixed into the flags, so only a second call shows them.
    ChildProcess query{joined(command, {"--silence-errors"}), "."};
    int const code = query.finish();
    if (code == 0) {
        return with_absolute_folders(split_shell_words(query.output()));
    }
    if (code == exit_not_started) {
        throw ProjectError(
            fmt::format("{}: cannot run '{}'; install it (Debian and Ubuntu: pkgconf)",
                        wanted.place, command.front()));
    }
    ChildProcess again{joined(command, {"--print-errors", "--short-errors"}), "."};
    again.finish();
    std::string const& reason = again.output();
    throw ProjectError(fmt::format("{}: pkg-config does not find '{}'; install its development "
                                   "package, or add its folder to PKG_CONFIG_PATH\n{}",
                                   wanted.place, wanted.text,
                                   reason.substr(0, reason.find_last_not_of('\n') + 1)));
}

} // namespace

PkgConfigResults query_pkg_config(Packages const& packages, bool is_static)
{
    PkgConfigResults results;
    Words const mode = is_static ? Words{"--static"} : Words{};
    for (Package const& package : packages) {
        for (ManifestValue const& wanted : package.native.pkg_config) {
            if (!results.contains(wanted.text)) {
                PkgConfigFlags& flags = results[wanted.text];
                flags.compile = ask_pkg_config(wanted, joined(mode, {"--cflags"}));
                flags.link = ask_pkg_config(wanted, joined(mode, {"--libs"}));
            }
        }
    }
    return results;
}

void add_pkg_config_files(Packages const& packages, Inputs& inputs)
{
    for (Package const& package : packages) {
        for (ManifestValue const& wanted : package.native.pkg_config) {
            std::string const name = wanted.text.substr(0, wanted.text.find(' '));
            ChildProcess query{
                {pkg_config_program(), "--silence-errors", "--variable=pcfiledir", name}, "."};
            query.finish();
            for (std::string const& folder : joined(split_shell_words(query.output()),
                                                    folders_in_variable("PKG_CONFIG_PATH"))) {
                inputs.add_status(fs::path{folder} / (name + ".pc"));
            }
        }
    }
}

// -- The files to compile

namespace {

/// Names of packages, where the empty name stands for the project.
using PackageNames = std::set<std::string>;

class UnitPlanner {
public:
    UnitPlanner(Result const& result, LoadOptions const& load, PkgConfigResults const& pkg_config)
        : result_(result), load_(load), pkg_config_(pkg_config)
    {
        for (semantics::Module const* module : result.program->modules) {
            if (!module->cpp_includes.empty()) {
                with_headers_.emplace(module->path + ".jan.hpp", module);
            }
        }
        for (source::SourceFile const& source : result.loaded.sources) {
            if (!package_of_module(load.packages, source.module_path())) {
                add_once(project_folders_,
                         fs::path{absolute_path(load, source.path())}.parent_path());
            }
        }
        for (std::string const& folder : load.include_folders) {
            add_once(project_folders_, absolute_path(load, folder));
        }
    }

    [[nodiscard]] Unit generated(GeneratedFile const& source) const
    {
        PackageNames owners;
        Words headers;
        for (GeneratedFile const* file : included_files(source, result_.generated)) {
            if (auto const found = with_headers_.find(file->name); found != with_headers_.end()) {
                owners.insert(owner_of(*found->second));
                for (std::string_view const header : found->second->cpp_includes) {
                    headers.emplace_back(header);
                }
            }
        }
        if (headers.empty()) {
            return {source.name};
        }
        return {source.name, search_for(headers, owners, "CPLUS_INCLUDE_PATH")};
    }

    [[nodiscard]] Unit native(std::string const& file, Package const& package) const
    {
        return {file, search_for({file}, {package.name},
                                 file.ends_with(".c") ? "C_INCLUDE_PATH" : "CPLUS_INCLUDE_PATH")};
    }

private:
    [[nodiscard]] std::string owner_of(semantics::Module const& module) const
    {
        Package const* const package = package_of_module(load_.packages, module.path);
        return package ? package->name : "";
    }

    /// Searches the folders of `owners` before those of their dependencies, and no other package's.
    [[nodiscard]] HeaderSearch search_for(Words const& files, PackageNames owners,
                                          char const* variable) const
    {
        HeaderSearch search;
        search.first_files = files;
        std::string const root = load_.packages.empty() ? "" : load_.packages.front().name;
        if (owners.contains("") || owners.contains(root)) {
            owners.insert(root);
            search.own_folders = project_folders_;
        }
        for (Package const& package : load_.packages) {
            if (owners.contains(package.name)) {
                owners.insert(package.dependencies.begin(), package.dependencies.end());
                add_package(search, package);
            }
            for (ManifestValue const& define : package.native.defines) {
                add_once(search.flags, "-D" + define.text);
            }
        }
        search.library_folders =
            joined(joined(search.library_folders, folders_in_variable("CPATH")),
                   folders_in_variable(variable));
        return search;
    }

    void add_package(HeaderSearch& search, Package const& package) const
    {
        for (ManifestValue const& folder : package.native.include_folders) {
            add_once(search.own_folders, folder.text);
        }
        for (ManifestValue const& wanted : package.native.pkg_config) {
            for (std::string const& flag : pkg_config_.at(wanted.text).compile) {
                if (flag.starts_with("-I")) {
                    add_once(search.library_folders, flag.substr(2));
                } else if (!flag.starts_with("-std=")) { // It would name an older standard.
                    search.flags.push_back(flag);
                }
            }
        }
    }

    Result const& result_;
    LoadOptions const& load_;
    PkgConfigResults const& pkg_config_;
    std::map<std::string, semantics::Module const*> with_headers_; // by generated header
    Words project_folders_; // the folders of the modules outside of packages, and those of -I
};

void require_path(ManifestValue const& path, bool is_folder, Inputs& inputs)
{
    if (!Disk{}.exists(path.text) || Disk{}.is_directory(path.text) != is_folder) {
        inputs.add_status(path.text);
        throw ProjectError(fmt::format("{}: there is no {} '{}'", path.place,
                                       is_folder ? "folder" : "file", path.text));
    }
}

} // namespace

std::vector<Unit> plan_units(Result const& result, LoadOptions const& load,
                             PkgConfigResults const& pkg_config, Inputs& inputs)
{
    UnitPlanner const planner{result, load, pkg_config};
    std::vector<Unit> units;
    for (GeneratedFile const& file : result.generated) {
        if (file.name.ends_with(".cpp")) {
            units.push_back(planner.generated(file));
        }
    }
    for (Package const& package : load.packages) {
        for (ManifestValue const& folder : package.native.include_folders) {
            require_path(folder, /*is_folder=*/true, inputs);
        }
        for (ManifestValue const& source : package.native.sources) {
            require_path(source, /*is_folder=*/false, inputs);
            if (std::ranges::count(units, source.text, &Unit::source) == 0) {
                units.push_back(planner.native(source.text, package));
            }
        }
    }
    return units;
}

// -- Libraries

namespace {

Words library_folders_in(Words const& flags)
{
    Words folders;
    for (std::string const& flag : flags) {
        if (flag.starts_with("-L")) {
            folders.push_back(flag.substr(2));
        }
    }
    return folders;
}

Words library_folders_of(Package const& package)
{
    Words folders;
    for (ManifestValue const& folder : package.native.library_folders) {
        folders.push_back(folder.text);
    }
    return folders;
}

/// Builds the linker's arguments for native code, and finds the file of each library.
class LibrarySearch {
public:
    LibrarySearch(Toolchain const& toolchain, Words shared_folders, Inputs& inputs)
        : toolchain_(toolchain), shared_folders_(std::move(shared_folders)), inputs_(inputs)
    {}

    /// Adds arguments for the linker, with each `-lNAME` replaced by its file.
    void add(Words const& flags, Words const& own_folders, std::string const& place)
    {
        Words const folders =
            joined(joined(library_folders_in(flags), own_folders), shared_folders_);
        bool needs_archive = toolchain_.mode == BuildMode::release_static;
        for (std::string const& flag : flags) {
            if (flag.ends_with("-Bstatic") || flag.ends_with("-Bdynamic")) {
                needs_archive = flag.ends_with("-Bstatic");
            }
            if (flag.starts_with("-l")) {
                add_named({flag.substr(2), place}, folders, needs_archive);
            } else if (flag.starts_with('-') || !is_library_file(flag)) {
                arguments_.push_back(flag);
            } else if (!add_file(fs::absolute(flag))) {
                throw ProjectError(fmt::format("{}: there is no library '{}'", place, flag));
            }
        }
    }

    /// Returns the files outside the system's folders that were added since the last call.
    Words take_own_files() { return std::exchange(own_files_, {}); }

    Words finish() &&
    {
        for (std::string const& folder : load_folders_) {
            arguments_ = joined(arguments_, platform::flags_to_search_at_start(folder));
        }
        return std::move(arguments_);
    }

private:
    void add_named(ManifestValue const& library, Words const& folders, bool needs_archive)
    {
        std::string const& name = library.text;
        Words const files = name.starts_with(':')
                                ? Words{name.substr(1)}
                                : platform::library_files(toolchain_.format, name, needs_archive);
        for (std::string const& folder :
             joined(joined(folders, {"/usr/local/lib64", "/usr/local/lib"}), system_folders())) {
            for (std::string const& file : files) {
                if (add_file(fs::path{folder} / file)) {
                    return;
                }
            }
        }
        // The libraries of macOS itself are not files.
        if (toolchain_.format == platform::ObjectFormat::mach_o) {
            arguments_.push_back("-l" + name);
            return;
        }
        throw ProjectError(fmt::format(
            "{}: the library '{}' was not found, because no folder has {}{}; {}", library.place,
            name, files.front(), needs_archive ? ", which static linking needs" : "",
            name.starts_with("lib") ? "write its name without \"lib\""
                                    : "install its development package, or add its folder to "
                                      "'link_folders' in janus.toml"));
    }

    bool add_file(fs::path const& file)
    {
        inputs_.add_status(file);
        if (!Disk{}.exists(file.string())) {
            return false;
        }
        arguments_.push_back(file);
        auto const has_file = [&](std::string const& folder) {
            std::error_code error;
            return fs::equivalent(folder, file.parent_path(), error);
        };
        if (std::ranges::any_of(system_folders(), has_file)) {
            return true;
        }
        own_files_.push_back(fs::weakly_canonical(file));
        if (file.extension() != ".a" && file.extension() != ".o") {
            add_once(load_folders_, file.parent_path());
        }
        return true;
    }

    Words const& system_folders()
    {
        if (!system_folders_) {
            ChildProcess compiler{
                {"env", "-u", "LIBRARY_PATH", "LC_ALL=C", toolchain_.linker, "-print-search-dirs"},
                "."};
            compiler.finish();
            constexpr std::string_view label = "libraries: =";
            std::size_t const at = compiler.output().find(label);
            std::string const rest =
                at == label.npos ? "" : compiler.output().substr(at + label.size());
            system_folders_ = folders_in_list(rest.substr(0, rest.find('\n')));
        }
        return *system_folders_;
    }

    Toolchain const& toolchain_;
    Words const shared_folders_; // searched for the libraries of every package
    Inputs& inputs_;
    std::optional<Words> system_folders_;
    Words arguments_;
    Words own_files_;
    Words load_folders_; // where the program must look for shared libraries when it starts
};

} // namespace

void add_libraries(ProgramParts& parts, Packages const& packages,
                   PkgConfigResults const& pkg_config, Toolchain const& toolchain)
{
    Words const folders = joined(packages.empty() ? Words{} : library_folders_of(packages.front()),
                                 library_folders_in(toolchain.user_link_flags));
    LibrarySearch search{toolchain, joined(folders, folders_in_variable("LIBRARY_PATH")),
                         parts.libraries};
    for (Package const& package : packages) {
        Words const own = library_folders_of(package);
        for (auto const& [name, place] : package.native.libraries) {
            search.add({name.starts_with('/') ? name : "-l" + name}, own, place);
        }
        for (auto const& [name, place] : package.native.pkg_config) {
            search.add(pkg_config.at(name).link, own, place);
        }
        for (std::string const& file : search.take_own_files()) {
            parts.package_files.push_back({package.name, file, file});
        }
        for (ManifestValue const& source : package.native.sources) {
            parts.package_files.push_back({package.name, source.text, ""});
        }
    }
    search.add(toolchain.user_link_flags, {}, "JANUS_CXXFLAGS");
    parts.link_flags = std::move(search).finish();
}

// -- Errors of the linker

namespace {

/// Returns `geo::area` for `::geo::area` and for `double geo::area<int>(int)`.
std::string_view bare_function_name(std::string_view symbol)
{
    symbol = symbol.substr(0, symbol.find_first_of("(<["));
    symbol.remove_prefix(symbol.rfind(' ') + 1);
    return symbol.substr(symbol.starts_with("::") ? 2 : 0);
}

diagnostics::Diagnostic undefined_extern(semantics::Function const& function,
                                         std::string const& symbol)
{
    diagnostics::Diagnostic problem{
        diagnostics::Code::C0003, function.span,
        fmt::format("nothing defines the symbol `{}`, which `extern func {}` calls", symbol,
                    function.name)};
    if (symbol.find('(') < symbol.find("::")) {
        problem.note("its header declares a C++ function; a C function needs `extern \"C\"` there");
    }
    if (function.foreign && function.foreign->has_stand_in) {
        problem.note("a function with a stand-in needs a definition too; if your own C++ program "
                     "defines it, move that definition to a file without `main`");
    }
    return std::move(problem).suggest("in janus.toml, add its library to `link` or `pkg_config`, "
                                      "or its C or C++ file to `sources`");
}

} // namespace

std::string build_messages(BuiltProgram const& built, Result const& result, bool json)
{
    diagnostics::Diagnostics problems;
    bool explains_all = !built.undefined_symbols.empty();
    for (std::string const& symbol : built.undefined_symbols) {
        bool is_explained = false;
        for (semantics::Function const& function : result.program->functions) {
            if (function.kind == semantics::FunctionKind::extern_ &&
                bare_function_name(function.cpp_name) == bare_function_name(symbol)) {
                problems.add(undefined_extern(function, symbol));
                is_explained = true;
            }
        }
        explains_all = explains_all && is_explained;
    }
    return (explains_all ? "" : built.messages) +
           (json ? render_json(problems, result.loaded.sources)
                 : render_text(problems, result.loaded.sources));
}

} // namespace janus::driver
