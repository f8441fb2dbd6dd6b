#include "http/multipart.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include <janus/encoding.hpp>

#include "http/header_values.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

namespace {

// The line between two parts (RFC 2046, section 5.1.1), with the line breaks around it.
struct Delimiter {
    std::size_t begin;
    std::size_t end;
    bool is_last;
};

// `marker` is a line break, two dashes and the boundary. A line that merely begins with the marker
// is content. The first delimiter needs no line break if the body begins with it.
std::optional<Delimiter> find_delimiter(std::string_view body, std::string_view marker,
                                        std::size_t from)
{
    auto const delimiter_at = [body](std::size_t begin, std::size_t end) {
        bool const is_last = body.substr(end).starts_with("--");
        end = std::min(body.find_first_not_of(" \t", end + (is_last ? 2 : 0)), body.size());
        bool const ends_line = body.substr(end).starts_with("\r\n") ||
                               (is_last && (end == body.size() || body[end] == '\n'));
        return ends_line ? std::optional(Delimiter{begin, end + 2, is_last}) : std::nullopt;
    };
    std::optional<Delimiter> found;
    if (from == 0 && body.starts_with(marker.substr(2))) {
        found = delimiter_at(0, marker.size() - 2);
    }
    for (; !found && (from = body.find(marker, from)) != body.npos; ++from) {
        found = delimiter_at(from, from + marker.size());
    }
    return found;
}

// Returns the value of the first header with this name. `head` has no folded lines.
Option<String> part_header(std::string_view head, std::string_view name)
{
    while (!head.empty()) {
        std::string_view const line = head.substr(0, head.find("\r\n"));
        head.remove_prefix(std::min(line.size() + 2, head.size()));
        if (line.find(':') == name.size() &&
            String(line.substr(0, name.size())).eq_ignore_ascii_case(name)) {
            return String(as_utf8(trim_blanks(line.substr(name.size() + 1))));
        }
    }
    return none;
}

// Browsers and curl escape exactly these three characters in names, as the HTML standard says.
String unescape_name(String const& name)
{
    return name.replace("%22", "\"").replace("%0D", "\r").replace("%0A", "\n");
}

// Some clients send `filename*=UTF-8'language'percent-encoded` (RFC 8187), which takes precedence.
Option<String> sent_filename(HeaderParameters const& disposition)
{
    String const extended = find_parameter(disposition, "filename*").unwrap_or("");
    if (extended.to_ascii_lowercase().starts_with("utf-8'")) {
        return String(
            as_utf8(url_decode(extended.view().substr(extended.view().find('\'', 6) + 1))));
    }
    Option<String> const plain = find_parameter(disposition, "filename");
    return plain ? unescape_name(*plain) : plain;
}

// A receiver must not use the directories in a file name (RFC 7578, section 4.2).
String without_directories(std::string_view path)
{
    std::string_view const name = path.substr(path.find_last_of("/\\") + 1);
    return name == "." || name == ".." ? std::string_view("") : name;
}

std::optional<FormPart> parse_part(std::string_view part)
{
    std::size_t const head_size = part.starts_with("\r\n") ? 0 : part.find("\r\n\r\n");
    String const head =
        String(part.substr(0, head_size)).replace("\r\n ", " ").replace("\r\n\t", " ");
    HeaderParameters const disposition =
        parse_parameters(part_header(head, "content-disposition").unwrap_or(""));
    Option<String> const name = find_parameter(disposition, "name");
    if (!name || disposition.front().name != "form-data") {
        return std::nullopt;
    }
    Option<String> const filename = sent_filename(disposition);
    return FormPart{unescape_name(*name), filename ? without_directories(*filename) : filename,
                    part_header(head, "content-type").unwrap_or("text/plain"),
                    part.substr(head_size == part.npos ? part.size() : head_size + 4)};
}

} // namespace

std::vector<FormPart> parse_multipart(std::string_view body, std::string_view boundary)
{
    std::string const marker = std::string("\r\n--").append(boundary);
    std::vector<FormPart> parts;
    std::optional<Delimiter> before = find_delimiter(body, marker, 0);
    while (before && !before->is_last) {
        std::optional<Delimiter> const after = find_delimiter(body, marker, before->end);
        if (!after) {
            break;
        }
        if (auto part = parse_part(body.substr(before->end, after->begin - before->end))) {
            parts.push_back(*std::move(part));
        }
        before = after;
    }
    return parts;
}

bool has_too_many_parts(std::string_view body, std::string_view boundary)
{
    std::string const marker = std::string("\r\n--").append(boundary);
    std::optional<Delimiter> next = find_delimiter(body, marker, 0);
    for (std::int64_t count = 0; next && !next->is_last && count < max_form_fields; ++count) {
        next = find_delimiter(body, marker, next->end);
    }
    return next && !next->is_last;
}

} // namespace janus::detail
