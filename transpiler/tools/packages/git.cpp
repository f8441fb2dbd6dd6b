#include "packages/git.hpp"

#include <algorithm>
#include <cctype>
#include <csignal>
#include <sstream>

#include <fmt/format.h>

#include "build/build_cache.hpp"
#include "build/output_file.hpp"
#include "build/process.hpp"
#include "driver/import_path.hpp"

namespace janus::driver {

namespace fs = std::filesystem;

// -- URLs

bool is_git_path(std::string_view url)
{
    return url.find(':') == url.npos;
}

std::string_view git_url_problem(std::string_view url)
{
    constexpr std::string_view invalid =
        "'git' must be a URL with https, http, ssh, git or file, an address such as "
        "\"git@host:geo.git\", or the path of a repository";
    if (url.empty() || url.starts_with('-') ||
        std::ranges::any_of(url, [](unsigned char letter) { return std::iscntrl(letter) != 0; })) {
        return invalid;
    }
    if (is_git_path(url) || url.starts_with("file:///")) {
        return {};
    }
    std::size_t const mark = url.find("://");
    std::string_view const scheme = mark == url.npos ? "ssh" : url.substr(0, mark);
    std::string_view const rest = mark == url.npos ? url : url.substr(mark + 3);
    std::size_t const at = rest.rfind('@');
    if (rest.find_first_of("?#") != rest.npos ||
        (at != rest.npos && (scheme != "ssh" || rest.find_first_of(":%") < at))) {
        return "the URL must not contain credentials or a query; let an SSH key or git's "
               "credential helper sign in";
    }
    std::string_view const host = at == rest.npos ? rest : rest.substr(at + 1);
    bool const is_known =
        scheme == "https" || scheme == "http" || scheme == "ssh" || scheme == "git";
    bool const names_helper = rest.find("::") < rest.find('['); // such as ext::COMMAND
    bool const is_option = rest.starts_with('-') || host.find_first_of("-%") == 0;
    return is_known && !names_helper && !is_option && !host.empty() ? "" : invalid;
}

// -- Fetching

namespace {

/// Returns the lines of git's output, each after a newline and two spaces. URLs, user names and
/// the server's own lines are left out, because git's configuration may add a token to a URL.
std::string without_git_credentials(std::string const& output)
{
    std::string shown;
    std::istringstream lines{output};
    for (std::string line; std::getline(lines, line);) {
        std::erase_if(line, [](unsigned char letter) { return std::iscntrl(letter) != 0; });
        if (line.empty() || line.starts_with("remote:")) {
            continue;
        }
        shown += "\n ";
        std::istringstream words{line};
        for (std::string word; words >> word;) {
            std::size_t const at = word.rfind('@');
            shown += ' ';
            shown += word.find("://") != word.npos ? "(the URL)"
                                                   : word.substr(at == word.npos ? 0 : at + 1);
        }
    }
    return shown;
}

/// A new repository that exists only for one fetch. The user's configuration applies, because it
/// has the credentials and proxies, except where it could run a program or change a file.
class ScratchRepository {
public:
    explicit ScratchRepository(fs::path folder) : folder_(std::move(folder))
    {
        // The first variables are set if janusc runs in a hook of another repository, and the
        // traces would show credentials.
        for (char const* name :
             {"GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY",
              "GIT_ALTERNATE_OBJECT_DIRECTORIES", "GIT_QUARANTINE_PATH", "GIT_NAMESPACE",
              "GIT_SHALLOW_FILE", "GIT_TRACE", "GIT_TRACE2", "GIT_TRACE_CURL", "GIT_TRACE_PACKET",
              "GIT_CURL_VERBOSE"}) {
            command_ = joined(command_, {"-u", name});
        }
        command_ = joined(command_, {"GIT_DIR=" + folder_.string(), "GIT_TERMINAL_PROMPT=0",
                                     "GIT_ALLOW_PROTOCOL=https:http:ssh:git:file", "git"});
        for (char const* setting :
             {"core.hooksPath=/dev/null", "core.fsmonitor=", "core.symlinks=false",
              "core.sparseCheckout=false", "core.protectHFS=true", "gc.auto=0",
              "maintenance.auto=false", "http.lowSpeedLimit=1", "http.lowSpeedTime=60"}) {
            command_ = joined(command_, {"-c", setting});
        }
    }

    void fetch(std::string const& url, std::string const& commit)
    {
        constexpr std::size_t sha1_digits = 40;
        require({"init", "--quiet", "--bare", "--template=",
                 commit.size() == sha1_digits ? "--object-format=sha1" : "--object-format=sha256"});
        Words const words{"fetch", "--quiet", "--no-tags", "--no-recurse-submodules"};
        // Some servers offer only the commits that their branches and tags lead to.
        if (!run(joined(words, {"--depth=1", "--", url, commit}))) {
            require(joined(words,
                           {"--", url, "+refs/heads/*:refs/heads/*", "+refs/tags/*:refs/tags/*"}));
        }
        if (!run({"cat-file", "-t", commit}) || !output_.ends_with("commit\n")) {
            throw FetchError("the repository has no such commit; check that it has been pushed");
        }
    }

    /// Writes the files exactly as they were committed. A symbolic link becomes a file that holds
    /// its target, so that nothing can be written through it. Returns the paths of those files.
    Words write_files(std::string const& commit, fs::path const& target)
    {
        // This file takes precedence over the commit's .gitattributes, which could select a filter.
        if (auto const problem = replace_file(folder_ / "info/attributes",
                                              "* -filter -text -ident !working-tree-encoding\n")) {
            throw FetchError(*problem);
        }
        require({"read-tree", "--no-recurse-submodules", commit});
        require({"--work-tree", target, "checkout-index", "--all"});
        require({"ls-files", "--stage", "-z"});
        constexpr std::string_view link_mode = "120000 ";
        Words links;
        std::istringstream entries{output_};
        for (std::string entry; std::getline(entries, entry, '\0');) {
            if (entry.starts_with(link_mode)) {
                links.push_back(entry.substr(entry.find('\t') + 1));
            }
        }
        return links;
    }

private:
    bool run(Words const& words)
    {
        ChildProcess git{joined(command_, words), folder_};
        int const code = git.finish();
        if (code == exit_by_signal(SIGINT)) {
            throw Interrupted{};
        }
        if (code == exit_not_started) {
            throw FetchError("git is not installed");
        }
        output_ = git.output();
        return code == 0;
    }

    void require(Words const& words)
    {
        if (!run(words)) {
            throw FetchError("git failed" + without_git_credentials(output_));
        }
    }

    fs::path folder_;
    Words command_{"env"};
    std::string output_; // of the latest command
};

/// Turns the placeholders into links, and checks where each leads once all of them exist. The name
/// of `tree` is random, so a link cannot leave the tree and return to it.
void restore_links(fs::path const& tree, Words const& links)
{
    for (std::string const& link : links) {
        fs::path const file = tree / link;
        if (fs::canonical(file) != file) {
            throw FetchError("the commit has two files with the same name");
        }
        std::string const target = read_whole(file).value_or("");
        fs::remove(file);
        fs::create_symlink(target, file);
    }
    Words dangling;
    for (std::string const& link : links) {
        fs::path const file = tree / link;
        std::error_code error;
        fs::path const end =
            fs::weakly_canonical(file.parent_path() / fs::read_symlink(file), error);
        if (!error && !is_below(tree.string(), end.string())) {
            throw FetchError(fmt::format(
                "its symbolic link {:?} leads out of the repository; use a commit without it",
                link));
        }
        if (error || !fs::exists(file, error)) {
            dangling.push_back(file);
        }
    }
    for (std::string const& file : dangling) {
        fs::remove(file);
    }
}

/// Protects the files from an accidental edit. Folders stay writable, so that they can be deleted.
void make_files_read_only(fs::path const& tree)
{
    for (fs::directory_entry const& entry : fs::recursive_directory_iterator{tree}) {
        if (fs::is_regular_file(entry.symlink_status())) {
            fs::permissions(entry, fs::perms{0222}, fs::perm_options::remove);
        }
    }
}

} // namespace

fs::path fetched_packages_folder()
{
    fs::path const named = environment_variable("JANUS_PACKAGE_DIR");
    return tidy_path(
        fs::absolute(named.empty() ? BuildCache::default_folder() / "packages" : named));
}

void fetch_commit(std::string const& url, std::string const& commit)
{
    fs::path const staging = fetched_packages_folder() / ".fetching";
    fs::path const target = fetched_packages_folder() / commit;
    fs::create_directories(staging);
    CacheLock const lock{staging / (commit + ".lock")};
    if (fs::exists(target)) {
        return;
    }
    fs::path const work = staging / commit;
    fs::remove_all(work); // the remains of an interrupted fetch
    fs::create_directory(work);
    TemporaryFolder const objects{work};
    TemporaryFolder const tree{fs::canonical(work)};
    ScratchRepository repository{objects.path()};
    repository.fetch(url, commit);
    restore_links(tree.path(), repository.write_files(commit, tree.path()));
    make_files_read_only(tree.path());
    fs::permissions(tree.path(), fs::status(work).permissions());
    fs::rename(tree.path(), target);
    fs::remove_all(work);
}

} // namespace janus::driver
