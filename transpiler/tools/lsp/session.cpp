#include "lsp/session.hpp"

#include "ide/navigation/references.hpp"
#include "lsp/documents.hpp"

namespace janus::lsp {

namespace {

int severity_number(diagnostics::Severity severity)
{
    switch (severity) {
    case diagnostics::Severity::error:
        return 1;
    case diagnostics::Severity::warning:
        return 2;
    case diagnostics::Severity::note:
        return 3;
    case diagnostics::Severity::hint:
        break;
    }
    return 4;
}

} // namespace

Session::Session(Json const& params) : client(member(params, "capabilities"))
{
    for (Json const& folder : array_at(params, "workspaceFolders")) {
        documents.add_folder(string_at(folder, "uri"));
    }
    if (documents.folders().empty() && member(params, "rootUri").is_string()) {
        documents.add_folder(string_at(params, "rootUri"));
    }
}

bool Session::poll_disk()
{
    std::vector<std::string> const changed = documents.take_disk_changes();
    for (std::string const& path : changed) {
        programs.mark_changed(path);
        programs.search_again();
    }
    return !changed.empty();
}

std::string Session::path_in(Json const& params)
{
    std::string_view const uri = string_at(params, "textDocument.uri");
    Document const* const document = documents.find(uri);
    std::string const path = document ? document->path : real_path(path_of_uri(uri).value_or(""));
    if (!path.ends_with(".jan") || !documents.exists(path)) {
        throw UnknownDocument{};
    }
    return path;
}

ide::Cursor Session::file_in(Json const& params)
{
    std::string const path = path_in(params);
    if (!is_prelude_file(path)) {
        CheckedProgram& program = programs.of_file(path);
        if (std::optional<std::uint32_t> const file = program.find(real_path(path))) {
            return {program.workspace(), *file, 0};
        }
    }
    throw UnknownDocument{};
}

ide::Cursor Session::cursor_in(Json const& params)
{
    ide::Cursor at = file_in(params);
    at.offset = positions(at.source()).offset(member(params, "position"));
    return at;
}

std::vector<std::pair<ide::Cursor, ProgramFiles>> Session::in_other_programs(
    ide::Cursor const& at, semantics::Target const& target)
{
    std::vector<ide::Location> const names = ide::related_declarations(at.program, target);
    auto const* const local = ide::target_as<semantics::Local>(target);
    if (names.empty() || names.front().is_in_prelude || names.front().span.empty() ||
        (local && local->kind == semantics::LocalKind::variable)) {
        return {};
    }
    std::string const& path = names.front().file->path();
    std::vector<std::pair<ide::Cursor, ProgramFiles>> cursors;
    for (CheckedProgram* const other : programs.all_of_file(path)) {
        std::optional<std::uint32_t> const file = other->find(real_path(path));
        if (file && &other->workspace() != &at.program) {
            cursors.emplace_back(ide::Cursor{other->workspace(), *file, names.front().span.begin},
                                 other->files());
        }
    }
    return cursors;
}

Positions Session::positions(source::SourceFile const& file) const
{
    return {file, client.encoding};
}

Object Session::location(source::SourceFile const& file, source::Span span) const
{
    return {{"uri", documents.uri_of(file.path())}, {"range", positions(file).range(span)}};
}

Object Session::workspace_edit(std::vector<FileEdit> const& edits) const
{
    Object changes;
    Object versions;
    for (auto const& [file, edit] : edits) {
        std::string const uri = documents.uri_of(file->path());
        if (!changes.contains(uri)) {
            changes[uri].emplace_array();
        }
        if (Document const* const document = documents.find_path(file->path())) {
            versions[uri] = document->version;
        }
        changes[uri].as_array().push_back(
            Object{{"range", positions(*file).range(edit.span)}, {"newText", edit.text}});
    }
    if (!client.has_versioned_edits) {
        return {{"changes", std::move(changes)}};
    }
    Array files;
    for (auto const& change : changes) {
        Object const document{{"uri", change.key()}, {"version", versions[change.key()]}};
        files.push_back(Object{{"textDocument", document}, {"edits", change.value()}});
    }
    return {{"documentChanges", std::move(files)}};
}

Object Session::markup(std::string const& markdown) const
{
    return {{"kind", client.has_markdown ? "markdown" : "plaintext"}, {"value", markdown}};
}

Object diagnostic_json(Session const& session, source::SourceSet const& sources,
                       diagnostics::Diagnostic const& problem)
{
    std::string message = problem.message;
    for (std::string const& note : problem.notes) {
        message += "\nnote: " + note;
    }
    if (!problem.help.empty()) {
        message += "\nhelp: " + problem.help;
    }
    Array related;
    for (diagnostics::Place const& place : problem.places) {
        if (place.span.file < sources.size()) {
            related.push_back(
                Object{{"location", session.location(sources[place.span.file], place.span)},
                       {"message", place.text}});
        }
    }
    return {{"range", session.positions(sources[problem.span.file]).range(problem.span)},
            {"severity", severity_number(problem.severity)},
            {"code", std::string(name_of(problem.code))},
            {"source", "janusc"},
            {"message", message},
            {"relatedInformation", std::move(related)}};
}

} // namespace janus::lsp
