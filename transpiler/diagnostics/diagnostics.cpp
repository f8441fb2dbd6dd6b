#include "diagnostics/diagnostics.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace janus::diagnostics {

namespace {

constexpr auto codes = std::to_array<CodeInfo>({
#define JANUS_CODE(name, severity, on, title) {Code::name, #name, Severity::severity, on, title},
#include "diagnostics/codes.def"
#undef JANUS_CODE
});

// More diagnostics are kept than shown, because a later phase may report one earlier in the file.
constexpr std::size_t max_kept_per_file = 1000;
// Bounds the memory for finding duplicates. A program with more diagnostics may show some twice.
constexpr std::size_t max_remembered = 64 * max_kept_per_file;

// Removes the middle of a very long message, which may quote a name that is a megabyte long. The
// cuts never split a UTF-8 sequence.
void shorten(std::string& text)
{
    constexpr std::size_t max_bytes = 1000;
    if (text.size() <= max_bytes) {
        return;
    }
    auto const inside = [&](std::size_t at) { return (text[at] & '\xC0') == '\x80'; };
    std::size_t head = max_bytes / 2;
    std::size_t tail = text.size() - max_bytes / 4;
    while (head > 0 && inside(head)) {
        --head;
    }
    while (tail < text.size() && inside(tail)) {
        ++tail;
    }
    text = fmt::format("{}…{}", text.substr(0, head), text.substr(tail));
}

} // namespace

std::span<CodeInfo const> all_codes() noexcept
{
    return codes;
}

CodeInfo const& info(Code code) noexcept
{
    return codes[static_cast<std::size_t>(code)];
}

std::optional<Code> find_code(std::string_view name) noexcept
{
    for (auto const& entry : codes) {
        if (entry.name == name) {
            return entry.code;
        }
    }
    return std::nullopt;
}

std::string_view name_of(Code code) noexcept
{
    return info(code).name;
}

std::string_view name_of(Severity severity) noexcept
{
    switch (severity) {
    case Severity::error:
        return "error";
    case Severity::warning:
        return "warning";
    case Severity::note:
        return "note";
    case Severity::hint:
        return "hint";
    }
    return "error";
}

bool Diagnostics::shown(Diagnostic const& diagnostic) const
{
    auto const is_local = [&](Place const& place) {
        return place.span.file == diagnostic.span.file;
    };
    if (diagnostic.severity != Severity::error && muted_files_.contains(diagnostic.span.file) &&
        std::ranges::all_of(diagnostic.places, is_local)) {
        return false;
    }
    if (diagnostic.severity == Severity::error || policy_.as_errors.contains(diagnostic.code)) {
        return true;
    }
    if (policy_.disabled.contains(diagnostic.code)) {
        return false;
    }
    return info(diagnostic.code).on_by_default || policy_.enabled.contains(diagnostic.code);
}

Diagnostics Diagnostics::recorder()
{
    Diagnostics made;
    made.is_recorder_ = true;
    return made;
}

std::vector<Diagnostic> Diagnostics::take()
{
    errors_ = 0;
    return std::exchange(entries_, {});
}

void Diagnostics::append(Diagnostics const& other, std::uint32_t file)
{
    std::size_t errors_left = other.errors_;
    std::size_t warnings_left = other.warnings_;
    for (Diagnostic diagnostic : other.entries_) {
        errors_left -= diagnostic.severity == Severity::error ? 1 : 0;
        warnings_left -= diagnostic.severity == Severity::warning ? 1 : 0;
        add(std::move(diagnostic));
    }
    // The other sink has only counted the diagnostics beyond its limit.
    if (errors_left != 0) {
        errors_ += errors_left;
        errors_by_file_[file] += errors_left;
    }
    warnings_ += warnings_left;
}

void Diagnostics::add(Diagnostic diagnostic)
{
    if (is_recorder_) {
        errors_ += diagnostic.severity == Severity::error ? 1 : 0;
        entries_.push_back(std::move(diagnostic));
        return;
    }
    if (!shown(diagnostic)) {
        return;
    }
    shorten(diagnostic.message);
    shorten(diagnostic.help);
    for (auto& note : diagnostic.notes) {
        shorten(note);
    }
    for (auto& place : diagnostic.places) {
        shorten(place.text);
    }
    bool const promoted = policy_.as_errors.contains(diagnostic.code) ||
                          (policy_.warnings_are_errors && diagnostic.severity == Severity::warning);
    if (promoted) {
        diagnostic.severity = Severity::error;
    }
    // A code is reported only once for each position.
    std::uint64_t const place =
        (static_cast<std::uint64_t>(diagnostic.span.file) << 32U) | diagnostic.span.begin;
    auto const key = std::pair(place, static_cast<std::uint32_t>(diagnostic.code));
    if (seen_.size() < max_remembered && !seen_.insert(key).second) {
        return;
    }
    bool const is_error = diagnostic.severity == Severity::error;
    if (is_error) {
        ++errors_;
    } else if (diagnostic.severity == Severity::warning) {
        ++warnings_;
    }
    auto& by_file = is_error ? errors_by_file_ : warnings_by_file_;
    if (by_file[diagnostic.span.file]++ < max_kept_per_file) {
        entries_.push_back(std::move(diagnostic));
    }
}

Diagnostics& Diagnostics::report(Code code, source::Span span, std::string message)
{
    add(Diagnostic(code, span, std::move(message)));
    return *this;
}

std::vector<Diagnostic> Diagnostics::sorted() const
{
    std::vector<Diagnostic> result = entries_;
    std::ranges::stable_sort(result, {}, [](Diagnostic const& diagnostic) {
        return std::pair(diagnostic.span.file, diagnostic.span.begin);
    });
    std::map<std::uint32_t, std::size_t> shown_errors;
    std::erase_if(result, [&](Diagnostic const& diagnostic) {
        return diagnostic.severity == Severity::error &&
               ++shown_errors[diagnostic.span.file] > max_errors_per_file;
    });
    return result;
}

std::size_t Diagnostics::error_count(std::uint32_t file) const
{
    auto const found = errors_by_file_.find(file);
    return found == errors_by_file_.end() ? 0 : found->second;
}

std::size_t Diagnostics::hidden_errors(std::uint32_t file) const
{
    auto const count = error_count(file);
    return count > max_errors_per_file ? count - max_errors_per_file : 0;
}

} // namespace janus::diagnostics
