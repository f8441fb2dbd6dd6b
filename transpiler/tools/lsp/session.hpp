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

/// Decides which diagnostics the editor must be sent. They are only ever pushed, because an editor
/// that can also pull them would show each one twice.
class Publisher {
public:
    /// Notes that diagnostics may have changed.
    void mark_outdated() { is_outdated_ = true; }
    /// Notes that a document has been opened or edited. Its diagnostics are sent even if they have
    /// not changed, because the editor may have dropped or moved the old ones.
    void mark_edited(Document const& document);
    [[nodiscard]] bool is_outdated() const { return is_outdated_; }

    /// Checks the programs of the open documents, and frees all other programs.
    void check(Session& session);
    /// Returns the parameters of a `publishDiagnostics` for each file whose diagnostics at the last
    /// `check` differ from those that the editor has.
    [[nodiscard]] std::vector<Object> take_changes(Session const& session);

private:
    struct Published {
        std::string uri;
        Array diagnostics;
    };

    bool is_outdated_ = false;
    // These containers use real paths.
    std::set<std::string> edited_;
    std::map<std::string, Array> current_;
    std::map<std::string, Published> published_; // only files that have diagnostics
};

} // namespace janus::lsp
