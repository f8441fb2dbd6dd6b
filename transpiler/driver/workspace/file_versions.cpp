#include "driver/workspace/file_versions.hpp"

#include "syntax/outline.hpp"
#include "syntax/parser.hpp"

namespace janus::driver {

namespace {

// The number of a version is the index of its file plus a positive multiple of `max_files`. The
// largest multiples are left to the prelude.
constexpr std::uint32_t max_files = std::uint32_t{1} << 20U;
constexpr std::uint32_t max_versions = 4000;

} // namespace

ParsedFile::ParsedFile(source::SourceFile const& file, std::uint32_t number,
                       diagnostics::Policy policy)
    : source(number, file.path(), file.module_path(), std::string(file.text())),
      diagnostics(std::move(policy)), syntax(syntax::parse(source, diagnostics))
{}

std::uint32_t file_of_version(std::uint32_t number)
{
    return number % max_files;
}

bool FileVersions::add(source::SourceFile const& file, diagnostics::Policy const& policy)
{
    if (by_number_.size() >= max_versions) {
        return false;
    }
    std::uint32_t number = file.id() + max_files;
    while (by_number_.contains(number)) {
        number += max_files;
    }
    latest_ = (by_number_[number] = std::make_unique<ParsedFile>(file, number, policy)).get();
    return true;
}

bool FileVersions::is_current(source::SourceFile const& file) const
{
    return latest_ && file_of_version(latest_->source.id()) == file.id() &&
           latest_->source.text() == file.text();
}

bool FileVersions::has_same_declarations() const
{
    ast::Module const& before = first_->syntax;
    ast::Module const& now = latest_->syntax;
    return before.outline.hash == now.outline.hash && before.bodies.size() == now.bodies.size() &&
           before.outline.pieces.size() == now.outline.pieces.size();
}

void FileVersions::restart()
{
    first_ = latest_;
    keep_only({});
}

void FileVersions::keep_only(std::set<std::uint32_t> const& used)
{
    std::erase_if(by_number_, [&](auto const& entry) {
        ParsedFile const* const version = entry.second.get();
        return version != first_ && version != latest_ && !used.contains(entry.first);
    });
}

std::optional<source::Span> FileVersions::locate(source::Span span) const
{
    auto const found = by_number_.find(span.file);
    if (found == by_number_.end()) {
        return std::nullopt;
    }
    span.file = file_of_version(span.file);
    return found->second.get() == latest_
               ? span
               : syntax::translate(span, found->second->syntax.outline, latest_->syntax.outline);
}

} // namespace janus::driver
