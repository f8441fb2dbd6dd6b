//! Finds names that a file uses but does not visibly declare, so that later phases do not report
//! them as undefined.
#pragma once

#include <cstdint>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "syntax/lexer/lexer.hpp"

namespace janus::syntax {

/// The tokens `[first, last)` that error recovery skipped. `member` is true if they are a member of
/// a declaration whose other parts were parsed.
struct SkippedTokens {
    std::uint32_t first = 0;
    std::uint32_t last = 0;
    bool member = false;
};

/// Returns the names that the skipped tokens may declare, because reporting them would only be a
/// follow-on error. The result includes each type with an unparsable field or case, so that the
/// members it seems to lack are not reported either.
[[nodiscard]] std::unordered_set<std::string_view> lost_names(
    TokenList const& list, std::string_view text, std::vector<SkippedTokens> const& skipped);

/// Returns the names that this file uses only in literals, always with the same `name: value`
/// fields, because such literals define a struct well enough. The caller must check whether another
/// file declares the names.
[[nodiscard]] std::unordered_set<std::string_view> undeclared_records(TokenList const& list,
                                                                      std::string_view text);

} // namespace janus::syntax
