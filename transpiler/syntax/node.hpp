#pragma once

#include "diagnostics/diagnostics.hpp"
#include "syntax/lexer/token.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace janus::syntax {

/// The output of the grammar is a flat array of records, one for each construct that it recognised,
/// with parents before their children. `size` counts the descendants of a record, so the next
/// sibling of record `i` is `i + 1 + size`. `parser.cpp` fills the array, and `builder/` reads it.

enum class NodeKind : std::uint8_t {
#define JANUS_NODE(kind) kind,
#include "syntax/nodes.def"
#undef JANUS_NODE
};

struct Node {
    std::uint32_t first = 0; // first token
    std::uint32_t last = 0;  // one past the last token
    std::uint32_t size = 0;
    NodeKind kind{};
};

/// A syntax error that the grammar found. If `opening` is set, it is the bracket or `do` that was
/// never closed or, if `expected` is not empty, that was closed with the wrong token.
struct SyntaxError {
    diagnostics::Code code{};
    std::uint32_t token = 0;
    std::uint32_t opening = no_token;
    char const* expected = "";
    /// The word after which `expected` should follow, if the message should name it.
    std::uint32_t after = no_token;
    /// If true, `expected` is the whole message that follows the quoted token.
    bool complete = false;
};

} // namespace janus::syntax
