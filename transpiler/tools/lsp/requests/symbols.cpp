#include "ide/navigation/outline.hpp"
#include "lsp/requests/kinds.hpp"
#include "lsp/requests/requests.hpp"
#include "syntax/parser.hpp"

#include <filesystem>

namespace janus::lsp {

namespace {

using OutlineEntries = std::vector<ide::OutlineEntry>;

// The user narrows a longer list by typing. The shortest names are kept, because they match best.
constexpr std::size_t max_workspace_symbols = 500;

Array nested_symbols(Positions const& positions, OutlineEntries const& entries)
{
    Array symbols;
    for (ide::OutlineEntry const& entry : entries) {
        symbols.push_back(Object{{"name", entry.name},
                                 {"kind", protocol_kinds(entry.kind).symbol},
                                 {"range", positions.range(entry.span)},
                                 {"selectionRange", positions.range(entry.name_span)},
                                 {"children", nested_symbols(positions, entry.children)}});
    }
    return symbols;
}

/// Lists the matching entries of one file as `SymbolInformation`.
struct FlatSymbols {
    void add(OutlineEntries const& entries, std::string const& container) const
    {
        for (ide::OutlineEntry const& entry : entries) {
            if (ide::matches_query(entry.name, query)) {
                symbols.push_back(Object{{"name", entry.name},
                                         {"kind", protocol_kinds(entry.kind).symbol},
                                         {"location", session.location(file, entry.name_span)},
                                         {"containerName", container}});
            }
            add(entry.children, entry.name);
        }
    }

    Session const& session;
    source::SourceFile const& file;
    std::string_view query;
    Array& symbols;
};

/// Returns whether some word of the text matches. If none does, the text need not be parsed.
bool has_matching_word(std::string_view text, std::string_view query)
{
    std::string_view const first = query.substr(0, query.find(' '));
    while (!text.empty()) {
        std::string_view const word = text.substr(0, text.find(' '));
        if (ide::matches_query(word, first)) {
            return true;
        }
        text.remove_prefix(std::min(word.size() + 1, text.size()));
    }
    return false;
}

std::set<std::string> workspace_files(Documents const& documents)
{
    std::set<std::string> files;
    auto const add = [&](std::vector<std::string> const& paths) {
        std::ranges::transform(paths, std::inserter(files, files.end()), real_path);
    };
    for (std::string const& folder : documents.folders()) {
        add(documents.sources_below(folder));
    }
    for (auto const& [real, document] : documents.all()) {
        add(documents.sources_in(std::filesystem::path{document.path}.parent_path().string()));
    }
    return files;
}

} // namespace

Json document_symbols(Session& session, Json const& params)
{
    ide::Cursor const at = session.file_in(params);
    OutlineEntries const entries = ide::outline(at.source(), at.program.syntax(at.file));
    if (session.client.has_nested_symbols) {
        return nested_symbols(session.positions(at.source()), entries);
    }
    Array symbols;
    FlatSymbols{session, at.source(), {}, symbols}.add(entries, {});
    return symbols;
}

Json workspace_symbols(Session& session, Json const& params)
{
    std::string_view const query = string_at(params, "query");
    Array symbols;
    for (std::string const& path : workspace_files(session.documents)) {
        source::SourceFile const file{0, path, {}, session.documents.read(path).value_or("")};
        if (has_matching_word(file.text(), query)) {
            diagnostics::Diagnostics ignored;
            ast::Module const tree = syntax::parse(file, ignored);
            FlatSymbols{session, file, query, symbols}.add(ide::outline(file, tree), {});
        }
        if (query.empty() && symbols.size() >= max_workspace_symbols) {
            break;
        }
    }
    std::stable_sort(symbols.begin(), symbols.end(), [](Json const& left, Json const& right) {
        return string_at(left, "name").size() < string_at(right, "name").size();
    });
    symbols.resize(std::min(symbols.size(), max_workspace_symbols));
    return symbols;
}

} // namespace janus::lsp
