#include "driver/import_path.hpp"
#include "format/formatter.hpp"
#include "ide/editing/quick_fixes.hpp"
#include "ide/editing/rename.hpp"
#include "ide/navigation/references.hpp"
#include "lsp/publisher.hpp"
#include "lsp/requests/requests.hpp"
#include "packages/git_fetch.hpp"

#include <tuple>

namespace janus::lsp {

namespace {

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

} // namespace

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

} // namespace janus::lsp
