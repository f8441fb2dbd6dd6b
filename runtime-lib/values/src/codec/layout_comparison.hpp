#pragma once
// Answers whether one version of a program can read what another has written. Loading enforces the
// answer, and `janusc schema diff` prints it. Any thread may call these functions.

#include "codec/layout.hpp"

namespace janus::detail {

enum class LayoutUse : std::uint8_t {
    state,       ///< StateReader reads a row or a session.
    newer_state, ///< Like `state`, but the writer must also understand all that is written back.
    key,         ///< Equal values must have equal bytes, and enums are encoded as numbers.
    message,     ///< ValueReader reads a message, a post, a reply or an error.
};

/// What a difference does to the values that it concerns, from the best to the worst.
enum class ReadEffect : std::uint8_t {
    none,
    skips,        ///< The reader ignores a field.
    refuses_some, ///< The decoder notices the values that do not fit.
    refuses_all,
    conflict, ///< The decoder may not notice, so the bytes must not be used.
};

struct LayoutDifference {
    enum class Kind : std::uint8_t {
        retyped,
        reordered,    ///< The fields of a grain's key are not the same, in the same order.
        key_extended, ///< The keys of a set or a map have new fields.
        // These concern one member of the two types.
        added,
        removed,
        renamed,
    };

    Kind kind;
    ReadEffect effect = ReadEffect::none;
    ReadEffect reverse = ReadEffect::none; ///< The effect if writer and reader change places.
    std::string place = {};                ///< Such as `lines[].price`.
    std::string path = {};                 ///< The tags that lead there, each followed by a slash.
    LayoutForm written = {};
    LayoutForm reader = {};
    std::string written_name = {};
    std::string reader_name = {};
    Layout::Member member = {};
    LayoutForm member_form = {};
    std::string counterpart = {}; ///< The member that the other version may have instead.
    std::string owner = {};       ///< The name of the struct or union that has the member.

    /// Returns whether the member is a field, rather than a case or a protocol.
    bool is_of_field() const;
    /// Returns whether one type is a number and the other is not, which the bytes themselves show.
    bool is_visible_in_bytes() const;
    /// Returns, for example, "`plan` is stored as an enum, but the program expects String".
    std::string text(std::string_view reading = "the program") const;
};

/// Returns all differences, whose places begin with `name`. The members of a type are compared only
/// where the type first appears.
std::vector<LayoutDifference> compare_layouts(LayoutType written, LayoutType reader, LayoutUse use,
                                              std::string_view name = {});

/// Returns the first of those differences that is a conflict. Here `written` may be untrusted.
std::optional<LayoutDifference> find_conflict(LayoutType written, LayoutType reader, LayoutUse use,
                                              std::string_view name = {});

} // namespace janus::detail
