// The query parameters, form fields and uploads of a request.

#include "http/forms.hpp"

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

namespace janus {

namespace {

List<String> urlencoded_values(String const& fields, String const& name)
{
    List<String> values;
    for (std::string_view rest = fields.view(); !rest.empty();) {
        std::string_view const field = rest.substr(0, rest.find('&'));
        rest.remove_prefix(std::min(field.size() + 1, rest.size()));
        if (Option<String> const value = url_parse_query(field).get(name)) {
            values.push(*value);
        }
    }
    return values;
}

bool has_too_many_urlencoded(std::string_view text)
{
    text.remove_suffix(text.ends_with('&') ? 1 : 0);
    return std::ranges::count(text, '&') >= detail::max_form_fields;
}

String const& urlencoded_body(HttpRequest const& request)
{
    if (has_too_many_urlencoded(request.body.view())) {
        throw detail::TooManyFormFields();
    }
    return request.body;
}

// Returns nothing if the body is not multipart.
std::optional<std::vector<detail::FormPart>> form_parts(HttpRequest const& request)
{
    auto const type = detail::parse_parameters(request.header("content-type").unwrap_or(""));
    if (type.empty() || !type.front().name.starts_with("multipart/")) {
        return std::nullopt;
    }
    Option<String> const boundary = detail::find_parameter(type, "boundary");
    return boundary ? detail::parse_multipart(request.body, *boundary)
                    : std::vector<detail::FormPart>();
}

} // namespace

bool detail::has_too_many_fields(HttpRequest const& request)
{
    if (has_too_many_urlencoded(request.query.view())) {
        return true;
    }
    if (request.body.len() < max_form_fields) { // Each field takes at least one byte.
        return false;
    }
    auto const type = parse_parameters(request.header("content-type").unwrap_or(""));
    String const kind = type.empty() ? String() : type.front().name;
    if (Option<String> const boundary = find_parameter(type, "boundary");
        boundary && kind.starts_with("multipart/")) {
        return has_too_many_parts(request.body, *boundary);
    }
    return kind == "application/x-www-form-urlencoded" &&
           has_too_many_urlencoded(request.body.view());
}

HashMap<String, String> HttpRequest::params() const
{
    return url_parse_query(query);
}

List<String> HttpRequest::param_values(String const& name) const
{
    return urlencoded_values(query, name);
}

HashMap<String, String> HttpRequest::form() const
{
    auto const parts = form_parts(*this);
    if (!parts) {
        return url_parse_query(urlencoded_body(*this));
    }
    HashMap<String, String> fields;
    for (detail::FormPart const& part : *parts) {
        fields.set(part.name, part.content);
    }
    return fields;
}

List<String> HttpRequest::form_values(String const& name) const
{
    auto const parts = form_parts(*this);
    if (!parts) {
        return urlencoded_values(urlencoded_body(*this), name);
    }
    List<String> values;
    for (detail::FormPart const& part : *parts) {
        if (part.name == name) {
            values.push(part.content);
        }
    }
    return values;
}

List<HttpUpload> HttpRequest::uploads() const
{
    List<HttpUpload> files;
    for (auto const& part : form_parts(*this).value_or(std::vector<detail::FormPart>())) {
        // A browser sends an empty part with an empty file name if the user has chosen no file.
        if (part.filename && !(part.filename->is_empty() && part.content.empty())) {
            files.push(HttpUpload{part.name, *part.filename, part.content_type, part.content});
        }
    }
    return files;
}

} // namespace janus
