//! Cuts signatures and their comments out of a source file.
#pragma once

#include "source/source_file.hpp"
#include "syntax/lexer/lexer.hpp"

#include <cstdint>
#include <string>

namespace janus::documentation {

/// All offsets count bytes from the start of the file, which must outlive this object.
class Excerpts {
public:
    explicit Excerpts(source::SourceFile const& file);

    /// Returns the offset of the `pub` or `export` directly before `offset`, or else `offset`.
    [[nodiscard]] std::uint32_t with_visibility(std::uint32_t offset) const;
    /// Returns the offset of the first `do` or `{` from `begin` on that is not inside brackets, or
    /// `end` if there is none before it.
    [[nodiscard]] std::uint32_t body_begin(std::uint32_t begin, std::uint32_t end) const;
    /// Returns the code in a range, without comments and without its first line's indentation.
    [[nodiscard]] std::string code(std::uint32_t begin, std::uint32_t end) const;
    /// Returns the text of the `///` comments that document a declaration: those on the lines above
    /// it, those between its annotations and `name`, and one that follows on its last line.
    [[nodiscard]] std::string comment(source::Span declaration, std::uint32_t name) const;
    /// Returns the text of the `//!` comments.
    [[nodiscard]] std::string module_comment() const;

private:
    /// Returns the index of the first token that begins at or after `offset`.
    [[nodiscard]] std::uint32_t token_at(std::uint32_t offset) const;

    source::SourceFile const& file_;
    syntax::Lexed lexed_;
};

} // namespace janus::documentation
