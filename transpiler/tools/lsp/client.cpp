#include "lsp/client.hpp"

#include <algorithm>

namespace janus::lsp {

Client::Client(Json const& capabilities)
{
    auto const lists = [&](std::string_view path, char const* word) {
        return std::ranges::any_of(array_at(capabilities, path), [&](Json const& element) {
            return element.is_string() && element.get_string() == word;
        });
    };
    Json const& text = member(capabilities, "textDocument");
    encoding = lists("general.positionEncodings", "utf-8") ? Encoding::utf8 : Encoding::utf16;
    has_snippets = is_true_at(text, "completion.completionItem.snippetSupport");
    has_markdown = lists("textDocument.hover.contentFormat", "markdown");
    has_nested_symbols = is_true_at(text, "documentSymbol.hierarchicalDocumentSymbolSupport");
    has_parameter_offsets = is_true_at(
        text, "signatureHelp.signatureInformation.parameterInformation.labelOffsetSupport");
    has_versioned_edits = is_true_at(capabilities, "workspace.workspaceEdit.documentChanges");
}

} // namespace janus::lsp
