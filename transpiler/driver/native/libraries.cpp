#include "driver/native/libraries.hpp"

#include "build/compiler_flags.hpp"
#include "build/process.hpp"
#include "driver/disk.hpp"
#include "driver/project.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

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

} // namespace janus::driver
