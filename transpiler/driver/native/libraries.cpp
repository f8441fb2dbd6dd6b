#include "driver/native/libraries.hpp"

#include "driver/building/flag_words.hpp"
#include "driver/building/process.hpp"
#include "driver/disk.hpp"
#include "driver/project.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <sstream>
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

/// Returns the strong symbols that a library defines, apart from those of the toolchain.
Words defined_symbols(fs::path const& library)
{
    bool const is_shared = library.extension() != ".a" && library.extension() != ".o";
    ChildProcess nm{{"nm", is_shared ? "-DgP" : "-gP", library.string()}, "."};
    nm.finish();
    Words symbols;
    std::istringstream lines{nm.output()};
    for (std::string line; std::getline(lines, line);) {
        std::string name;
        std::string kind;
        std::istringstream{line} >> name >> kind;
        if ((kind == "T" || kind == "D" || kind == "B" || kind == "R") && name != "main" &&
            (!name.starts_with('_') || name.starts_with("_Z"))) {
            symbols.push_back(name);
        }
    }
    return symbols;
}

/// The linker takes the first definition without a word, so one package would call another's code.
void refuse_shared_symbols(std::vector<Words> files_by_package)
{
    std::erase(files_by_package, Words{});
    if (files_by_package.size() < 2) {
        return;
    }
    std::map<std::string, std::pair<Words const*, std::string>> definitions;
    for (Words const& files : files_by_package) {
        for (std::string const& file : files) {
            for (std::string const& symbol : defined_symbols(file)) {
                auto const& [package, first] =
                    definitions.try_emplace(symbol, &files, file).first->second;
                if (package != &files && std::ranges::count(files, first) == 0) {
                    throw ProjectError(fmt::format(
                        "the libraries '{}' and '{}' of two packages both define `{}`; link one "
                        "copy from a package that both depend on, or rename the symbol",
                        first, file, symbol));
                }
            }
        }
    }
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

Words find_libraries(Packages const& packages, PkgConfigResults const& pkg_config,
                     Toolchain const& toolchain, Inputs& inputs)
{
    Words const folders = joined(packages.empty() ? Words{} : library_folders_of(packages.front()),
                                 library_folders_in(toolchain.user_link_flags));
    LibrarySearch search{toolchain, joined(folders, folders_in_variable("LIBRARY_PATH")), inputs};
    std::vector<Words> files_by_package;
    for (Package const& package : packages) {
        Words const own = library_folders_of(package);
        for (auto const& [name, place] : package.native.libraries) {
            search.add({name.starts_with('/') ? name : "-l" + name}, own, place);
        }
        for (auto const& [name, place] : package.native.pkg_config) {
            search.add(pkg_config.at(name).link, own, place);
        }
        files_by_package.push_back(search.take_own_files());
    }
    refuse_shared_symbols(std::move(files_by_package));
    search.add(toolchain.user_link_flags, {}, "JANUS_CXXFLAGS");
    return std::move(search).finish();
}

} // namespace janus::driver
