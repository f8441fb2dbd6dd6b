#include "driver/rehearsal/old_version.hpp"

#include "build/process.hpp"

#include <fmt/format.h>
#include <sstream>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Returns the output without its last newline. If the command fails, throws `failure` followed by
/// that output.
std::string output_of_git(Words const& command, fs::path const& folder, std::string const& failure)
{
    ChildProcess git{command, folder};
    int const code = git.finish();
    std::string const output = git.output().substr(0, git.output().find_last_not_of('\n') + 1);
    if (code != 0) {
        std::string const cause = code == 127 ? "git is not installed" : output;
        throw OldVersionError(cause.empty() ? failure : fmt::format("{}: {}", failure, cause));
    }
    return output;
}

/// Uses an index of its own, because `git worktree` would change the repository, and `git archive`
/// may leave files out.
void copy_revision(fs::path const& repository, std::string const& revision, fs::path const& target,
                   fs::path const& index)
{
    auto const git = [&](Words const& words) {
        return output_of_git(
            joined({"env", "GIT_INDEX_FILE=" + index.string(), "git", "-c", "core.splitIndex=false",
                    "-c", "core.sparseCheckout=false", "-c", "core.hooksPath=/dev/null"},
                   words),
            repository, "cannot copy the old version");
    };
    git({"read-tree", "--no-recurse-submodules", revision});
    git({"checkout-index", "--all", "--prefix=" + (target / "").string()});
    std::istringstream entries{git({"ls-files", "--stage", "-z"})};
    constexpr std::string_view submodule_mode = "160000";
    for (std::string mode, commit, stage, path;
         entries >> mode >> commit >> stage && std::getline(entries.ignore(), path, '\0');) {
        if (mode == submodule_mode && fs::exists(repository / path / ".git")) {
            copy_revision(repository / path, commit, target / path, index);
        }
    }
}

/// Returns the path relative to `folder`, or an empty path if it is outside.
fs::path path_within(fs::path const& path, fs::path const& folder)
{
    fs::path const inner = fs::relative(fs::absolute(path), folder);
    return inner.empty() || *inner.begin() == ".." ? fs::path{} : inner;
}

/// Replaces the paths within `root` by those within `old_root`, and makes them relative to
/// `old_folder`, so that the build cache recognises the files. Other paths keep their targets.
void move_paths(LoadOptions& load, fs::path const& root, fs::path const& old_root,
                fs::path const& old_folder)
{
    auto const move = [&](std::string& path) {
        fs::path const inner = path_within(path, root);
        path = inner.empty() ? fs::absolute(path) : fs::relative(old_root / inner, old_folder);
    };
    for (auto* const paths : {&load.files, &load.siblings, &load.include_folders}) {
        for (std::string& path : *paths) {
            move(path);
        }
    }
    if (!load.module_root.empty()) {
        move(load.module_root);
    }
}

} // namespace

OldVersion find_old_version(std::string const& reference, fs::path const& scratch,
                            LoadOptions& load)
{
    fs::path const here = fs::current_path();
    fs::path const sources = load.files.empty() ? here : fs::canonical(load.files[0]).parent_path();
    if (fs::is_directory(reference)) {
        fs::path const folder = fs::canonical(reference);
        fs::path const inner = load.files.empty() ? "." : path_within(load.files[0], here);
        bool const mirrors_here = !inner.empty() && fs::exists(folder / inner);
        move_paths(load, mirrors_here ? here : sources, folder, folder);
        return {folder};
    }
    std::string const unknown =
        fmt::format("'{}' is neither a folder nor a git revision", reference);
    fs::path const top = output_of_git({"git", "rev-parse", "--show-toplevel"}, sources, unknown);
    std::string const tree =
        output_of_git({"git", "-c", "core.warnAmbiguousRefs=false", "rev-parse", "--quiet",
                       "--verify", "--end-of-options", reference + "^{tree}"},
                      top, unknown + "; in a shallow clone, fetch it first");
    fs::path const copy = scratch / "old";
    copy_revision(top, tree, copy, scratch / "index");
    fs::path const folder = (copy / path_within(here, top)).lexically_normal();
    fs::create_directories(folder);
    move_paths(load, top, copy, folder);
    return {folder, CopiedRepository{copy, top}};
}

} // namespace janus::driver
