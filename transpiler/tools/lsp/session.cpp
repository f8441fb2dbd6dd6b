#include "lsp/session.hpp"

#include "ide/navigation/references.hpp"
#include "lsp/documents.hpp"

namespace janus::lsp {

// -- The session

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

// -- Publishing diagnostics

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

void Publisher::mark_edited(Document const& document)
{
    edited_.insert(real_path(document.path));
    is_outdated_ = true;
}

void Publisher::check(Session& session)
{
    is_outdated_ = false;
    // A file that belongs to several programs gets the diagnostics of only one of them.
    std::map<std::string, CheckedProgram*> owners;
    std::vector<CheckedProgram*> programs;
    for (auto const& [real, document] : session.documents.all()) {
        if (!is_prelude_file(real)) {
            CheckedProgram* const program = owners[real] = &session.programs.of_file(document.path);
            if (std::ranges::count(programs, program) == 0) {
                programs.push_back(program);
            }
        }
    }
    session.programs.keep_only(programs);
    current_.clear();
    for (CheckedProgram* const program : programs) {
        source::SourceSet const& sources = program->workspace().sources();
        for (diagnostics::Diagnostic problem : program->workspace().diagnostics().sorted()) {
            if (problem.span.file >= sources.size()) {
                problem.span = {}; // The place is in the prelude, which the user cannot change.
            }
            std::string const& real = program->real_path_of(problem.span.file);
            if (owners.emplace(real, program).first->second == program) {
                current_[real].push_back(diagnostic_json(session, sources, problem));
            }
        }
    }
}

std::vector<Object> Publisher::take_changes(Session const& session)
{
    // The edited files come first, because the user is waiting for them.
    std::vector<std::string> files{edited_.begin(), edited_.end()};
    for (auto const& [real, published] : published_) {
        current_.try_emplace(real);
    }
    for (auto const& [real, list] : current_) {
        auto const before = published_.find(real);
        if (!edited_.contains(real) &&
            (before == published_.end() ? !list.empty() : before->second.diagnostics != list)) {
            files.push_back(real);
        }
    }
    edited_.clear();
    std::vector<Object> changes;
    for (std::string const& real : files) {
        Array const& list = current_[real];
        Document const* const document = session.documents.find_path(real);
        auto const before = published_.extract(real);
        std::string const uri =
            before && !document ? before.mapped().uri : session.documents.uri_of(real);
        if (before && before.mapped().uri != uri) {
            changes.push_back(Object{{"uri", before.mapped().uri}, {"diagnostics", Array()}});
        }
        changes.push_back(Object{{"uri", uri}, {"diagnostics", list}});
        if (document) {
            changes.back()["version"] = document->version;
        }
        if (!list.empty()) {
            published_.emplace(real, Published{uri, list});
        }
    }
    return changes;
}

} // namespace janus::lsp
