//! The table of the forms that Janus accepts besides the canonical ones. `janusc fmt`, `janusc
//! fix`, the warning W0060, completion and the test of docs/reference/old-forms.md all read it.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace janus::syntax {

/// How an old form becomes canonical.
enum class Rewriting : std::uint8_t {
    same_tree,    ///< The syntax tree stays the same, so `fmt` rewrites the form.
    same_meaning, ///< `fix` rewrites the form, and needs no types to do so.
    checked,      ///< `fix` rewrites the form where names and types allow it.
    as_condition, ///< The function returns 1 or 0, so `fix` rewrites it only as a condition.
    by_hand,      ///< The replacement has another type or behaviour.
};

/// The old forms that are more than a name.
enum class Construct : std::uint8_t {
#define JANUS_OLD_CONSTRUCT(name, rewriting, old, canonical) name,
#define JANUS_OLD_NAME(kind, rewriting, old, canonical)
#include "syntax/canonical/old_forms.def"
};

struct OldForm {
    enum class Kind : std::uint8_t { construct, type, method, function, option };
    Kind kind{};
    Rewriting rewriting{};
    std::string_view old;
    std::string_view canonical;
};

/// Returns the whole table.
[[nodiscard]] std::span<OldForm const> old_forms();
/// Returns the row of a construct.
[[nodiscard]] OldForm const& old_form(Construct construct);
/// Returns the row of an old name, or null. A method is named with its type, as in `HashMap.put`.
[[nodiscard]] OldForm const* find_old_name(OldForm::Kind kind, std::string_view name);

} // namespace janus::syntax
