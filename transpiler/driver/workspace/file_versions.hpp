//! The parsed versions of one file that a checked program still refers to.
//!
//! An edit moves all text after it, but the code that was checked from that text is kept. Each
//! version therefore has a file number of its own, and a span is translated to the latest version
//! only when it leaves the workspace.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "source/source_file.hpp"
#include "syntax/ast.hpp"

#include <map>
#include <memory>
#include <optional>
#include <set>

namespace janus::driver {

/// One text of a file with its tree. It must not be moved, because the tree points into the text.
struct ParsedFile {
    /// Parses the text of `file` under the file number `number`.
    ParsedFile(source::SourceFile const& file, std::uint32_t number, diagnostics::Policy policy);
    ParsedFile(ParsedFile const&) = delete;
    ParsedFile& operator=(ParsedFile const&) = delete;

    source::SourceFile const source;
    diagnostics::Diagnostics diagnostics;
    ast::Module const syntax;
};

/// Returns the index of the file that a version with this number belongs to.
[[nodiscard]] std::uint32_t file_of_version(std::uint32_t number);

class FileVersions {
public:
    /// Parses the current text of the file as its latest version. Returns false, and does nothing,
    /// if too many versions are in use.
    [[nodiscard]] bool add(source::SourceFile const& file, diagnostics::Policy const& policy);
    /// Returns whether the latest version is this file's text, under this file's index.
    [[nodiscard]] bool is_current(source::SourceFile const& file) const;
    [[nodiscard]] ParsedFile const& latest() const { return *latest_; }
    /// Returns whether the latest version differs from the first only in its bodies.
    [[nodiscard]] bool has_same_declarations() const;

    /// Makes the latest version the first, and drops all others.
    void restart();
    /// Drops the versions between the first and the latest whose numbers are not in `used`.
    void keep_only(std::set<std::uint32_t> const& used);

    /// Translates a span of a version to the latest text. Returns nothing for an unknown version.
    [[nodiscard]] std::optional<source::Span> locate(source::Span span) const;

private:
    std::map<std::uint32_t, std::unique_ptr<ParsedFile const>> by_number_;
    ParsedFile const* first_ = nullptr;
    ParsedFile const* latest_ = nullptr;
};

} // namespace janus::driver
