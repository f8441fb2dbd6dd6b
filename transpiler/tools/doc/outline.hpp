//! Collects the declarations of a module together with their `///` comments. It needs only the
//! syntax tree, so a program with type errors can still be documented.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "source/source_file.hpp"
#include "syntax/ast.hpp"
#include "syntax/lexer/lexer.hpp"

namespace janus::documentation {

/// Cuts signatures and their comments out of a source file. All offsets count bytes from the start
/// of the file, which must outlive this object.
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

/// The kinds of entries, in the order in which a page lists them.
enum class EntryKind {
    grain,
    actor,
    supervisor,
    message,
    structure,
    enumeration,
    error,
    trait,
    type,
    field,
    variant,
    state,
    handler,
    child,
    function,
    method,
    implementation,
    value,
};

/// Returns whether an entry of this kind can be named in a signature.
[[nodiscard]] constexpr bool is_type(EntryKind kind)
{
    return kind <= EntryKind::type;
}

/// A declaration, or a member of a declaration.
struct Entry {
    EntryKind kind{};
    std::string name;      ///< Qualified by namespaces and owners, such as `geometry.Point.x`.
    std::string anchor;    ///< The name, with a number if several entries of the module share it.
    std::string signature; ///< The source text without bodies and comments.
    std::string comment;   ///< Markdown.
    std::vector<Entry> members;
    std::vector<std::string> protocols; ///< For an actor, the names of its message types.
};

/// The names that a module sees of another module.
struct Import {
    std::size_t module = 0;         ///< An index into the outlines of the program.
    std::string qualifier;          ///< The `room` of `room.Member`.
    std::vector<std::string> names; ///< The names that need no qualifier, or empty for all.
};

struct Outline {
    std::string name;    ///< Such as `chat.room`.
    std::string comment; ///< The `//!` comments, as Markdown.
    std::vector<Entry> entries;
    std::vector<Import> imports; ///< Filled in by the caller, which knows the other modules.
};

/// Returns the outline of a module that has no syntax errors. Tests are left out. Unless
/// `includes_private` is set, so are the declarations that other modules cannot see.
[[nodiscard]] Outline outline_of(source::SourceFile const& file, ast::Module const& module,
                                 bool includes_private);

} // namespace janus::documentation
