//! The protocol's three classifications of a name.
#pragma once

#include "ide/cursor.hpp"

#include <array>
#include <string_view>

namespace janus::lsp {

struct ProtocolKinds {
    int symbol = 0;     ///< A `SymbolKind`.
    int completion = 0; ///< A `CompletionItemKind`.
    std::string_view token_type;
};

constexpr std::array<std::string_view, 14> token_types{
    "namespace", "type",   "typeParameter", "struct",     "enum",  "interface", "class",
    "function",  "method", "property",      "enumMember", "event", "variable",  "parameter"};
/// A token has one bit for each modifier, and the first modifier is the lowest bit.
constexpr std::array<std::string_view, 4> token_modifiers{"declaration", "readonly",
                                                          "defaultLibrary", "async"};

[[nodiscard]] constexpr ProtocolKinds protocol_kinds(ide::Kind kind)
{
    switch (kind) {
    case ide::Kind::module:
        return {3, 9, "namespace"};
    case ide::Kind::type:
        return {5, 7, "type"};
    case ide::Kind::type_parameter:
        return {26, 25, "typeParameter"};
    case ide::Kind::structure:
        return {23, 22, "struct"};
    case ide::Kind::variants:
        return {10, 13, "enum"};
    case ide::Kind::trait:
        return {11, 8, "interface"};
    case ide::Kind::impl:
        return {19, 7, "type"};
    case ide::Kind::actor:
        return {5, 7, "class"};
    case ide::Kind::function:
        return {12, 3, "function"};
    case ide::Kind::method:
        return {6, 2, "method"};
    case ide::Kind::field:
        return {8, 5, "property"};
    case ide::Kind::case_:
        return {22, 20, "enumMember"};
    case ide::Kind::message_case:
        return {24, 23, "event"};
    case ide::Kind::constant:
        return {14, 21, "variable"};
    case ide::Kind::variable:
        return {13, 6, "variable"};
    case ide::Kind::parameter:
        return {13, 6, "parameter"};
    case ide::Kind::keyword:
        break;
    }
    return {20, 14, "variable"};
}

} // namespace janus::lsp
