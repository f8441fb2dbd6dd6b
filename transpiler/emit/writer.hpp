//! Writes a generated file and counts its lines, so that `#line` can point back into it. The user's
//! statements are mapped to their `.jan` lines. A directive is written only where the compiler
//! would otherwise assume a wrong line for code or for an error. It names the file only if that
//! changes. Used by one thread.
#pragma once

#include "emit/code_text.hpp"
#include "lowering/cpp_unit.hpp"
#include "source/source_file.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace janus::emit {

/// The file names to use in `#line` directives.
struct LineNames {
    bool enabled = true;
    std::string source;    // "/home/ann/chat/room.jan"
    std::string generated; // "out/chat/room.jan.cpp"; if empty, no lines are mapped back to it
    bool header = false;   // record a `MarkedLine` instead of writing `#line`
    /// Names the file of each statement, because a workflow contains code of other modules. If it
    /// is empty, all statements are from `source`.
    std::function<std::string(source::SourceFile const&)> path_of = {};
};

/// Says that the code from line `header` on is generated from line `source` of the Janus file, or
/// from no line if that is 0. A header has no `#line` directives, so that an edit which only moves
/// lines recompiles no other module.
struct MarkedLine {
    std::uint32_t header;
    std::uint32_t source;
};

class Writer {
public:
    Writer(source::SourceSet const& sources, LineNames const& names);

    /// Appends lines that have no place in the Janus file.
    void text(std::string_view lines);
    /// Appends lines, and maps each of them to its place in the Janus file.
    void checks(std::vector<lowering::cpp::Check> const& lines);
    void blank() { text("\n"); }
    /// Appends a function. `written` is the function in the Janus file, at whose first line
    /// coverage tools and debuggers look for it.
    void function(std::string const& head, std::vector<lowering::cpp::Stmt> const& statements,
                  source::Span written);

    std::string take();
    /// Returns the marks of a header. Line 1 is the first line of this writer's text.
    std::vector<MarkedLine> take_marked() { return std::move(marked_); }

private:
    [[nodiscard]] bool writes_directives() const { return enabled_ && !header_; }
    [[nodiscard]] bool begin_on_same_line(source::Span a, source::Span b) const;
    /// Appends lines without a directive before them.
    void append(std::string_view lines);
    /// Appends `opening`, the statements from `begin` until `end` and a closing brace as one line,
    /// which needs only one directive. Returns false instead unless they fit, and all come from the
    /// Janus line of `origin`.
    bool join(std::string opening, source::Span origin, Lines const& lines, std::size_t begin,
              std::size_t end);
    /// Appends the statements between the braces, indented once.
    void body(Lines const& lines);
    void map_begin(source::Span written);
    void map_end(source::Span written);
    void map(source::SourceFile const& file, std::uint32_t offset);
    void unmap();
    void line_directive(std::uint32_t line, std::string const& file);
    void mark(std::uint32_t line);

    source::SourceSet const& sources_;
    bool enabled_;
    bool header_;
    std::string source_end_; // the end of a directive: the quoted file name and a line end
    std::string generated_end_;
    decltype(LineNames::path_of) path_of_;
    source::SourceFile const* mapped_file_ = nullptr;
    std::string text_;
    std::vector<MarkedLine> marked_;
    std::uint32_t line_ = 1;   // the current line of the generated file
    std::uint32_t mapped_ = 0; // the .jan line to which the next line is mapped, or 0
};

} // namespace janus::emit
