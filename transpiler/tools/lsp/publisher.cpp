#include "lsp/publisher.hpp"

#include "lsp/prelude_files.hpp"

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
