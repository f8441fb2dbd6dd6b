//! Finds the names that unparsable code would have declared. Later phases do not report these names
//! as undefined, because that would only be a follow-on error.
#pragma once

#include "syntax/lexer/token.hpp"

#include <cstdint>
#include <string_view>
#include <unordered_set>
#include <vector>

namespace janus::syntax {

/// The tokens `[first, last)` that error recovery skipped. `member` is true if they are a member of
/// a declaration whose other parts were parsed.
struct SkippedTokens {
    std::uint32_t first = 0;
    std::uint32_t last = 0;
    bool member = false;
};

/// Returns the names that the skipped tokens may declare. The result includes each type with an
/// unparsable field or case, so that the members it seems to lack are not reported either.
[[nodiscard]] std::unordered_set<std::string_view> lost_names(
    TokenList const& list, std::string_view text, std::vector<SkippedTokens> const& skipped);

} // namespace janus::syntax
