#include "lsp/requests/requests.hpp"

#include "lsp/requests/kinds.hpp"

#include <algorithm>

namespace janus::lsp {

namespace {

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
