#pragma once
// The parser of multipart forms, and the limit on the fields of a form. messages.cpp also
// implements the members of HttpRequest and HttpResponse, which <janus/http.hpp> declares.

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

/// Returns the fields of a multipart/form-data body (RFC 7578), in order. Leaves out a part without
/// a name, and a last part that no boundary ends. It is pure and accepts any bytes.
std::vector<FormPart> parse_multipart(std::string_view body, std::string_view boundary);

/// The server refuses a request with more fields, which would take many times its size in memory.
inline constexpr std::int64_t max_form_fields = 10'000;

/// Raised by reading such a form from a body whose content type does not announce a form, which the
/// server cannot refuse beforehand. If it ends a handler, the status is 413.
struct TooManyFormFields : Panic {
    TooManyFormFields() : Panic("", "the form has more than 10,000 fields") {}
};

/// Returns whether the query or the form of the request has more than `max_form_fields` fields.
bool has_too_many_fields(HttpRequest const& request);

} // namespace janus::detail
