//! Parses a source file, either for the checker or for the tools that rewrite its text.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"
#include "syntax/ast.hpp"
#include "syntax/concrete_tree.hpp"

#include <optional>

namespace janus::syntax {

/// The size in bytes above which a file is rejected without being parsed.
constexpr std::size_t max_file_size = std::size_t{40} * 1024 * 1024;

/// Parses one file, and never throws for invalid input. Each error is reported (L and P codes) and
/// replaced by an error node, and parsing continues. An unfinished line is completed instead.
/// `Module::complete` is true if there was no error. The tree refers to the text of `file`, which
/// must outlive it. Any thread may call this function with its own sink.
[[nodiscard]] ast::Module parse(source::SourceFile const& file,
                                diagnostics::Diagnostics& diagnostics);

/// Parses a file into a tree that keeps every token. Returns nothing if the grammar rejects it.
[[nodiscard]] std::optional<ConcreteTree> parse_concrete(source::SourceFile const& file);

} // namespace janus::syntax
