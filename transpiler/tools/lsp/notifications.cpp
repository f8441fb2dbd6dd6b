#include "lsp/notifications.hpp"

namespace janus::lsp {

namespace {

std::int64_t version_in(Json const& params)
{
    std::int64_t const* const version = member(params, "textDocument.version").if_int64();
    return version ? *version : 0;
}

/// The server asks for whole texts, but also understands changes to ranges.
std::string changed_text(std::string text, Array const& changes, Encoding encoding)
{
    for (Json const& change : changes) {
        if (Json const& range = member(change, "range"); range.is_null()) {
            text = string_at(change, "text");
        } else {
            source::Span const span = Positions{{0, {}, {}, text}, encoding}.span(range);
            text.replace(span.begin, span.size(), string_at(change, "text"));
        }
    }
    return text;
}

void open_document(Json const& params, Session& session, Publisher& publisher)
{
    Document& document = session.documents.open(
        string_at(params, "textDocument.uri"), std::string(string_at(params, "textDocument.text")));
    document.version = version_in(params);
    session.programs.mark_changed(document.path);
    session.programs.search_again();
    session.poll_disk();
    publisher.mark_edited(document);
}

void change_document(Json const& params, Session& session, Publisher& publisher)
{
    Document* const document = session.documents.find(string_at(params, "textDocument.uri"));
    if (!document) {
        return;
    }
    std::string text =
        changed_text(document->text, array_at(params, "contentChanges"), session.client.encoding);
    if (import_lines(text) != import_lines(document->text)) {
        session.programs.search_again();
    }
    document->text = std::move(text);
    document->version = version_in(params);
    session.programs.mark_changed(document->path);
    publisher.mark_edited(*document);
}

void close_document(Json const& params, Session& session, Publisher& publisher)
{
    if (Document const* const document =
            session.documents.find(string_at(params, "textDocument.uri"))) {
        session.programs.mark_changed(document->path);
        session.programs.search_again();
        session.documents.close(*document);
        publisher.mark_outdated();
    }
}

void change_folders(Json const& params, Session& session, Publisher& publisher)
{
    for (Json const& folder : array_at(params, "event.removed")) {
        session.documents.remove_folder(string_at(folder, "uri"));
    }
    for (Json const& folder : array_at(params, "event.added")) {
        session.documents.add_folder(string_at(folder, "uri"));
    }
    session.programs.search_again();
    publisher.mark_outdated();
}

} // namespace

void apply_notification(std::string_view method, Json const& params, Session& session,
                        Publisher& publisher)
{
    if (method == "textDocument/didOpen") {
        open_document(params, session, publisher);
    } else if (method == "textDocument/didChange") {
        change_document(params, session, publisher);
    } else if (method == "textDocument/didClose") {
        close_document(params, session, publisher);
    } else if (method == "workspace/didChangeWorkspaceFolders") {
        change_folders(params, session, publisher);
    } else if (method == "textDocument/didSave" || method == "workspace/didChangeWatchedFiles") {
        // After "save as", some editors name the wrong file, so only the disk is believed.
        if (session.poll_disk()) {
            publisher.mark_outdated();
        }
    }
}

} // namespace janus::lsp
