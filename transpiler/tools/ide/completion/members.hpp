//! The names that may follow a dot.
#pragma once

#include "ide/completion/candidate.hpp"
#include "ide/tokens.hpp"

namespace janus::ide {

/// Returns what may follow the token `dot`, which is in the cursor's file.
[[nodiscard]] Candidates members_after(Cursor const& at, Tokens const& tokens, std::uint32_t dot);

/// Adds the cases with which a value of this type can be written, including those inside an option,
/// a result or a choice of protocols.
void add_cases(semantics::TypeRef type, Candidates& candidates);

/// Returns the actor whose declaration has its `actor` or `grain` at this token, or null.
[[nodiscard]] semantics::Actor const* actor_declared_at(Cursor const& at, Tokens const& tokens,
                                                        std::uint32_t keyword);

/// Returns what the word at this token stands for, followed by its other overloads.
[[nodiscard]] Candidates meanings_of(Cursor const& at, Tokens const& tokens, std::uint32_t word);

} // namespace janus::ide
