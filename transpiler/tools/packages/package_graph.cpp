#include "packages/package_graph.hpp"

#include "driver/disk.hpp"
#include "driver/import_path.hpp"
#include "packages/git.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <iostream>
#include <map>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Returns the absolute path without links. The file need not exist.
std::string resolved_path(fs::path const& path)
{
    std::error_code error;
    fs::path const real = fs::weakly_canonical(fs::absolute(path), error);
    return tidy_path(error ? fs::absolute(path) : real);
}

/// Where the files of a package are.
struct PackageSource {
    std::string folder;
    std::string commit = {}; // empty unless the folder is part of a fetched commit
    bool is_remote = false;  // the commit comes from another machine

    [[nodiscard]] std::string text() const
    {
        if (commit.empty()) {
            return fmt::format("the folder '{}'", folder);
        }
        fs::path const inner = fs::relative(folder, fetched_packages_folder() / commit);
        return fmt::format("commit {}{}", commit, inner == "." ? "" : ", " + inner.string());
    }
};

/// Visits each dependency, fetches it if necessary, and continues with its own dependencies.
class PackageWalk {
public:
    PackageWalk(Project const& root, fs::path const& folder, PackageSearch const& search)
        : root_(root), root_source_{tidy_path(folder / ".")}, search_(search)
    {}

    Packages run() &&
    {
        visit(root_, root_source_);
        std::ranges::reverse(finished_);
        return std::move(finished_);
    }

private:
    struct Choice {
        PackageSource source;
        std::string request; // names the first dependent, and its place
    };

    [[noreturn]] static void refuse(std::string const& place, std::string const& problem)
    {
        throw ProjectError(fmt::format("{}: {}", place, problem));
    }

    void visit(Project const& project, PackageSource const& source)
    {
        Package package;
        package.name = project.is_package ? project.name : "";
        package.folder = source.folder;
        package.entry = tidy_path(fs::path{source.folder} / project.entry);
        package.is_fetched = !source.commit.empty();
        package.native = located(project.native, source);
        open_.push_back(package.name);
        for (Dependency const& dependency : project.dependencies) {
            package.dependencies.push_back(dependency.name);
            follow(dependency, source);
        }
        open_.pop_back();
        finished_.push_back(std::move(package));
    }

    void follow(Dependency const& written, PackageSource const& user)
    {
        std::string const& name = written.name;
        if (auto const first = std::ranges::find(open_, name); first != open_.end()) {
            refuse(written.place,
                   fmt::format("the packages form a cycle: {} -> {}; move what they share into a "
                               "package of its own",
                               fmt::join(first, open_.end(), " -> "), name));
        }
        auto const own = std::ranges::find(root_.dependencies, name, &Dependency::name);
        bool const is_overridden = own != root_.dependencies.end() && own->overrides;
        Dependency const& dependency = is_overridden ? *own : written;
        PackageSource const& origin = is_overridden ? root_source_ : user;
        PackageSource const source = source_of(dependency, origin);
        std::string const request =
            fmt::format("{} asks for {} ({})",
                        open_.back().empty() ? "the project" : fmt::format("`{}`", open_.back()),
                        source.text(), dependency.place);
        auto const [chosen, is_new] = chosen_.try_emplace(name, Choice{source, request});
        if (is_new) {
            fetch(dependency, origin);
            visit(read_package(dependency, source), source);
        } else if (resolved_path(chosen->second.source.folder) != resolved_path(source.folder)) {
            throw ProjectError(fmt::format(
                "a program can have only one version of the package `{0}`, but\n  {1}\n  {2}\nTo "
                "choose one, add `override = true` to `{0}` in your own [dependencies].",
                name, chosen->second.request, request));
        }
    }

    [[nodiscard]] PackageSource source_of(Dependency const& dependency,
                                          PackageSource const& user) const
    {
        PackageSource source = user;
        if (std::optional<GitCommit> const& git = dependency.git) {
            bool const is_local = is_git_path(git->url) || git->url.starts_with("file:");
            bool const is_relative = is_git_path(git->url) && !git->url.starts_with('/');
            if ((is_local && user.is_remote) || (is_relative && !user.commit.empty())) {
                refuse(dependency.place, "a fetched package cannot name a repository on this "
                                         "machine; write the URL of a server");
            }
            source = {fetched_packages_folder() / git->commit, git->commit, !is_local};
        }
        source.folder = locate({dependency.folder, dependency.place}, source);
        return source;
    }

    void fetch(Dependency const& dependency, PackageSource const& user) const
    {
        if (!dependency.git) {
            return;
        }
        auto const& [url, commit] = *dependency.git;
        fs::path const copy = fetched_packages_folder() / commit;
        if (Disk{}.exists(copy.string())) {
            return;
        }
        std::string problem = "run `janusc fetch`";
        try {
            if (search_.may_fetch) {
                std::cerr << fmt::format("janusc: fetching {} from {}\n", dependency.name, url);
                fetch_commit(is_git_path(url)
                                 ? resolved_path(locate({url, dependency.place}, {user.folder}))
                                 : url,
                             commit);
                return;
            }
        } catch (FetchError const& error) {
            problem = error.what();
        } catch (fs::filesystem_error const& error) {
            problem =
                fmt::format("cannot write to '{}' ({}); JANUS_PACKAGE_DIR names another folder",
                            copy.parent_path().string(), error.code().message());
        }
        announce(copy / dependency.folder / project_file);
        refuse(dependency.place, fmt::format("commit {} of the package `{}` was not fetched: {}",
                                             commit, dependency.name, problem));
    }

    [[nodiscard]] Project read_package(Dependency const& dependency,
                                       PackageSource const& source) const
    {
        // A link in a commit that has just been fetched may have changed where the path leads.
        confine(source.folder, dependency.place, source);
        std::string const manifest = fs::path{source.folder} / project_file;
        announce(manifest);
        if (!Disk{}.is_directory(source.folder)) {
            refuse(dependency.place, fmt::format("the package `{}` is missing, because {} does not "
                                                 "exist",
                                                 dependency.name, source.text()));
        }
        std::optional<Project> project = read_project(source.folder, manifest);
        if (!project || !project->is_package) {
            refuse(dependency.place,
                   fmt::format("{0} is not a package; it needs a janus.toml such as\n  [package]\n"
                               "  name = \"{1}\"\n  entry = \"src/{1}.jan\"",
                               source.text(), dependency.name));
        }
        if (project->name != dependency.name) {
            refuse(dependency.place,
                   fmt::format("this package is called `{0}`; write `{0}` instead of `{1}`",
                               project->name, dependency.name));
        }
        return std::move(*project);
    }

    void announce(std::string const& manifest) const
    {
        if (search_.on_manifest) {
            search_.on_manifest(manifest);
        }
    }

    [[nodiscard]] NativeCode located(NativeCode native, PackageSource const& source) const
    {
        for (ManifestList* list : {&native.libraries, &native.library_folders,
                                   &native.include_folders, &native.sources}) {
            for (ManifestValue& value : *list) {
                if (list != &native.libraries || value.text.find('/') != std::string::npos) {
                    value.text = resolved_folder(locate(value, source));
                }
            }
        }
        return native;
    }

    /// Makes a path absolute, but keeps its last part, which may be a link to a library.
    [[nodiscard]] static std::string resolved_folder(fs::path const& path)
    {
        fs::path const whole = fs::absolute(path);
        return tidy_path(resolved_path(whole.parent_path()) / whole.filename());
    }

    /// Returns the file that a path in a janus.toml stands for.
    [[nodiscard]] std::string locate(ManifestValue const& value, PackageSource const& source) const
    {
        fs::path const path = fs::path{source.folder} / value.text;
        confine(path, value.place, source);
        std::string const real = resolved_path(path);
        if (search_.repository && fs::path{value.text}.is_relative()) {
            std::string const copy = resolved_path(search_.repository->copy);
            if (is_below(copy, resolved_path(source.folder)) &&
                !(is_below(copy, real) && Disk{}.exists(real))) {
                std::cerr << fmt::format("janusc: warning: {}: '{}' is not in the repository, so "
                                         "the old version uses it as it is now\n",
                                         value.place, value.text);
                return resolved_path(search_.repository->original /
                                     fs::relative(source.folder, copy) / value.text);
            }
        }
        // Messages show the short form, unless a link gives `..` another meaning.
        return resolved_path(tidy_path(path)) == real ? tidy_path(path) : real;
    }

    static void confine(fs::path const& path, std::string const& place, PackageSource const& source)
    {
        if (!source.commit.empty() &&
            !is_below(resolved_path(fetched_packages_folder() / source.commit),
                      resolved_path(path))) {
            refuse(place, "this path leads out of the package's repository");
        }
    }

    Project const& root_;
    PackageSource const root_source_;
    PackageSearch const& search_;
    std::vector<std::string> open_; // the names from the root to the package that is being visited
    std::map<std::string, Choice> chosen_;
    Packages finished_;
};

/// All C and C++ code gets the same macros, so that a header means the same in each file.
void check_defines(Packages const& packages)
{
    std::map<std::string, ManifestValue> by_name;
    for (Package const& package : packages) {
        for (ManifestValue const& define : package.native.defines) {
            std::string const name = define.text.substr(0, define.text.find('='));
            ManifestValue const& first = by_name.try_emplace(name, define).first->second;
            if (first.text != define.text) {
                throw ProjectError(
                    fmt::format("{}: the macro {} has another value at {}; 'defines' "
                                "apply to the whole program",
                                first.place, name, define.place));
            }
        }
    }
}

} // namespace

Packages find_packages(Project const& project, fs::path const& folder, PackageSearch const& search)
{
    Packages packages = PackageWalk{project, folder, search}.run();
    check_defines(packages);
    return packages;
}

} // namespace janus::driver
