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
    std::vector<Edit> edits;
    /// Whether the search for a similar name was skipped, because so many errors precede this one
    /// that it will not be shown.
    bool lacks_suggestion = false;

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
