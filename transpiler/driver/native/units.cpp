#include "driver/native/units.hpp"

#include "build/compiler_flags.hpp"
#include "driver/disk.hpp"
#include "driver/project.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <set>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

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
            require_path(folder, true, inputs);
        }
        for (ManifestValue const& source : package.native.sources) {
            require_path(source, false, inputs);
            if (std::ranges::count(units, source.text, &Unit::source) == 0) {
                units.push_back(planner.native(source.text, package));
            }
        }
    }
    return units;
}

} // namespace janus::driver
