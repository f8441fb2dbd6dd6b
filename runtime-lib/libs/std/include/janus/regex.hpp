#pragma once
// Regular expressions, Janus's `std.regex`. RE2 implements them, so a search takes time in
// proportion to the length of the text. Any thread may use these types.

#include <memory>

#include <janus/detail/values/components.hpp>
#include <janus/hash_map.hpp>
#include <janus/list.hpp>
#include <janus/result.hpp>
#include <janus/values/errors/decode_error.hpp>

#ifdef JANUS_HAS_REGEX
#define JANUS_NEEDS_REGEX
#else
#define JANUS_NEEDS_REGEX JANUS_ABSENT("regex")
#endif

namespace janus {

/// A part of a text that a pattern has matched.
struct RegexMatch {
    String text;                   ///< The matched text.
    std::int64_t start = 0;        ///< The offset of its first byte.
    List<Option<String>> groups;   ///< The whole match, and then each group, or null if unused.
    HashMap<String, String> named; ///< The named groups that took part in the match.

    /// Returns a group by its number, or null if it is absent or took no part in the match.
    Option<String> group(std::int64_t number) const { return groups.get(number).unwrap_or(none); }
    /// Returns a group by its name, or null if it is absent or took no part in the match.
    Option<String> group(String const& name) const { return named.get(name); }

    friend bool operator==(RegexMatch const&, RegexMatch const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("text", text);
        archive& boost::serialization::make_nvp("start", start);
        archive& boost::serialization::make_nvp("groups", groups);
        archive& boost::serialization::make_nvp("named", named);
    }
};

template <> struct type_info<RegexMatch> {
    static constexpr std::string_view name = "RegexMatch";
    static constexpr bool may_skip_defaults = true;
};

/// A compiled pattern, which is immutable and cheap to copy.
class Regex {
public:
    /// Creates a handle without a pattern, whose searches panic.
    Regex() = default;
    /// Used by the runtime.
    struct Compiled;
    /// Used by the runtime.
    explicit Regex(std::shared_ptr<Compiled const> compiled) : compiled_(std::move(compiled)) {}

    /// Returns whether the pattern matches any part of the text.
    bool is_match(String const& text) const;
    /// Returns whether the pattern matches the whole text.
    bool is_full_match(String const& text) const;
    /// Returns the first match, or null.
    Option<RegexMatch> find(String const& text) const;
    /// Returns the matches that do not overlap, without an empty one right after another match.
    List<RegexMatch> find_all(String const& text) const;
    /// Replaces each match. In `replacement`, `$1` and `$name` are groups, `$(name)` is the same
    /// before a letter or digit, and `$$` is a dollar sign. Panics if the pattern lacks a group.
    String replace(String const& text, String const& replacement,
                   std::source_location where = std::source_location::current()) const;
    /// Returns the parts of the text before, between and after the matches.
    List<String> split(String const& text) const;

    /// Returns the pattern.
    String to_text() const;
    friend bool operator==(Regex const& a, Regex const& b) { return a.to_text() == b.to_text(); }

private:
    Compiled const& compiled() const;

    std::shared_ptr<Compiled const> compiled_;
};

/// Compiles a pattern in the syntax of RE2. The error names the invalid part of the pattern.
JANUS_NEEDS_REGEX Result<Regex, DecodeError> regex_compile(String const& pattern);
/// Returns a pattern that matches exactly this text.
JANUS_NEEDS_REGEX String regex_escape(String const& text);

} // namespace janus
