#include "driver/graft/graft_outputs.hpp"

#include "build/output_file.hpp"

#include <fmt/format.h>
#include <set>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Returns whether a word of the text is `name`, perhaps with the underscores of a renamed keyword.
bool mentions_zig_name(std::string_view text, std::string const& name)
{
    auto const is_letter = [&](std::size_t at) {
        return at < text.size() && semantics::is_c_identifier(text.substr(at, 1));
    };
    for (auto at = text.find(name); at != text.npos; at = text.find(name, at + 1)) {
        if (!is_letter(at - 1) && !is_letter(text.find_first_not_of('_', at + name.size()))) {
            return true;
        }
    }
    return false;
}

} // namespace

GraftObjects::GraftObjects(Result& result, BuildCache const& cache)
{
    if (!result.ok() || result.loaded.grafts.empty()) {
        return;
    }
    std::set<std::string_view> used;
    for (semantics::Function const& function : result.program->functions) {
        if (function.named) {
            used.insert(function.cpp_name);
        }
    }
    folder_.emplace(cache.prepare() ? fs::temp_directory_path() : cache.folder() / "work");
    for (Graft const& graft : result.loaded.grafts) {
        std::vector<ZigEntry> entries = graft.interface.entries;
        std::erase_if(entries, [&](ZigEntry const& one) { return !used.contains(one.symbol); });
        fs::path const& file = files_.emplace_back(folder_->path() / (graft.module_path + ".o"));
        try {
            if (auto const problem = replace_file(file, compile_zig(graft.sources, entries))) {
                throw ZigError{*problem, "set JANUS_CACHE_DIR to another folder"};
            }
        } catch (ZigError const& error) {
            result.diagnostics.add(graft_problem(error, graft.span));
        }
    }
}

Graft const& find_graft(Loaded const& program, std::string const& absolute_file)
{
    static Graft const none;
    auto const found = std::ranges::find_if(program.grafts, [&](Graft const& graft) {
        return graft.sources.root == absolute_file && !graft.interface.text.empty();
    });
    return found == program.grafts.end() ? none : *found;
}

void add_graft_object(Result& result, Graft const& graft, Loaded const& program)
{
    if (!result.ok()) {
        return;
    }
    std::vector<ZigEntry> entries = graft.interface.entries;
    std::erase_if(entries, [&](ZigEntry const& entry) {
        return std::none_of(program.sources.begin(), program.sources.end(), [&](auto const& file) {
            return !program.modules[file.id()].graft && mentions_zig_name(file.text(), entry.name);
        });
    });
    std::string const generated = result.generated.front().name;
    try {
        // Linkers accept an empty archive in place of an object file, and making one needs no Zig.
        std::string object =
            graft.sources.root.empty() ? "!<arch>\n" : compile_zig(graft.sources, entries);
        result.generated.push_back(
            {generated.substr(0, generated.rfind(".jan.")) + ".o", std::move(object)});
    } catch (ZigError const& error) {
        result.loaded.unreadable.push_back(
            fmt::format("{}; {}\n    {}", error.what(), error.help, zig_errors_in(error.output)));
    }
}

void report_unknown_grafts(Result& result, fs::path const& out_folder)
{
    std::optional<std::string> const known = read_whole(out_folder / ".grafts");
    for (Graft const& graft : result.loaded.grafts) {
        if (known && result.ok() && result.loaded.modules[graft.span.file].to_emit &&
            known->find(graft.sources.root) == std::string::npos) {
            ZigError const error{"CMake does not know this graft yet",
                                 "run CMake again, or add the Zig file to SOURCES"};
            result.diagnostics.add(graft_problem(error, graft.span));
        }
    }
}

} // namespace janus::driver
