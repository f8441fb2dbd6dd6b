#pragma once

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"
#include "syntax/ast.hpp"

namespace janus::syntax {

/// The size in bytes above which a file is rejected without being parsed.
constexpr std::size_t max_file_size = std::size_t{40} * 1024 * 1024;

/// Parses one file, and never throws for invalid input. Each error is reported (L and P codes) and
/// replaced by an error node, and parsing continues. An unfinished line is completed instead.
/// `Module::complete` is true if there was no error. The tree refers to the text of `file`, which
/// must outlive it. Any thread may call this function with its own sink.
[[nodiscard]] ast::Module parse(source::SourceFile const& file,
                                diagnostics::Diagnostics& diagnostics);

} // namespace janus::syntax
