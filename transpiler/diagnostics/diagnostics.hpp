//! Diagnostics: their codes, their content, and the list in which all phases collect them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "source/span.hpp"

namespace janus::diagnostics {

enum class Severity : std::uint8_t { error, warning, note, hint };

enum class Code : std::uint16_t {
#define JANUS_CODE(name, severity, on, title) name,
#include "diagnostics/codes.def"
#undef JANUS_CODE
};

/// The default severity and the short title of a code. Any thread may read these constants.
struct CodeInfo {
    Code code;
    std::string_view name;
    Severity severity;
    bool on_by_default;
    std::string_view title;
};

/// Returns all codes, in the order of the enumeration.
[[nodiscard]] std::span<CodeInfo const> all_codes() noexcept;
[[nodiscard]] CodeInfo const& info(Code code) noexcept;
/// Finds a code by its name, for example `S0001`.
[[nodiscard]] std::optional<Code> find_code(std::string_view name) noexcept;

[[nodiscard]] std::string_view name_of(Code code) noexcept;
/// Returns the word that is printed in front of `[CODE]`.
[[nodiscard]] std::string_view name_of(Severity severity) noexcept;

/// A related source location that helps to understand a diagnostic, such as "`reply` bound here".
struct Place {
    source::Span span;
    std::string text;
};

/// A change to the source that follows the help of a diagnostic.
struct Edit {
    source::Span span;
    std::string text;
};

[[nodiscard]] inline Edit insert_before(source::Span span, std::string text)
{
    return {{span.file, span.begin, span.begin}, std::move(text)};
}

[[nodiscard]] inline Edit insert_after(source::Span span, std::string text)
{
    return {{span.file, span.end, span.end}, std::move(text)};
}

/// Returns the edits that replace the first and the last byte of a span, such as its quotes.
[[nodiscard]] inline std::vector<Edit> replace_ends(source::Span span, char first, char last)
{
    return {{{span.file, span.begin, span.begin + 1}, {first}},
            {{span.file, span.end - 1, span.end}, {last}}};
}

/// One error, warning or hint about the source. A compiler phase builds it with the chainable
/// setters and passes it to `Diagnostics`.
///
/// A message begins in lower case, has no full stop and puts code in backticks. It describes what
/// is wrong at this location before it names a rule.
struct Diagnostic {
    Code code{};
    Severity severity{};
    source::Span span;
    std::string message;
    /// Explanations of the problem, each printed on a line of its own as `= text`.
    std::vector<std::string> notes;
    /// A suggestion for fixing the problem, printed after `help:`.
    std::string help;
    /// The text that would replace `span` if the help were followed; empty if there is none.
    std::string replacement;
    std::vector<Place> places;
    /// The quick fix that an editor offers. The command line does not show it.
    std::vector<Edit> edits;
    /// The title of the quick fix. If it is empty, `help` is the title.
    std::string edits_title;
    /// Whether `edits` are two insertions around an operand; see `enclose`.
    bool encloses_operand = false;

    Diagnostic() = default;
    Diagnostic(Code code_, source::Span span_, std::string message_)
        : code(code_), severity(info(code_).severity), span(span_), message(std::move(message_))
    {}

    Diagnostic& note(std::string text) &
    {
        notes.push_back(std::move(text));
        return *this;
    }
    Diagnostic&& note(std::string text) && { return std::move(note(std::move(text))); }

    Diagnostic& suggest(std::string help_text, std::string new_text = {}) &
    {
        help = std::move(help_text);
        replacement = std::move(new_text);
        return *this;
    }
    Diagnostic&& suggest(std::string help_text, std::string new_text = {}) &&
    {
        return std::move(suggest(std::move(help_text), std::move(new_text)));
    }

    /// Sets the quick fix. It needs a title if the help names several solutions, or none.
    Diagnostic& fix(std::vector<Edit> changes, std::string title = {}) &
    {
        edits = std::move(changes);
        edits_title = std::move(title);
        return *this;
    }
    Diagnostic&& fix(std::vector<Edit> changes, std::string title = {}) &&
    {
        return std::move(fix(std::move(changes), std::move(title)));
    }

    /// Sets a quick fix that applies a prefix or a postfix operator to an expression. The language
    /// server adds parentheses if the expression needs them.
    Diagnostic& enclose(source::Span operand, std::string prefix, std::string postfix,
                        std::string title = {})
    {
        encloses_operand = true;
        return fix(
            {insert_before(operand, std::move(prefix)), insert_after(operand, std::move(postfix))},
            std::move(title));
    }

    Diagnostic& at(source::Span place, std::string text) &
    {
        places.push_back({place, std::move(text)});
        return *this;
    }
    Diagnostic&& at(source::Span place, std::string text) &&
    {
        return std::move(at(place, std::move(text)));
    }
};

/// The effect of the `-W…` options: which codes are shown, and which count as errors.
struct Policy {
    std::set<Code> enabled;
    std::set<Code> disabled;
    /// Codes shown as errors whatever their severity, for example by `--strict-receive`.
    std::set<Code> as_errors;
    bool warnings_are_errors = false;
};

/// The sink that all phases report into. It applies the user's policy, drops duplicates and limits
/// the diagnostics per file, so that badly broken input produces readable output quickly. Only one
/// thread may use it at a time.
class Diagnostics {
public:
    static constexpr std::size_t max_errors_per_file = 20;

    Diagnostics() = default;
    explicit Diagnostics(Policy policy) : policy_(std::move(policy)) {}

    /// Returns a sink that keeps every diagnostic unchanged, so that `take` can pass them on later.
    [[nodiscard]] static Diagnostics recorder();
    /// Removes all diagnostics from a recorder, and returns them in the order of their arrival.
    [[nodiscard]] std::vector<Diagnostic> take();

    /// Drops later warnings about a file that the user cannot change, unless they also concern
    /// another file.
    void mute_warnings(std::uint32_t file) { muted_files_.insert(file); }

    void add(Diagnostic diagnostic);
    /// Adds the content of a sink that has the same policy and is only about the file `file`.
    void append(Diagnostics const& other, std::uint32_t file);
    /// Adds a diagnostic that consists of only a message.
    Diagnostics& report(Code code, source::Span span, std::string message);

    /// Returns the diagnostics to show, ordered by file and position, with at most
    /// `max_errors_per_file` errors for each file.
    [[nodiscard]] std::vector<Diagnostic> sorted() const;
    /// Returns how many errors of a file `sorted()` leaves out.
    [[nodiscard]] std::size_t hidden_errors(std::uint32_t file) const;

    [[nodiscard]] std::size_t error_count() const noexcept { return errors_; }
    [[nodiscard]] std::size_t warning_count() const noexcept { return warnings_; }
    [[nodiscard]] bool has_errors() const noexcept { return errors_ != 0; }
    [[nodiscard]] std::size_t error_count(std::uint32_t file) const;
    [[nodiscard]] Policy const& policy() const noexcept { return policy_; }

private:
    [[nodiscard]] bool shown(Diagnostic const& diagnostic) const;

    Policy policy_;
    std::set<std::uint32_t> muted_files_;
    std::vector<Diagnostic> entries_;
    std::map<std::uint32_t, std::size_t> errors_by_file_;
    std::map<std::uint32_t, std::size_t> warnings_by_file_;
    std::set<std::pair<std::uint64_t, std::uint32_t>> seen_;
    std::size_t errors_ = 0;
    std::size_t warnings_ = 0;
    bool is_recorder_ = false;
};

/// Returns source text in backticks, for use in a message.
inline std::string quoted(std::string_view source)
{
    return "`" + std::string{source} + "`";
}

} // namespace janus::diagnostics
