// The query parameters, form fields and uploads of a request.

#include <algorithm>
#include <optional>

#include <janus/encoding.hpp>
#include <janus/http.hpp>

#include "http/header_values.hpp"
#include "http/multipart.hpp"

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
