#pragma once

#include "syntax/concrete_tree.hpp"

#include <cstdint>
#include <vector>

namespace janus::syntax {

/// Decides where spaces go within a line. Where a space changes the meaning,
/// as in `P {` versus `P{` or `>>` versus `> >`, the original spacing is kept.
class Spacing {
public:
    explicit Spacing(ConcreteTree const& tree);

    /// Returns whether a space separates the token from the previous token on its line.
    [[nodiscard]] bool space_before(std::uint32_t token) const;

private:
    enum class Role : std::uint8_t {
        other,
        prefix,      // binds to what follows: `-x`, `?T`, `..rest`, `**more`
        infix,       // a space on both sides
        tight,       // no space on either side: `a..b`
        bar_open,    // `|` before closure parameters
        bar_close,   // `|` after closure parameters
        type_close,  // the `>` of `List<T>`
        slice_colon, // `a[1:2]`
        directive,   // the dots of `{.name.}`
    };

    void classify();
    [[nodiscard]] bool bounds_directive(std::uint32_t token) const;
    void classify_bar(std::uint32_t token);
    void classify_operator(std::uint32_t token);
    void classify_type_arguments(std::uint32_t token);
    [[nodiscard]] bool ends_operand(std::uint32_t token) const;
    [[nodiscard]] bool first_on_line(std::uint32_t token) const;
    [[nodiscard]] bool in_annotation(std::uint32_t name) const;
    [[nodiscard]] bool might_fuse(std::uint32_t token) const;
    [[nodiscard]] bool around_brackets(std::uint32_t token, bool& space) const;
    [[nodiscard]] bool keeps_original_spacing(std::uint32_t token) const;
    [[nodiscard]] TokenKind kind(std::uint32_t token) const { return list_.kinds[token]; }

    ConcreteTree const& tree_;
    TokenList const& list_;
    std::vector<Role> roles_;
};

} // namespace janus::syntax
