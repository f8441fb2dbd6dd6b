//! Converts between byte offsets and the positions of LSP, whose lines and columns start at 0.
#pragma once

#include "lsp/json.hpp"
#include "source/source_file.hpp"

namespace janus::lsp {

/// The unit in which the editor counts columns.
enum class Encoding { utf8, utf16 };

/// The positions in one text. Only a line feed ends a line, as in the compiler's messages.
class Positions {
public:
    /// The file must outlive this object.
    Positions(source::SourceFile const& file, Encoding encoding) : file_(file), encoding_(encoding)
    {}

    /// Returns the offset of a position. A position outside of its line or of the text means the
    /// end of that line or text. Throws RequestError if the value is not a position.
    [[nodiscard]] std::uint32_t offset(Json const& position) const;
    /// Returns the span of a range, which is empty if the range ends before it starts.
    [[nodiscard]] source::Span span(Json const& range) const;

    [[nodiscard]] std::uint32_t line(std::uint32_t offset) const;
    [[nodiscard]] std::uint32_t column(std::uint32_t offset) const;
    [[nodiscard]] Object position(std::uint32_t offset) const;
    [[nodiscard]] Object range(source::Span span) const;

private:
    source::SourceFile const& file_;
    Encoding encoding_;
};

/// Returns how many columns the text takes.
[[nodiscard]] std::uint32_t column_count(std::string_view text, Encoding encoding);

} // namespace janus::lsp
