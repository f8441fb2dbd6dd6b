#pragma once
// Tells a stream that was created as the body of an error from one whose status changed later.

#include <memory>

#include "http/message_writer.hpp"

namespace janus::detail {

// The type of the deleter marks such a stream.
struct ErrorStreamDeleter : std::default_delete<StreamedBody const> {};

inline bool has_error_stream(HttpResponse const& response)
{
    return std::get_deleter<ErrorStreamDeleter>(response.streamed_body) != nullptr;
}

} // namespace janus::detail
