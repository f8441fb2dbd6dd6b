#pragma once
// The body of a form with the content type multipart/form-data (RFC 7578).

#include <string_view>
#include <vector>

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

} // namespace janus::detail
