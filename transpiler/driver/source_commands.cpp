//! The commands that write text from a program's sources: `fmt`, `doc` and the clients of its API.

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "api/description.hpp"
#include "build/output_file.hpp"
#include "diagnostics/render.hpp"
#include "doc/pages.hpp"
#include "driver/apply_project.hpp"
#include "driver/commands.hpp"
#include "driver/disk.hpp"
#include "driver/loader.hpp"
#include "driver/project.hpp"
#include "format/formatter.hpp"
#include "syntax/parser.hpp"

namespace janus::driver {

namespace fs = std::filesystem;

// -- `fmt`

namespace {

/// The outcomes are ordered from the best to the worst.
enum class Outcome { fine, changed, syntax_errors, unusable };

/// The file name that means: read standard input and write to standard output.
constexpr std::string_view standard_input = "-";

std::optional<std::string> read_source(std::string const& path)
{
    if (path != standard_input) {
        return read_whole(path);
    }
    return std::string(std::istreambuf_iterator<char>(std::cin), {});
}

/// Formats one file. A file with syntax errors is reported and left unchanged.
Outcome format_file(std::string const& path, bool check_only)
{
    auto const text = read_source(path);
    if (!text) {
        fail(fmt::format("cannot read '{}'", path));
        return Outcome::unusable;
    }
    source::SourceSet sources;
    diagnostics::Diagnostics problems;
    source::SourceFile const& file = sources.add(path, path, *text);
    ast::Module const module = syntax::parse(file, problems);
    if (problems.has_errors() || !module.complete) {
        std::cerr << diagnostics::render_text(problems, sources);
        return Outcome::syntax_errors;
    }
    std::optional<std::string> const formatted = syntax::format(file, module);
    if (!formatted) {
        fail(fmt::format("'{}' is unchanged, because formatting would change how it is parsed; "
                         "please report this",
                         path));
        return Outcome::unusable;
    }
    if (path == standard_input && !check_only) {
        std::cout << *formatted;
        return Outcome::fine;
    }
    if (*formatted == *text) {
        return Outcome::fine;
    }
    if (check_only) {
        std::cout << path << '\n';
        return Outcome::changed;
    }
    if (auto const problem = replace_source_file(path, *formatted)) {
        fail(*problem);
        return Outcome::unusable;
    }
    return Outcome::fine;
}

} // namespace

int fmt_command(CommandLine const& line)
{
    std::vector<std::string> operands = line.options.load.files;
    if (operands.empty()) {
        if (!read_project()) {
            return fail("name a FILE, or run this in a folder whose janus.toml has a [project] "
                        "table");
        }
        operands.emplace_back(".");
    }
    Outcome worst = Outcome::fine;
    for (std::string const& operand : operands) {
        for (std::string const& path :
             Disk{}.is_directory(operand) ? find_project_files(operand) : std::vector{operand}) {
            worst = std::max(worst, format_file(path, line.check_only));
        }
    }
    std::cout << std::flush;
    return worst == Outcome::unusable ? 2 : worst == Outcome::fine ? 0 : 1;
}

// -- `doc`

namespace {

/// Throws `fs::filesystem_error` if a folder cannot be read.
std::vector<std::string> sources_below(fs::path const& folder)
{
    std::vector<std::string> sources;
    for (fs::recursive_directory_iterator at{folder}, end; at != end; ++at) {
        if (at->path().filename().string().starts_with('.')) {
            at.disable_recursion_pending();
        } else if (at->path().extension() == ".jan" && at->is_regular_file()) {
            sources.push_back(at->path().lexically_normal().string());
        }
    }
    std::ranges::sort(sources);
    return sources;
}

fs::path common_folder(LoadOptions const& options)
{
    fs::path common = fs::path{absolute_path(options, options.files.front())}.parent_path();
    for (std::string const& file : options.files) {
        fs::path const path = absolute_path(options, file);
        while (*path.lexically_relative(common).begin() == "..") {
            common = common.parent_path();
        }
    }
    return common;
}

/// Replaces each folder among `options.files` with the Janus files below it, in alphabetical order
/// and without hidden files and folders. If only folders are named and no module root is given, the
/// innermost folder that contains all files becomes the module root. Returns an error message if a
/// folder cannot be read or has no Janus file.
std::optional<std::string> expand_folders(LoadOptions& options)
{
    std::vector<std::string> files;
    bool names_only_folders = true;
    for (std::string const& name : options.files) {
        if (!Disk{}.is_directory(name)) {
            files.push_back(name);
            names_only_folders = false;
            continue;
        }
        try {
            std::vector<std::string> const found = sources_below(name);
            if (found.empty()) {
                return fmt::format("the folder '{}' contains no .jan file", name);
            }
            files.insert(files.end(), found.begin(), found.end());
        } catch (fs::filesystem_error const& error) {
            return fmt::format("cannot read everything below '{}' ({}); name the files instead",
                               name, error.code().message());
        }
    }
    options.files = std::move(files);
    if (names_only_folders && options.module_root.empty()) {
        options.module_root = common_folder(options).string();
    }
    return std::nullopt;
}

std::vector<documentation::Import> visible_modules(Loaded const& loaded, std::size_t importer)
{
    std::vector<documentation::Import> imports;
    for (semantics::ResolvedImport const& resolved : loaded.modules[importer].imports) {
        ast::Import const& written = *resolved.syntax;
        if (resolved.module < 0 || written.path.empty()) {
            continue;
        }
        documentation::Import& import = imports.emplace_back();
        import.module = static_cast<std::size_t>(resolved.module);
        import.qualifier = written.alias ? written.alias.text : written.path.back().text;
        for (ast::Name const& name : written.names) {
            import.names.emplace_back(name.text);
        }
    }
    for (std::size_t other = 0; other < loaded.modules.size(); ++other) {
        if (loaded.modules[importer].sibling && loaded.modules[other].sibling) {
            imports.push_back({other, fs::path{loaded.modules[other].path}.filename(), {}});
        }
    }
    return imports;
}

bool is_generated_page(fs::path const& file)
{
    return Disk{}.read(file.string()).value_or("").find(documentation::generator_mark) !=
           std::string::npos;
}

/// Removes the pages of modules that the program no longer has.
void remove_stale_pages(fs::path const& folder, std::vector<documentation::Page> const& pages)
{
    std::error_code ignored;
    for (auto const& file :
         fs::directory_iterator{folder / documentation::modules_folder, ignored}) {
        auto const is_this_file = [&](documentation::Page const& page) {
            return folder / page.path == file.path();
        };
        if (std::ranges::none_of(pages, is_this_file) && is_generated_page(file.path())) {
            fs::remove(file.path(), ignored);
        }
    }
}

int write_pages(fs::path const& folder, std::vector<documentation::Page> const& pages)
{
    for (documentation::Page const& page : pages) {
        fs::path const file = folder / page.path;
        if (Disk{}.exists(file.string()) && !is_generated_page(file)) {
            return fail(fmt::format("'{}' was not written by `janusc doc`; move it away, or name "
                                    "another folder with -o",
                                    file.string()));
        }
    }
    for (documentation::Page const& page : pages) {
        if (auto const problem = write_if_different(folder / page.path, page.html)) {
            return fail(fmt::format("{}; name a folder that can be written with -o", *problem));
        }
    }
    remove_stale_pages(folder, pages);
    fmt::print("{}\n", (folder / pages.front().path).string());
    return 0;
}

/// Returns the name of the project, or else that of the first folder or file.
std::string title_of(CommandLine const& line, documentation::Outline const& first_module)
{
    std::string const& first = line.options.load.files.front();
    if (!line.executable.empty()) {
        return line.executable;
    }
    return Disk{}.is_directory(first) ? fs::canonical(first).filename().string()
                                      : first_module.name;
}

} // namespace

int doc_command(CommandLine const& line)
{
    LoadOptions sources = line.options.load;
    if (auto const problem = expand_folders(sources)) {
        return fail(*problem);
    }
    Result result{line.options.policy};
    load(Disk{}, sources, result.loaded, result.diagnostics);
    if (!result.ok()) {
        return report(result, line.json);
    }
    std::vector<documentation::Outline> outlines;
    for (source::SourceFile const& source : result.loaded.sources) {
        outlines.push_back(documentation::outline_of(
            source, *result.loaded.modules[source.id()].syntax, line.includes_private));
        outlines.back().imports = visible_modules(result.loaded, source.id());
    }
    std::string const title = title_of(line, outlines.front());
    return write_pages(line.out_folder.empty() ? "doc" : line.out_folder,
                       documentation::render_pages(title, outlines));
}

// -- API clients

namespace {

/// Returns nothing after it has printed why the program has no API.
std::optional<api::Description> describe_program(CommandLine const& line, Result const& checked)
{
    std::string title = line.project_name.empty()
                            ? fs::path{line.options.load.files.front()}.stem().string()
                            : line.project_name;
    api::Description made =
        api::describe(*checked.program, checked.loaded.sources, std::move(title));
    if (made.grains.empty()) {
        fail("the program serves no grain; write `@expose(calls: […], views: […])` before one, "
             "and list it in `http.api`");
        return std::nullopt;
    }
    std::set<std::string> names;
    for (api::Grain const& grain : made.grains) {
        if (!names.insert(grain.name).second) {
            fail(fmt::format("two exposed grains are called `{}`; rename one", grain.name));
            return std::nullopt;
        }
    }
    return made;
}

/// Works like the overload above, but checks the program first.
std::optional<api::Description> describe_program(CommandLine const& line)
{
    Options options = line.options;
    options.goal = Goal::check;
    auto const result = compile(Disk{}, options);
    if (!result->ok()) {
        report(*result, line.json);
        return std::nullopt;
    }
    return describe_program(line, *result);
}

std::string client_text(api::Description const& description, std::string_view form)
{
    return form == "typescript"   ? api::typescript_text(description)
           : form == "javascript" ? api::javascript_text(description)
                                  : api::openapi_text(description);
}

std::optional<std::string> write_client(api::Description const& description,
                                        std::string const& path)
{
    // All three forms have this mark near their beginning.
    constexpr std::size_t max_mark_offset = 200;
    std::string const before = read_whole(path).value_or("");
    if (!before.empty() && before.find("Generated by janusc api.") > max_mark_offset) {
        return fmt::format("'{}' was not written by janusc, so it is left alone; remove it, or "
                           "name another file under 'clients' in janus.toml",
                           path);
    }
    return write_if_different(path,
                              client_text(description, path.ends_with(".ts")     ? "typescript"
                                                       : path.ends_with(".json") ? "openapi"
                                                                                 : "javascript"));
}

} // namespace

int api_command(CommandLine const& line)
{
    std::optional<api::Description> const description = describe_program(line);
    if (!description) {
        return 1;
    }
    std::cout << client_text(*description, line.action) << std::flush;
    return std::cout ? 0 : fail("cannot write to standard output");
}

bool write_clients(CommandLine const& line, Result const* compiled)
{
    if (line.clients.empty()) {
        return true;
    }
    std::optional<api::Description> const description =
        compiled ? describe_program(line, *compiled) : describe_program(line);
    if (!description) {
        return false;
    }
    for (std::string const& path : line.clients) {
        if (auto const problem = write_client(*description, path)) {
            fail(*problem);
            return false;
        }
    }
    return true;
}

} // namespace janus::driver
