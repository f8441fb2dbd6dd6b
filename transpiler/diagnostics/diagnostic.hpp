#pragma once

#include "diagnostics/code.hpp"
#include "source/span.hpp"

#include <string>
#include <utility>
#include <vector>

namespace janus::diagnostics {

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

    /// Sets the quick fix. It needs a title if the help names several remedies, or none.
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

} // namespace janus::diagnostics
