//! Decides which diagnostics the editor must be sent. They are only ever pushed, because an editor
//! that can also pull them would show each one twice.
#pragma once

#include "lsp/session.hpp"

namespace janus::lsp {

/// Returns a diagnostic of the program in the form of the protocol.
[[nodiscard]] Object diagnostic_json(Session const& session, source::SourceSet const& sources,
                                     diagnostics::Diagnostic const& problem);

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
