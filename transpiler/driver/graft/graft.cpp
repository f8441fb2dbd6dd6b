#include "driver/graft/graft.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "build/build_cache.hpp"
#include "build/inputs.hpp"
#include "build/output_file.hpp"
#include "build/process.hpp"
#include "driver/disk.hpp"
#include "driver/graft/zig_templates.hpp"
#include "syntax/lexer/lexer.hpp"

namespace janus::driver {

namespace fs = std::filesystem;

using diagnostics::Code;
using diagnostics::Diagnostic;

// -- Running Zig

namespace {

/// Reflection changes with each minor version of Zig.
constexpr std::string_view zig_series = "0.15.";
constexpr char const* how_to_get_zig =
    "put Zig 0.15 in PATH, or name it in JANUS_ZIG; conda-forge has it as zig=0.15.2";

fs::path find_zig()
{
    std::string const name = environment_variable("JANUS_ZIG", "zig");
    std::istringstream folders{name.find('/') == name.npos ? environment_variable("PATH") : "."};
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
    if (std::string const target = environment_variable("JANUS_ZIG_TARGET"); !target.empty()) {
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

std::string run_zig_cached(ZigSources const& sources, std::string const& root_text,
                           ZigProduct product)
{
    ContentHash hash;
    hash.add_status(find_zig()).add(root_text);
    hash.add(zig_templates::embedded_template("shapes.zig.in")).add(sources.root);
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

/// Reads a Zig file and the files that it needs from the disk. Zig has no option that lists what it
/// reads. But `@import` takes only a literal, and neither it nor `@embedFile` may leave the folder
/// of the root.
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

} // namespace

std::string compile_zig(ZigSources const& sources, std::vector<ZigEntry> const& entries)
{
    std::string text =
        fmt::format("{}\ncomptime {{\n", zig_templates::embedded_template("entries.zig.in"));
    for (ZigEntry const& entry : entries) {
        text += fmt::format("    @export(&Entry(\"{}\").call, .{{ .name = \"{}\" }});\n",
                            entry.name, entry.symbol);
    }
    return run_zig_cached(sources, text + "}\n", ZigProduct::object);
}

// -- The Janus module for a Zig file

namespace {

/// templates/zig/describe.zig.in makes Zig print a *description* of a file's declarations. This is
/// one line of it: its kind, a name, and the fields of that kind.
using ZigRecord = std::vector<std::string>;

/// Encloses the Zig name of a struct, an enum or a union within a Janus type.
constexpr char zig_type_mark = '\x01';

std::vector<std::string> split_description(std::string const& text, char separator)
{
    std::vector<std::string> parts;
    std::istringstream stream{text};
    for (std::string part; std::getline(stream, part, separator);) {
        parts.push_back(part);
    }
    return parts;
}

std::optional<ZigRecord> zig_record_in(std::string const& line)
{
    constexpr std::string_view sign = "@janus\t";
    std::size_t const at = line.find(sign);
    if (at == line.npos || at != line.find_first_not_of(' ')) {
        return std::nullopt;
    }
    return split_description(line.substr(at + sign.size()), '\t');
}

bool is_zig_name_letter(char letter)
{
    return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_';
}

/// Turns the output of templates/zig/describe.zig.in into a Janus module with a path such as
/// "native/text.zig". Throws ZigError if two types cannot be told apart.
class InterfaceWriter {
public:
    InterfaceWriter(std::string const& description, std::string const& module_path)
        : errors_(zig_errors_in(description)), symbol_prefix_("zig." + module_path)
    {
        symbol_prefix_.resize(symbol_prefix_.rfind('.') + 1);
        for (char& letter : symbol_prefix_) {
            letter = is_zig_name_letter(letter) ? letter : '.';
        }
        for (std::string const& line : split_description(description, '\n')) {
            if (auto const record = zig_record_in(line)) {
                add(*record);
            }
        }
    }

    ZigInterface run() &&
    {
        for (std::string const& name : names_) {
            ZigRecord const& record = declarations_[name];
            if (!record.empty() && record[0] == "alias" && record[2].starts_with(zig_type_mark)) {
                type_names_.emplace(record[2].substr(1, record[2].size() - 2), janus_name(name));
            }
        }
        for (std::string const& name : names_) {
            write_declaration(name, declarations_[name]);
        }
        // The list grows meanwhile. Its order, unlike Zig's names of anonymous types, is stable.
        for (std::size_t at = 0; at < used_types_.size(); ++at) {
            write_type(types_.at(used_types_[at]));
        }
        return std::move(made_);
    }

private:
    void add(ZigRecord const& record)
    {
        if (record.at(0) == "names") {
            names_.assign(record.begin() + 1, record.end());
            taken_.insert(names_.begin(), names_.end());
        } else if (record[0] != "struct" && record[0] != "enum") {
            declarations_[record.at(1)] = record;
        } else if (types_.emplace(record.at(1), record).first->second != record) {
            throw ZigError{fmt::format("two Zig types have the name `{}`", record[1]),
                           "declare a struct of your own in place of one of them"};
        }
    }

    static bool is_reserved(std::string const& name)
    {
        static std::set<std::string_view> const taken{"main", "String", "Bytes"};
        return syntax::is_keyword(syntax::word_kind(name)) || taken.contains(name);
    }

    std::string janus_name(std::string name) const
    {
        for (bool clashes = is_reserved(name); clashes; clashes = taken_.contains(name)) {
            name += '_';
        }
        return name;
    }

    /// Names a type that has no public name: "text.Pair(i32)" becomes "Pair", and the anonymous
    /// "text.divide__struct_41" becomes "Divide".
    std::string invent_name(std::string name)
    {
        name = name.substr(0, name.find('('));
        name = name.substr(name.rfind('.') + 1);
        name = name.substr(0, name.find("__"));
        std::erase_if(name, [](char letter) { return !is_zig_name_letter(letter); });
        if (name.empty() || std::isalpha(static_cast<unsigned char>(name[0])) == 0) {
            name.insert(0, "Type");
        }
        name[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(name[0])));
        std::string chosen = name;
        for (int number = 2; is_reserved(chosen) || !taken_.insert(chosen).second; ++number) {
            chosen = fmt::format("{}{}", name, number);
        }
        return chosen;
    }

    /// Replaces the marked Zig names in `text` with their names in Janus.
    std::string with_names(std::string const& text)
    {
        std::vector<std::string> parts = split_description(text, zig_type_mark);
        for (std::size_t at = 1; at < parts.size(); at += 2) {
            if (std::ranges::count(used_types_, parts[at]) == 0) {
                used_types_.push_back(parts[at]);
            }
            if (!type_names_.contains(parts[at])) {
                type_names_[parts[at]] = invent_name(parts[at]);
            }
            parts[at] = type_names_[parts[at]];
        }
        return fmt::format("{}", fmt::join(parts, ""));
    }

    void write_declaration(std::string const& zig_name, ZigRecord const& record)
    {
        std::string const name = janus_name(zig_name);
        std::string const symbol = symbol_prefix_ + zig_name;
        if (record.empty() || record[0] == "refused") {
            made_.facts.refusals[name] =
                record.empty() ? "it does not compile; Zig reports for this file:\n    " + errors_
                               : record.at(2);
            made_.text += fmt::format(
                "/// Janus cannot use this declaration.\npub extern func {}() = \"{}\"\n", name,
                symbol);
        } else if (record[0] == "function") {
            std::string const signature = with_names(record.at(3));
            // An unrelated change of the file can change the order of an error set.
            if (std::set<std::string> const errors{record.begin() + 4, record.end()};
                !errors.empty()) {
                made_.text += fmt::format("/// Fails with {}.\n", fmt::join(errors, ", "));
            }
            made_.text += fmt::format("{}pub extern func {}{} = \"{}\"\n", record[2], name,
                                      signature, symbol);
            made_.entries.push_back({zig_name, symbol});
        } else if (std::string const type = with_names(record.at(2)); type != name) {
            made_.text += fmt::format("pub type {} = {}\n", name, type);
        }
    }

    void write_type(ZigRecord const& record)
    {
        made_.text += fmt::format("\npub {} {} {{\n", record[0], type_names_.at(record[1]));
        for (std::size_t at = 2; at < record.size(); ++at) {
            std::string member = with_names(record[at]);
            auto const end = std::ranges::find_if_not(member, is_zig_name_letter);
            if (record[0] == "enum" &&
                syntax::is_keyword(syntax::word_kind(std::string{member.begin(), end}))) {
                member.insert(end, '_');
            }
            made_.text += fmt::format("    {},\n", member);
        }
        made_.text += "}\n";
    }

    std::string errors_;
    std::string symbol_prefix_;
    std::vector<std::string> names_; // of the public declarations, in their order
    std::set<std::string> taken_;
    std::map<std::string, ZigRecord> declarations_; // empty for one that does not compile
    std::map<std::string, ZigRecord> types_;        // by their names in Zig
    std::map<std::string, std::string> type_names_; // from Zig to Janus
    std::vector<std::string> used_types_;
    ZigInterface made_;
};

} // namespace

std::string zig_errors_in(std::string const& output)
{
    constexpr std::size_t max_lines = 40;
    std::vector<std::string> shown;
    bool is_shown = true;
    for (std::string const& line : split_description(output, '\n')) {
        if (line.find("error: ") != line.npos) {
            is_shown = !line.ends_with("error: "); // A description begins on the next line.
        } else if (line.starts_with("janus_graft.zig:") || line.starts_with("referenced by:")) {
            is_shown = false;
        }
        if (is_shown && shown.size() < max_lines) {
            shown.push_back(line);
        }
    }
    return fmt::format("{}", fmt::join(shown, "\n    "));
}

// -- Grafts

Diagnostic graft_problem(ZigError const& error, source::Span span)
{
    Diagnostic problem{Code::S4010, span, error.what()};
    if (!error.output.empty()) {
        problem.note(zig_errors_in(error.output));
    }
    problem.suggest(error.help);
    return problem;
}

std::optional<Diagnostic> check_graft_path(std::string_view path, source::Span span)
{
    if (path.find("://") != path.npos) {
        return Diagnostic{Code::S4010, span, "a graft cannot be a URL"}.suggest(
            "copy the Zig files into the project, and name the path of one");
    }
    if (!path.ends_with(".zig")) {
        return Diagnostic{Code::S4010, span, fmt::format("`{}` is not a Zig file", path)}.suggest(
            "name a .zig file of your own, whose functions call this module");
    }
    return std::nullopt;
}

std::optional<Diagnostic> load_graft(source::FileSystem const& files, std::string const& file,
                                     Graft& graft)
{
    if (!files.exists(file)) {
        graft.sources.files[file] = std::nullopt;
        return Diagnostic{Code::S4010, graft.span,
                          fmt::format("there is no Zig file `{}`", graft.module_path)}
            .suggest("write its path relative to the folder of this file");
    }
    graft.sources = read_zig_sources(file);
    for (auto const& [path, content] : graft.sources.files) {
        static_cast<void>(files.exists(path)); // An editor watches the paths that it is asked for.
    }
    try {
        std::string const describer{zig_templates::embedded_template("describe.zig.in")};
        std::string const description =
            run_zig_cached(graft.sources, describer, ZigProduct::description);
        graft.interface = InterfaceWriter{description, graft.module_path}.run();
        return std::nullopt;
    } catch (ZigError const& error) {
        return graft_problem(error, graft.span);
    }
}

} // namespace janus::driver
