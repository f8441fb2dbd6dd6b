//! Hands out the comments of one source file by position, so that each is printed once, beside the
//! code that it belongs to. `#` becomes `//`. Used by one thread.
#pragma once

#include "source/source_file.hpp"
#include "syntax/ast.hpp"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace janus::lowering {

class Comments {
public:
    Comments(ast::Module const* module, source::SourceFile const* file);

    /// Returns the ordinary comments that begin in [from, to) and are not yet taken, as `// …`
    /// lines.
    std::vector<std::string> take(std::uint32_t from, std::uint32_t to);
    /// Returns the comment after the code that ends at `end`, on the same line, or an empty string.
    std::string take_trailing(std::uint32_t end);
    /// Returns the comments above a declaration and its annotations, and those on its lines.
    std::vector<std::string> take_around(source::Span declaration);
    /// Works like `take`, but leaves the comments above and inside `test` blocks.
    std::vector<std::string> take_outside_tests(std::uint32_t from, std::uint32_t to);
    /// Returns the comments at the top of the file that do not describe its first declaration.
    std::vector<std::string> take_opening();
    /// Returns the `///` comments that begin in [from, to). They may be requested more than once.
    std::vector<std::string> doc(std::uint32_t from, std::uint32_t to) const;
    /// Returns the start of the comments directly before `at`, or `at` if there are none.
    std::uint32_t gap_before(std::uint32_t at) const;
    /// Returns whether only annotations precede the field or case at `at` on its line.
    bool begins_line(std::uint32_t at) const;
    /// Returns a piece of the source text, joined into one line.
    std::string text(source::Span span) const;
    /// Returns the `//!` comments.
    std::vector<std::string> module_doc() const;
    /// Returns what `make` returns. Unless `is_shown` is set, `make` gets no comments, and they
    /// remain to be taken.
    template <class Make> auto shown_if(bool is_shown, Make const& make)
    {
        ast::Module const* const module = std::exchange(module_, is_shown ? module_ : nullptr);
        auto made = make();
        module_ = module;
        return made;
    }

private:
    std::uint32_t start_with_annotations(std::uint32_t at) const;
    bool has_empty_line(std::uint32_t from, std::uint32_t to) const;
    void add_lines(ast::Comment const& comment, std::string_view mark,
                   std::vector<std::string>& lines) const;

    ast::Module const* module_;
    source::SourceFile const* file_;
    std::vector<bool> taken_;
    std::vector<source::Span> tests_; // with the comments above them
};

} // namespace janus::lowering
