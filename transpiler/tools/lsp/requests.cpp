#include "lsp/requests.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>
#include <tuple>

#include <fmt/format.h>

#include "driver/import_path.hpp"
#include "format/formatter.hpp"
#include "ide/completion/completion.hpp"
#include "ide/cursor.hpp"
#include "ide/display.hpp"
#include "ide/editing/quick_fixes.hpp"
#include "ide/editing/rename.hpp"
#include "ide/navigation/definition.hpp"
#include "ide/navigation/outline.hpp"
#include "ide/navigation/references.hpp"
#include "lsp/documents.hpp"
#include "lsp/protocol.hpp"
#include "packages/git.hpp"
#include "platform/platform.hpp"
#include "syntax/parser.hpp"

namespace janus::lsp {

namespace {

/// The protocol's three classifications of a name.
struct ProtocolKinds {
    int symbol = 0;     ///< A `SymbolKind`.
    int completion = 0; ///< A `CompletionItemKind`.
    std::string_view token_type;
};

constexpr std::array<std::string_view, 14> token_types{
    "namespace", "type",   "typeParameter", "struct",     "enum",  "interface", "class",
    "function",  "method", "property",      "enumMember", "event", "variable",  "parameter"};
/// A token has one bit for each modifier, and the first modifier is the lowest bit.
constexpr std::array<std::string_view, 4> token_modifiers{"declaration", "readonly",
                                                          "defaultLibrary", "async"};

[[nodiscard]] constexpr ProtocolKinds protocol_kinds(ide::Kind kind)
{
    switch (kind) {
    case ide::Kind::module:
        return {3, 9, "namespace"};
    case ide::Kind::type:
        return {5, 7, "type"};
    case ide::Kind::type_parameter:
        return {26, 25, "typeParameter"};
    case ide::Kind::structure:
        return {23, 22, "struct"};
    case ide::Kind::variants:
        return {10, 13, "enum"};
    case ide::Kind::trait:
        return {11, 8, "interface"};
    case ide::Kind::impl:
        return {19, 7, "type"};
    case ide::Kind::actor:
        return {5, 7, "class"};
    case ide::Kind::function:
        return {12, 3, "function"};
    case ide::Kind::method:
        return {6, 2, "method"};
    case ide::Kind::field:
        return {8, 5, "property"};
    case ide::Kind::case_:
        return {22, 20, "enumMember"};
    case ide::Kind::message_case:
        return {24, 23, "event"};
    case ide::Kind::constant:
        return {14, 21, "variable"};
    case ide::Kind::variable:
        return {13, 6, "variable"};
    case ide::Kind::parameter:
        return {13, 6, "parameter"};
    case ide::Kind::keyword:
        break;
    }
    return {20, 14, "variable"};
}

// -- Navigation

using Spans = std::vector<source::Span>;

/// Runs `search(program, target)` in every program that contains the target's declaration, and
/// returns the locations without duplicates.
template <class Search>
Array search_all_programs(Session& session, ide::Cursor const& at, semantics::Target const& target,
                          Search const& search)
{
    Array locations;
    std::set<std::pair<std::string, std::uint32_t>> seen;
    auto const add_results = [&](driver::Workspace& program, semantics::Target const& own_target) {
        for (source::Span const span : search(program, own_target)) {
            source::SourceFile const& file = program.sources()[span.file];
            if (seen.emplace(real_path(file.path()), span.begin).second) {
                locations.push_back(session.location(file, span));
            }
        }
    };
    add_results(at.program, target);
    for (auto const& [other, files] : session.in_other_programs(at, target)) {
        if (semantics::Reference const* const name = ide::reference_under(other)) {
            add_results(other.program, name->target);
        }
    }
    return locations;
}

Json declaration(Session& session, Json const& params)
{
    std::optional<ide::Location> const name = ide::find_declaration(session.cursor_in(params));
    if (!name) {
        return nullptr;
    }
    if (name->is_in_prelude) {
        return Object{{"uri", uri_of_path(write_prelude_file(*name->file))},
                      {"range", session.positions(*name->file).range(name->span)}};
    }
    return session.location(*name->file, name->span);
}

Json definition(Session& session, Json const& params)
{
    if (auto const place =
            ide::find_cpp_declaration(session.cursor_in(params), session.documents)) {
        return session.location(place->file, place->span);
    }
    return declaration(session, params);
}

Json implementation(Session& session, Json const& params)
{
    ide::Cursor const at = session.cursor_in(params);
    if (semantics::Case const* const message = ide::message_at(at)) {
        auto const find = ide::is_in_arm(at) ? &ide::find_senders : &ide::find_handlers;
        return search_all_programs(
            session, at, message, [&](driver::Workspace& program, semantics::Target const& target) {
                auto const* const own = ide::target_as<semantics::Case>(target);
                return own ? find(program, *own) : Spans{};
            });
    }
    semantics::Reference const* const name = ide::reference_under(at);
    if (!name) {
        return nullptr;
    }
    return search_all_programs(session, at, name->target, &ide::find_implementations);
}

Json references(Session& session, Json const& params)
{
    ide::Cursor const at = session.cursor_in(params);
    semantics::Reference const* const name = ide::reference_under(at);
    if (!name) {
        return nullptr;
    }
    bool const includes_declaration = is_true_at(params, "context.includeDeclaration");
    auto const search = [&](driver::Workspace& program, semantics::Target const& target) {
        Spans spans;
        for (semantics::Reference const& found : ide::find_references(program, target)) {
            if (includes_declaration || !found.is_definition) {
                spans.push_back(found.span);
            }
        }
        return spans;
    };
    return search_all_programs(session, at, name->target, search);
}

Json document_highlight(Session& session, Json const& params)
{
    ide::Cursor const at = session.cursor_in(params);
    Array highlights;
    if (semantics::Reference const* const name = ide::reference_under(at)) {
        for (auto const& found : ide::find_references(at.program, name->target, at.file)) {
            highlights.push_back(
                Object{{"range", session.positions(at.source()).range(found.span)}});
        }
    }
    return highlights;
}

// -- Symbols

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

// -- Hover, inlay hints, colours and code lenses

/// Returns the command line of `janusc` that runs or tests a file of the program.
Array janusc_arguments(char const* command, ProgramFiles const& program, std::string const& file)
{
    auto const relative = [&](std::filesystem::path const& path) {
        return path.lexically_relative(program.folder).string();
    };
    Array arguments;
    arguments.emplace_back(command);
    if (std::ranges::count(program.files, file) != 0) {
        for (std::string const& named : program.files) {
            arguments.emplace_back(relative(named));
        }
        return arguments;
    }
    // `janusc test` runs only the tests of the files that it is given, and not those of imports.
    arguments.emplace_back(relative(file));
    std::filesystem::path const root = std::filesystem::path{program.files.front()}.parent_path();
    if (root != std::filesystem::path{file}.parent_path() &&
        driver::is_below(root.string(), file)) {
        arguments.emplace_back("--module-root");
        arguments.emplace_back(relative(root));
    }
    return arguments;
}

Json hover(Session& session, Json const& params)
{
    ide::Cursor const at = session.cursor_in(params);
    std::optional<ide::Hover> const found = ide::hover(at);
    if (!found) {
        return nullptr;
    }
    std::string text =
        session.client.has_markdown ? fmt::format("```janus\n{}\n```", found->code) : found->code;
    if (!found->text.empty()) {
        text += "\n\n" + found->text;
    }
    return Object{{"contents", session.markup(text)},
                  {"range", session.positions(at.source()).range(found->span)}};
}

Json inlay_hints(Session& session, Json const& params)
{
    constexpr int type_hint = 1;
    ide::Cursor const at = session.file_in(params);
    Positions const positions = session.positions(at.source());
    Array hints;
    source::Span const range = positions.span(member(params, "range"));
    for (auto const& hint : ide::inlay_types(at.program, range)) {
        hints.push_back(Object{{"position", positions.position(hint.offset)},
                               {"label", ": " + hint.type},
                               {"kind", type_hint}});
    }
    for (auto const& [offset, reason] : ide::inlay_copies(at.program, range)) {
        hints.push_back(Object{{"position", positions.position(offset)},
                               {"label", "copy"},
                               {"tooltip", fmt::format("Each iteration copies this. {}", reason)},
                               {"paddingRight", true}});
    }
    return hints;
}

Json semantic_tokens(Session& session, Json const& params)
{
    ide::Cursor const at = session.file_in(params);
    Positions const positions = session.positions(at.source());
    Array data;
    std::uint32_t last_line = 0;
    std::uint32_t last_column = 0;
    for (ide::ColouredName const& name : ide::name_colours(at.program, at.file)) {
        std::uint32_t const line = positions.line(name.span.begin);
        std::uint32_t const column = positions.column(name.span.begin);
        auto const type = std::ranges::find(token_types, protocol_kinds(name.kind).token_type);
        // The bits are in the order of `token_modifiers`.
        int const modifiers = (name.is_declaration ? 1 : 0) |
                              (name.kind == ide::Kind::constant ? 2 : 0) |
                              (name.is_built_in ? 4 : 0) | (name.waits ? 8 : 0);
        // Each position is relative to the previous token. Names are ASCII, so bytes are columns.
        data.emplace_back(line - last_line);
        data.emplace_back(line == last_line ? column - last_column : column);
        data.emplace_back(name.span.size());
        data.emplace_back(type - token_types.begin());
        data.emplace_back(modifiers);
        last_line = line;
        last_column = column;
    }
    return Object{{"data", std::move(data)}};
}

Json code_lenses(Session& session, Json const& params)
{
    ide::Cursor const at = session.file_in(params);
    ProgramFiles const& program = session.programs.of_file(session.path_in(params)).files();
    // This is plain `janusc` if the folder of janus-lsp is unknown.
    std::string const executable = platform::own_executable().replace_filename("janusc").string();
    Array lenses;
    auto const add = [&](source::Span span, Object command, std::string_view name,
                         Array arguments) {
        command["arguments"].emplace_array().push_back(
            Object{{"cwd", program.folder},
                   {"program", executable},
                   {"args", std::move(arguments)},
                   {"name", std::string(name)},
                   {"uri", session.documents.uri_of(at.source().path())}});
        Object const range =
            session.positions(at.source()).range({at.file, span.begin, span.begin});
        lenses.push_back(Object{{"range", range}, {"command", std::move(command)}});
    };
    ast::Module const& syntax = at.program.syntax(at.file);
    if (std::optional<source::Span> const start = ide::find_start(syntax)) {
        add(*start, {{"title", "Run"}, {"command", "janus.run"}}, "main",
            janusc_arguments("run", program, at.source().path()));
    }
    for (ast::Test const* const test : ide::find_tests(syntax.items)) {
        Array arguments = janusc_arguments("test", program, at.source().path());
        arguments.emplace_back("--filter");
        arguments.emplace_back(test->title);
        add(test->span, {{"title", "Run test"}, {"command", "janus.runTest"}}, test->title,
            arguments);
        arguments.emplace_back("--sim");
        add(test->span, {{"title", "Simulate"}, {"command", "janus.simulateTest"}}, test->title,
            arguments);
    }
    return lenses;
}

// -- Completion and signature help

Array parameter_labels(Client const& client, ide::Signature const& signature)
{
    // Eglot counts these offsets in characters even if positions are in bytes, so the text of each
    // parameter is sent if the two differ.
    std::string const text = signature.text();
    bool const has_offsets =
        client.has_parameter_offsets &&
        column_count(text, client.encoding) == column_count(text, Encoding::utf16);
    Array labels;
    std::uint32_t begin = column_count(signature.before, client.encoding);
    for (std::string const& parameter : signature.parameters) {
        std::uint32_t const end = begin + column_count(parameter, client.encoding);
        labels.push_back(has_offsets ? Object{{"label", Array{begin, end}}}
                                     : Object{{"label", parameter}});
        begin = end + column_count(", ", client.encoding);
    }
    return labels;
}

/// Returns the packages that a file may import if `below` is empty, and otherwise the modules in a
/// folder of one of them, such as `geo/`.
std::vector<std::string> names_in_packages(Session& session, driver::Packages const& packages,
                                           source::SourceFile const& file, std::string const& below)
{
    if (below.empty() && !packages.empty()) {
        driver::Package const* const own = driver::package_of_module(packages, file.module_path());
        return (own ? *own : packages.front()).dependencies;
    }
    std::vector<std::string> names;
    if (driver::Package const* const package = driver::package_of_module(packages, below)) {
        for (std::string const& module : session.documents.sources_in(
                 real_path(package->module_root() + below.substr(package->name.size())))) {
            if (module != real_path(package->entry)) {
                names.push_back(std::filesystem::path{module}.stem());
            }
        }
    }
    return names;
}

Json completion(Session& session, Json const& params)
{
    constexpr int plain_text = 1;
    constexpr int snippet = 2;
    ide::Cursor const at = session.cursor_in(params);
    ide::Completions const found = ide::complete(at, [&](std::string const& below) {
        std::filesystem::path const own = at.source().path();
        std::vector<std::string> names = names_in_packages(
            session, session.programs.of_file(session.path_in(params)).files().packages,
            at.source(), below);
        for (std::filesystem::path const file :
             session.documents.sources_in(real_path((own.parent_path() / below).string()))) {
            if (file != own) {
                names.push_back(file.stem().string());
            }
        }
        return names;
    });
    Object const range = session.positions(at.source()).range(found.replaced);
    Array items;
    for (ide::Completion const& one : found.items) {
        bool const is_snippet = session.client.has_snippets && !one.snippet.empty();
        Object item{{"label", one.name},
                    {"kind", protocol_kinds(one.kind).completion},
                    {"sortText", fmt::format("{:04}", items.size())},
                    {"insertTextFormat", is_snippet ? snippet : plain_text},
                    {"textEdit",
                     Object{{"range", range}, {"newText", is_snippet ? one.snippet : one.text}}}};
        if (!one.detail.empty()) {
            item["detail"] = one.detail;
        }
        if (!one.documentation.empty()) {
            item["documentation"] = session.markup(one.documentation);
        }
        items.push_back(std::move(item));
    }
    return Object{{"isIncomplete", found.is_cut}, {"items", std::move(items)}};
}

Json signature_help(Session& session, Json const& params)
{
    std::vector<ide::SignatureHelp> const overloads =
        ide::signature_help(session.cursor_in(params));
    if (overloads.empty()) {
        return nullptr;
    }
    Array signatures;
    for (ide::SignatureHelp const& one : overloads) {
        Object signature{{"label", one.signature.text()},
                         {"parameters", parameter_labels(session.client, one.signature)},
                         {"activeParameter", one.active}};
        if (!one.documentation.empty()) {
            signature["documentation"] = session.markup(one.documentation);
        }
        signatures.push_back(std::move(signature));
    }
    return Object{{"signatures", std::move(signatures)},
                  {"activeSignature", 0},
                  {"activeParameter", overloads.front().active}};
}

// -- Editing

void add_file_edits(driver::Workspace& program, std::vector<ide::Edit> const& edits,
                    std::vector<FileEdit>& all)
{
    for (ide::Edit const& edit : edits) {
        all.push_back({&program.sources()[edit.span.file], edit});
    }
}

Object action_json(Session const& session, driver::Workspace& program, ide::Fix const& fix)
{
    std::vector<FileEdit> edits;
    add_file_edits(program, fix.edits, edits);
    return {{"title", fix.title}, {"kind", "quickfix"}, {"edit", session.workspace_edit(edits)}};
}

/// Merges the edits that several programs need in the same files, and puts those of `first` in
/// front. Of two edits at one place, the larger one remains, because it also handles a `@was`.
std::vector<FileEdit> merged_edits(std::vector<FileEdit> const& edits, std::string const& first)
{
    std::map<std::pair<bool, std::string>, std::vector<FileEdit>> by_file;
    for (FileEdit const& one : edits) {
        std::string const path = real_path(one.file->path());
        by_file[{path != first, path}].push_back(one);
    }
    std::vector<FileEdit> merged;
    for (auto& [file, own] : by_file) {
        std::ranges::sort(own, [](FileEdit const& left, FileEdit const& right) {
            // By start, and then with the longer range and the longer text first.
            return std::tuple(left.edit.span.begin, right.edit.span.end, right.edit.text.size()) <
                   std::tuple(right.edit.span.begin, left.edit.span.end, left.edit.text.size());
        });
        source::Span const* kept = nullptr;
        for (FileEdit const& one : own) {
            if (!kept || (one.edit.span.begin >= kept->end && one.edit.span.begin != kept->begin)) {
                merged.push_back(one);
                kept = &one.edit.span;
            }
        }
    }
    return merged;
}

Json code_actions(Session& session, Json const& params)
{
    ide::Cursor at = session.file_in(params);
    Positions const positions = session.positions(at.source());
    source::Span const range = positions.span(member(params, "range"));
    Array actions;
    if (Array const& only = array_at(params, "context.only");
        !only.empty() && std::count(only.begin(), only.end(), Json("quickfix")) == 0) {
        return actions;
    }
    bool has_handlers = false;
    for (diagnostics::Diagnostic const& problem : at.program.diagnostics().sorted()) {
        // Whole lines count, because Neovim offers a line's fixes wherever the cursor is in it.
        if (problem.span.file != at.file ||
            positions.line(problem.span.end) < positions.line(range.begin) ||
            positions.line(problem.span.begin) > positions.line(range.end)) {
            continue;
        }
        has_handlers |= problem.code == diagnostics::Code::W0006;
        std::vector<ide::Fix> const fixes = ide::quick_fixes(at.program, problem);
        for (ide::Fix const& fix : fixes) {
            Object action = action_json(session, at.program, fix);
            action["isPreferred"] = &fix == &fixes.front();
            action["diagnostics"].emplace_array().push_back(
                diagnostic_json(session, at.program.sources(), problem));
            actions.push_back(std::move(action));
        }
    }
    at.offset = range.begin;
    if (auto const fix = has_handlers ? std::nullopt : ide::add_missing_handlers(at)) {
        actions.push_back(action_json(session, at.program, *fix));
    }
    return actions;
}

Json prepare_rename(Session& session, Json const& params)
{
    ide::Cursor const at = session.cursor_in(params);
    return session.positions(at.source()).range(ide::renamable_name(at));
}

Json rename(Session& session, Json const& params)
{
    ide::Cursor const at = session.cursor_in(params);
    std::string const new_name{string_at(params, "newName")};
    std::vector<FileEdit> edits;
    auto const rename_in = [&](ide::Cursor const& name, ProgramFiles const& files) {
        driver::Workspace copy{session.documents, files.options()};
        add_file_edits(name.program, ide::rename(name, new_name, copy), edits);
    };
    rename_in(at, session.programs.of_file(session.path_in(params)).files());
    for (auto const& [other, files] :
         session.in_other_programs(at, ide::reference_under(at)->target)) {
        rename_in(other, files);
    }
    std::string const fetched = real_path(driver::fetched_packages_folder().string());
    for (FileEdit const& one : edits) {
        if (driver::is_below(fetched, real_path(one.file->path()))) {
            throw ide::RenameError("a fetched package has this name, and cannot be changed here");
        }
    }
    // Neovim compares only the version of the first file with its buffer.
    return session.workspace_edit(merged_edits(edits, real_path(at.source().path())));
}

Json formatting(Session& session, Json const& params)
{
    ide::Cursor const at = session.file_in(params);
    std::string const text = syntax::format(at.source(), at.program.syntax(at.file))
                                 .value_or(std::string(at.source().text()));
    Array edits;
    if (text != at.source().text()) {
        // The range ends after the last line, because an editor's text may have a final line break
        // that our copy lacks.
        Object const range{{"start", Object{{"line", 0}, {"character", 0}}},
                           {"end", Object{{"line", at.source().line_count()}, {"character", 0}}}};
        edits.push_back(Object{{"range", range}, {"newText", text}});
    }
    return edits;
}

// -- The table of requests

using Needs = Request::Needs;

constexpr Request all_requests[] = {
    {"textDocument/completion", &completion, Needs::open_texts},
    {"textDocument/signatureHelp", &signature_help, Needs::open_texts},
    {"textDocument/definition", &definition, Needs::current_disk},
    {"textDocument/declaration", &declaration, Needs::current_disk},
    {"textDocument/implementation", &implementation, Needs::current_disk},
    {"textDocument/references", &references, Needs::current_disk},
    {"textDocument/documentHighlight", &document_highlight, Needs::open_texts},
    {"textDocument/documentSymbol", &document_symbols, Needs::open_texts},
    {"workspace/symbol", &workspace_symbols, Needs::current_disk},
    {"textDocument/codeAction", &code_actions, Needs::open_texts},
    {"textDocument/prepareRename", &prepare_rename, Needs::open_texts},
    {"textDocument/rename", &rename, Needs::unchanged_text},
    {"textDocument/formatting", &formatting, Needs::unchanged_text},
    {"textDocument/hover", &hover, Needs::open_texts},
    {"textDocument/inlayHint", &inlay_hints, Needs::open_texts},
    {"textDocument/semanticTokens/full", &semantic_tokens, Needs::open_texts},
    {"textDocument/codeLens", &code_lenses, Needs::open_texts},
};

template <class Words> Array word_list(Words const& words)
{
    Array list;
    for (std::string_view const word : words) {
        list.emplace_back(word);
    }
    return list;
}

} // namespace

Request const* find_request(std::string_view method)
{
    auto const found = std::ranges::find(all_requests, method, &Request::method);
    return found == std::end(all_requests) ? nullptr : found;
}

Object describe_server(Client const& client)
{
    // Whole texts cannot drift from the editor's copy, as a series of changes to ranges can.
    constexpr int whole_texts = 1;
    Object const legend{{"tokenTypes", word_list(token_types)},
                        {"tokenModifiers", word_list(token_modifiers)}};
    Object const folders{{"supported", true}, {"changeNotifications", true}};
    Object capabilities{
        {"positionEncoding", client.encoding == Encoding::utf8 ? "utf-8" : "utf-16"},
        {"textDocumentSync", Object{{"openClose", true}, {"change", whole_texts}, {"save", true}}},
        {"completionProvider", Object{{"triggerCharacters", word_list(std::array{".", "@"})}}},
        {"signatureHelpProvider",
         Object{{"triggerCharacters", word_list(std::array{"(", ",", "{"})}}},
        {"codeActionProvider", Object{{"codeActionKinds", word_list(std::array{"quickfix"})}}},
        {"renameProvider", Object{{"prepareProvider", true}}},
        {"semanticTokensProvider", Object{{"legend", legend}, {"full", true}}},
        {"codeLensProvider", Object{{"resolveProvider", false}}},
        {"workspace", Object{{"workspaceFolders", folders}}},
    };
    for (std::string const feature :
         {"definition", "declaration", "implementation", "references", "documentHighlight",
          "documentSymbol", "workspaceSymbol", "documentFormatting", "hover", "inlayHint"}) {
        capabilities[feature + "Provider"] = true;
    }
    return {{"capabilities", std::move(capabilities)},
            {"serverInfo", Object{{"name", "janusc"}, {"version", JANUS_VERSION}}}};
}

} // namespace janus::lsp
