#pragma once

#include "lsp/positions.hpp"

namespace janus::lsp {

/// What the editor has offered in its `initialize` request.
struct Client {
    Client() = default;
    explicit Client(Json const& capabilities);

    Encoding encoding = Encoding::utf16;
    bool has_snippets = false;
    bool has_markdown = false;
    bool has_nested_symbols = false;
    bool has_parameter_offsets = false;
    bool has_versioned_edits = false;
};

} // namespace janus::lsp
