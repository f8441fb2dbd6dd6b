#include "driver/graft/zig_compiler.hpp"

#include "build/build_cache.hpp"
#include "build/inputs.hpp"
#include "build/output_file.hpp"
#include "build/process.hpp"
#include "driver/disk.hpp"
#include "driver/graft/zig_templates.hpp"

#include <fmt/format.h>
#include <sstream>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Reflection changes with each minor version of Zig.
constexpr std::string_view zig_series = "0.15.";
constexpr char const* how_to_get_zig =
    "put Zig 0.15 in PATH, or name it in JANUS_ZIG; conda-forge has it as zig=0.15.2";

std::string zig_variable(char const* name)
{
    char const* const value = std::getenv(name);
    return value ? value : "";
}

fs::path find_zig()
{
    std::string const chosen = zig_variable("JANUS_ZIG");
    std::string const name = chosen.empty() ? "zig" : chosen;
    std::istringstream folders{name.find('/') == name.npos ? zig_variable("PATH") : "."};
    for (std::string folder; std::getline(folders, folder, ':');) {
        std::error_code error;
        if (fs::is_regular_file(fs::path{folder} / name, error)) {
            return fs::absolute(fs::path{folder} / name);
        }
    }
    throw ZigError{fmt::format("a graft needs Zig, and `{}` was not found", name), how_to_get_zig};
}

void check_zig_version(fs::path const& zig)
{
    ChildProcess process{{zig, "version"}, "."};
    if (process.finish() != 0 || !process.output().starts_with(zig_series)) {
        std::string const said = process.output().substr(0, process.output().find('\n'));
        throw ZigError{
            fmt::format("a graft needs Zig 0.15, but `{} version` says: {}", zig.string(), said),
            how_to_get_zig};
    }
}

/// Returns the flags for every build mode. docs/internals/foreign-code.md gives the reasons.
std::vector<std::string> zig_flags()
{
    std::vector<std::string> flags{"build-obj",
                                   "-OReleaseSafe",
                                   "-lc",
                                   "-fPIC",
                                   "-mcpu=baseline",
                                   "-fno-stack-check",
                                   "-funwind-tables",
                                   "-fno-compiler-rt",
                                   "--color",
                                   "off"};
    if (std::string const target = zig_variable("JANUS_ZIG_TARGET"); !target.empty()) {
        flags.insert(flags.end(), {"-target", target});
    }
    return flags;
}

enum class ZigProduct : std::uint8_t { description, object };

std::string run_zig(ZigSources const& sources, std::string const& root_text, ZigProduct product,
                    BuildCache const& cache)
{
    fs::path const zig = find_zig();
    check_zig_version(zig);
    bool const has_cache = !cache.prepare();
    TemporaryFolder const work =
        has_cache ? cache.work_folder() : TemporaryFolder{fs::temp_directory_path()};
    auto const write = [&](char const* name, std::string_view text) {
        if (auto const problem = replace_file(work.path() / name, text)) {
            throw ZigError{*problem, "set JANUS_CACHE_DIR to another folder"};
        }
    };
    write("janus_graft.zig", root_text);
    write("shapes.zig", zig_templates::embedded_template("shapes.zig.in"));
    // Zig's caches are temporary, because nothing would limit their size.
    std::vector<std::string> command = zig_flags();
    command.insert(command.begin(), zig);
    command.insert(command.end(),
                   {product == ZigProduct::object ? "-femit-bin=graft.o" : "-fno-emit-bin",
                    "--cache-dir", "cache", "--global-cache-dir", "cache", "--dep", "user",
                    "-Mroot=janus_graft.zig", "-Muser=" + sources.root});
    ChildProcess process{command, work.path()};
    int const code = process.finish();
    std::string const& output = process.output();
    if (product == ZigProduct::description && code == 1 &&
        output.find("@janus\tnames") != output.npos) {
        return output;
    }
    if (auto object = read_whole(work.path() / "graft.o"); object && code == 0) {
        return std::move(*object);
    }
    throw ZigError{fmt::format("Zig cannot compile {}", fs::path{sources.root}.filename().string()),
                   "correct the Zig code", output};
}

std::string run_zig_once(ZigSources const& sources, std::string const& root_text,
                         ZigProduct product)
{
    ContentHash hash;
    hash.add_status(find_zig())
        .add(root_text)
        .add(zig_templates::embedded_template("shapes.zig.in"));
    hash.add(sources.root);
    for (std::string const& flag : zig_flags()) {
        hash.add(flag);
    }
    for (auto const& [file, content] : sources.files) {
        hash.add(file).add(content ? hash_of(*content) : "absent");
    }
    std::string const entry = "zig-" + hash.text();
    BuildCache const cache{BuildCache::default_folder(), BuildCache::default_limit()};
    if (auto known = cache.find_text(entry)) {
        return std::move(*known);
    }
    try {
        std::string made = run_zig(sources, root_text, product, cache);
        // The entries must match the description, or the two sides would misread each other.
        bool is_current = true;
        for (auto const& [file, content] : sources.files) {
            bool const has_changed = Disk{}.read(file) != content;
            if (has_changed && file.ends_with(".zig")) {
                throw ZigError{file + " was changed during the build", "run the command again"};
            }
            is_current = is_current && !has_changed;
        }
        if (is_current) {
            cache.store_text(entry, made);
        }
        return made;
    } catch (fs::filesystem_error const& error) {
        throw ZigError{fmt::format("cannot run Zig in '{}': {}", error.path1().string(),
                                   error.code().message()),
                       "set JANUS_CACHE_DIR or TMPDIR to another folder"};
    }
}

/// Returns the argument of each call of `builtin`, or nothing for one that is not a plain literal.
std::vector<std::optional<std::string>> builtin_arguments(std::string const& text,
                                                          std::string_view builtin)
{
    constexpr char const* space = " \t\r\n";
    auto const letter_at = [&](std::size_t at) { return at < text.size() ? text[at] : '\0'; };
    std::vector<std::optional<std::string>> found;
    for (auto at = text.find(builtin); at != text.npos; at = text.find(builtin, at + 1)) {
        std::size_t const open = text.find_first_not_of(space, at + builtin.size());
        if (letter_at(open) != '(') {
            continue;
        }
        std::size_t const begin = text.find_first_not_of(space, open + 1);
        std::size_t const end = text.find_first_of("\"\\\n", begin + 1);
        bool const is_plain = letter_at(begin) == '"' && letter_at(end) == '"' &&
                              letter_at(text.find_first_not_of(" \t\r\n,", end + 1)) == ')';
        found.push_back(is_plain ? std::optional{text.substr(begin + 1, end - begin - 1)}
                                 : std::nullopt);
    }
    return found;
}

/// Adds every file below the folder, except hidden ones and CMake's output.
void add_embeddable_files(fs::path const& folder, ZigSources& sources)
{
    std::error_code error;
    for (fs::directory_iterator entry{folder, error}, end; !error && entry != end;
         entry.increment(error)) {
        std::error_code ignored;
        std::string const name = entry->path().filename();
        if (name.starts_with('.') || fs::exists(entry->path() / "CMakeCache.txt", ignored)) {
            continue;
        }
        if (entry->is_directory(ignored) && !entry->is_symlink(ignored)) {
            add_embeddable_files(entry->path(), sources);
        } else {
            sources.files.emplace(entry->path(), Disk{}.read(entry->path().string()));
        }
    }
}

} // namespace

// Zig has no option that lists what it reads. But `@import` takes only a literal, and neither it
// nor `@embedFile` may leave the folder of the root.
ZigSources read_zig_sources(std::string const& root)
{
    ZigSources sources{root, {}};
    bool has_computed_name = false;
    for (std::vector<fs::path> pending{root}; !pending.empty();) {
        fs::path const file = pending.back().lexically_normal();
        pending.pop_back();
        auto const [entry, is_new] = sources.files.try_emplace(file);
        if (!is_new || !(entry->second = Disk{}.read(file.string())) ||
            file.extension() != ".zig") {
            continue;
        }
        for (std::string_view const builtin : {"@import", "@embedFile"}) {
            for (auto const& name : builtin_arguments(*entry->second, builtin)) {
                has_computed_name = has_computed_name || !name;
                if (name && (builtin != "@import" || fs::path{*name}.has_extension())) {
                    pending.push_back(file.parent_path() / *name);
                }
            }
        }
    }
    if (has_computed_name) {
        add_embeddable_files(fs::path{root}.parent_path(), sources);
    }
    return sources;
}

std::string describe_zig(ZigSources const& sources)
{
    return run_zig_once(sources, std::string{zig_templates::embedded_template("describe.zig.in")},
                        ZigProduct::description);
}

std::string compile_zig(ZigSources const& sources, std::vector<ZigEntry> const& entries)
{
    std::string text =
        fmt::format("{}\ncomptime {{\n", zig_templates::embedded_template("entries.zig.in"));
    for (ZigEntry const& entry : entries) {
        text += fmt::format("    @export(&Entry(\"{}\").call, .{{ .name = \"{}\" }});\n",
                            entry.name, entry.symbol);
    }
    return run_zig_once(sources, text + "}\n", ZigProduct::object);
}

} // namespace janus::driver
