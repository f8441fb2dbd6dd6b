#pragma once
// The body of a form with the content type multipart/form-data (RFC 7578).

#include <string_view>
#include <vector>

#include <janus/http.hpp>
#include <janus/option.hpp>
#include <janus/string.hpp>

namespace janus::detail {

/// One field of a form.
struct FormPart {
    String name;
    Option<String> filename; ///< Without directories. Null if the part is not a file.
    String content_type;
    std::string_view content; ///< A view into the body.
};

/// Returns the form fields among the first 10,000 parts of the body, in order. Leaves out a part
/// without a name, and a last part that no boundary ends. It is pure and accepts any bytes.
std::vector<FormPart> parse_multipart(std::string_view body, std::string_view boundary);
/// Returns whether `parse_multipart` would stop before the last part.
bool has_too_many_parts(std::string_view body, std::string_view boundary);

/// Returns whether the accessors of the request would leave out fields of its query or its form.
bool has_too_many_fields(HttpRequest const& request);

} // namespace janus::detail
