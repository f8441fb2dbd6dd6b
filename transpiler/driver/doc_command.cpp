#include "build/output_file.hpp"
#include "doc/pages.hpp"
#include "driver/commands.hpp"
#include "driver/disk.hpp"
#include "driver/named_folders.hpp"

#include <algorithm>
#include <filesystem>
#include <fmt/format.h>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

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

} // namespace janus::driver
