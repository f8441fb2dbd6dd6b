#include "syntax/canonical/rewrite.hpp"

#include "syntax/canonical/old_syntax.hpp"
#include "syntax/dump/dump.hpp"
#include "syntax/parser.hpp"

#include <algorithm>
#include <map>

namespace janus::syntax {

namespace {

/// Edits that do not overlap, by their start and their end.
using EditSet = std::multimap<std::pair<std::uint32_t, std::uint32_t>, std::string_view>;

bool touches_edit(EditSet const& edits, source::Span span)
{
    auto const after = edits.lower_bound({span.end + 1, 0});
    return after != edits.begin() && std::prev(after)->first.second >= span.begin;
}

std::string with_edits(std::string const& text, EditSet const& edits)
{
    std::string made;
    std::uint32_t copied = 0;
    for (auto const& [range, replacement] : edits) {
        made.append(text, copied, std::max(range.first, copied) - copied).append(replacement);
        copied = std::max(copied, range.second);
    }
    return made.append(text, copied);
}

/// Adds the edits of the uses to `kept`, and finds the unacceptable uses by bisection. A use that
/// touches an earlier edit is left to the next pass.
void keep_accepted(std::string const& text, std::span<OldUse const> uses, AcceptText const& accept,
                   EditSet& kept)
{
    EditSet tried = kept;
    for (OldUse const& use : uses) {
        auto const touches = [&](auto const& edit) { return touches_edit(tried, edit.span); };
        if (std::ranges::none_of(use, touches)) {
            for (diagnostics::Edit const& edit : use) {
                tried.emplace(std::pair(edit.span.begin, edit.span.end), edit.text);
            }
        }
    }
    if (tried.size() == kept.size() || accept(with_edits(text, tried))) {
        kept = std::move(tried);
    } else if (uses.size() > 1) {
        keep_accepted(text, uses.first(uses.size() / 2), accept, kept);
        keep_accepted(text, uses.subspan(uses.size() / 2), accept, kept);
    }
}

} // namespace

std::string rewrite(std::string text, FindOldUses const& find, AcceptText const& accept)
{
    for (;;) {
        std::vector<OldUse> const uses = find(text);
        EditSet kept;
        keep_accepted(text, uses, accept, kept);
        std::string next = with_edits(text, kept);
        if (next == text) {
            return text;
        }
        text = std::move(next);
    }
}

std::optional<std::string> parse_summary(std::string const& text)
{
    source::SourceFile const file{0, "", "", text};
    diagnostics::Diagnostics unused;
    ast::Module const module = parse(file, unused);
    if (!module.complete) {
        return std::nullopt;
    }
    std::string summary = dump(module);
    for (ast::Comment const& comment : module.comments) {
        summary.append(file.text(comment.span)).append("\n");
    }
    return summary;
}

std::string rewrite_syntax(std::string const& text)
{
    auto const find = [](std::string const& current) {
        source::SourceFile const file{0, "", "", current};
        std::optional<ConcreteTree> const tree = parse_concrete(file);
        return tree ? find_old_syntax(*tree) : std::vector<OldUse>{};
    };
    std::optional<std::string> const before = parse_summary(text);
    auto const accept = [&](std::string const& next) { return parse_summary(next) == before; };
    return before ? rewrite(text, find, accept) : text;
}

} // namespace janus::syntax
