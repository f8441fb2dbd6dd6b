//! The state that requests work on, and the conversions between its values and the protocol's.
#pragma once

#include "ide/targets.hpp"
#include "lsp/programs.hpp"
#include "lsp/protocol.hpp"

namespace janus::lsp {

/// An edit with the file to which it applies.
struct FileEdit {
    source::SourceFile const* file = nullptr;
    ide::Edit edit;
};

/// Thrown for a request about a document that does not exist. Its result is null.
struct UnknownDocument {};

class Session {
public:
    /// Takes the parameters of `initialize`.
    explicit Session(Json const& params);

    /// Checks the files on disk, and returns whether any has changed.
    bool poll_disk();

    /// Returns the path of the request's `textDocument`. Throws UnknownDocument.
    [[nodiscard]] std::string path_in(Json const& params);
    /// Returns the start of the request's `textDocument`. Throws UnknownDocument.
    [[nodiscard]] ide::Cursor file_in(Json const& params);
    /// Returns the request's `position`. Throws UnknownDocument.
    [[nodiscard]] ide::Cursor cursor_in(Json const& params);
    /// Returns the target's declaration in each program that contains it, except the cursor's.
    [[nodiscard]] std::vector<std::pair<ide::Cursor, ProgramFiles>> in_other_programs(
        ide::Cursor const& at, semantics::Target const& target);

    [[nodiscard]] Positions positions(source::SourceFile const& file) const;
    [[nodiscard]] Object location(source::SourceFile const& file, source::Span span) const;
    /// Returns a `WorkspaceEdit` that lists the files in the order of their first edits.
    [[nodiscard]] Object workspace_edit(std::vector<FileEdit> const& edits) const;
    /// Returns a `MarkupContent`, or plain text for an editor that shows no Markdown.
    [[nodiscard]] Object markup(std::string const& markdown) const;

    Client const client;
    Documents documents;
    Programs programs{documents};
};

/// Returns a diagnostic of the program in the form of the protocol.
[[nodiscard]] Object diagnostic_json(Session const& session, source::SourceSet const& sources,
                                     diagnostics::Diagnostic const& problem);

} // namespace janus::lsp
