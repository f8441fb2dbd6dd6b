// Implements <janus/regex.hpp> with RE2.

#include <variant>
#include <vector>

#include <fmt/format.h>
#include <re2/re2.h>

#include <janus/regex.hpp>
#include <janus/values/memory/value_memory.hpp>

#include "values/utf8.hpp"

namespace janus {

struct Regex::Compiled : re2::RE2 {
    using RE2::RE2;
};

namespace {

re2::StringPiece piece_of(String const& text)
{
    return {text.view().data(), text.view().size()};
}

// Visits the matches in a text, which must outlive the search.
class RegexSearch {
public:
    // A search without groups is several times faster.
    RegexSearch(re2::RE2 const& pattern, String const& text, bool needs_groups)
        : pattern_(pattern), text_(text.view()),
          groups_(
              static_cast<std::size_t>(needs_groups ? pattern.NumberOfCapturingGroups() + 1 : 1))
    {}

    // Finds the next match. Returns false if there is none.
    bool advance()
    {
        std::size_t from = end_;
        while (pattern_.Match({text_.data(), text_.size()}, from, text_.size(),
                              re2::RE2::UNANCHORED, groups_.data(),
                              static_cast<int>(groups_.size()))) {
            auto const start = static_cast<std::size_t>(groups_[0].data() - text_.data());
            if (!groups_[0].empty() || !skips_empty_match_at(start)) {
                gap_ = text_.substr(end_, start - end_);
                end_ = start + groups_[0].size();
                has_matched_ = true;
                return true;
            }
            if ((from = start + 1) > text_.size()) {
                break;
            }
        }
        return false;
    }

    // Returns the text between the previous match and this one.
    std::string_view gap() const { return gap_; }
    // Returns the text after the latest match.
    std::string_view rest() const { return text_.substr(end_); }
    std::string_view group(std::size_t number) const
    {
        return groups_[number].empty()
                   ? ""
                   : std::string_view(groups_[number].data(), groups_[number].size());
    }

    RegexMatch match() const
    {
        RegexMatch found{group(0), groups_[0].data() - text_.data(), {}, {}};
        for (std::size_t number = 0; number < groups_.size(); ++number) {
            found.groups.push(groups_[number].data() ? String(group(number)) : Option<String>());
        }
        for (auto const& [name, number] : pattern_.NamedCapturingGroups()) {
            if (Option<String> const text = found.group(number)) {
                found.named.set(String(name), *text);
            }
        }
        return found;
    }

private:
    // Returns whether an empty match touches the previous match, or divides a character.
    bool skips_empty_match_at(std::size_t at) const
    {
        return (has_matched_ && at == end_) ||
               (at > 0 && at < text_.size() && !detail::begins_character(text_[at]));
    }

    re2::RE2 const& pattern_;
    std::string_view const text_;
    std::vector<re2::StringPiece> groups_;
    std::string_view gap_;
    std::size_t end_ = 0; // of the latest match
    bool has_matched_ = false;
};

using ReplacementPart = std::variant<std::string_view, std::size_t>; // text, or a group's number

std::size_t group_number(re2::RE2 const& pattern, std::string const& name,
                         std::source_location where)
{
    auto const& names = pattern.NamedCapturingGroups();
    std::int64_t const number =
        names.contains(name) ? names.at(name) : String(name).parse_int().unwrap_or(-1);
    if (number < 0 || number > pattern.NumberOfCapturingGroups()) {
        // The replacement is not quoted, because it may hold a secret.
        panic("P001",
              fmt::format("a `$` in the replacement names no group of the pattern '{}'; write "
                          "`$1`, `$name` or `$(name)` for a group, and `$$` for a dollar sign",
                          pattern.pattern()),
              where);
    }
    return static_cast<std::size_t>(number);
}

std::vector<ReplacementPart> parse_replacement(re2::RE2 const& pattern, std::string_view text,
                                               std::source_location where)
{
    constexpr std::string_view word =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
    std::vector<ReplacementPart> parts;
    for (std::size_t at = text.find('$'); at != text.npos; at = text.find('$')) {
        parts.emplace_back(text.substr(0, at));
        text.remove_prefix(at + 1);
        if (text.starts_with('$')) {
            parts.emplace_back(text.substr(0, 1));
            text.remove_prefix(1);
            continue;
        }
        bool const is_enclosed = text.starts_with('(') && text.find(')') != text.npos;
        std::string const name(is_enclosed ? text.substr(1, text.find(')') - 1)
                                           : text.substr(0, text.find_first_not_of(word)));
        parts.emplace_back(group_number(pattern, name, where));
        text.remove_prefix(name.size() + (is_enclosed ? 2 : 0));
    }
    parts.emplace_back(text);
    return parts;
}

DecodeError pattern_error(re2::RE2 const& invalid)
{
    std::string const& pattern = invalid.pattern();
    std::string const& part = invalid.error_arg();
    // RE2 reports the invalid part but not its position, which is certain only if it occurs once.
    std::size_t const at = pattern.find(part);
    bool const has_position = at != pattern.npos && at == pattern.rfind(part) && part != pattern;
    bool const needs_backtracking =
        part.starts_with("(?=") || part.starts_with("(?!") || part.starts_with("(?<") ||
        (part.size() == 2 && part[0] == '\\' && part[1] >= '1' && part[1] <= '9');
    return {DecodeError::Invalid{
        has_position ? fmt::format("byte {} of the pattern", at) : "the pattern",
        detail::as_utf8(invalid.error()) +
            (needs_backtracking ? "; look-around and backreferences are not supported, and a "
                                  "named group begins with (?P<name>"
                                : "")}};
}

} // namespace

Regex::Compiled const& Regex::compiled() const
{
    if (compiled_ == nullptr) {
        panic("", "this Regex has no pattern; create it with regex.compile", {});
    }
    return *compiled_;
}

bool Regex::is_match(String const& text) const
{
    return re2::RE2::PartialMatch(piece_of(text), compiled());
}

bool Regex::is_full_match(String const& text) const
{
    return re2::RE2::FullMatch(piece_of(text), compiled());
}

Option<RegexMatch> Regex::find(String const& text) const
{
    RegexSearch search(compiled(), text, /*needs_groups=*/true);
    return search.advance() ? search.match() : Option<RegexMatch>();
}

List<RegexMatch> Regex::find_all(String const& text) const
{
    List<RegexMatch> matches;
    for (RegexSearch search(compiled(), text, /*needs_groups=*/true); search.advance();) {
        matches.push(search.match());
    }
    return matches;
}

String Regex::replace(String const& text, String const& replacement,
                      std::source_location where) const
{
    std::vector<ReplacementPart> const parts = parse_replacement(compiled(), replacement, where);
    RegexSearch search(compiled(), text, parts.size() > 1);
    std::string replaced;
    while (search.advance()) {
        replaced += search.gap();
        for (ReplacementPart const& part : parts) {
            std::size_t const* const number = std::get_if<std::size_t>(&part);
            std::string_view const piece =
                number ? search.group(*number) : std::get<std::string_view>(part);
            detail::reserve_text(replaced, piece.size());
            replaced += piece;
        }
    }
    return replaced.append(search.rest());
}

List<String> Regex::split(String const& text) const
{
    List<String> parts;
    RegexSearch search(compiled(), text, /*needs_groups=*/false);
    while (search.advance()) {
        parts.push(String(search.gap()));
    }
    parts.push(String(search.rest()));
    return parts;
}

String Regex::to_text() const
{
    return compiled_ ? String(compiled_->pattern()) : String();
}

Result<Regex, DecodeError> regex_compile(String const& pattern)
{
    auto const compiled = std::make_shared<Regex::Compiled>(piece_of(pattern), re2::RE2::Quiet);
    if (!compiled->ok()) {
        return pattern_error(*compiled);
    }
    for (auto const& [number, name] : compiled->CapturingGroupNames()) {
        if (compiled->NamedCapturingGroups().at(name) != number) {
            return DecodeError{DecodeError::Invalid{
                "the pattern", fmt::format("two groups have the name '{}'", name)}};
        }
    }
    return Regex(compiled);
}

String regex_escape(String const& text)
{
    return re2::RE2::QuoteMeta(piece_of(text));
}

} // namespace janus
