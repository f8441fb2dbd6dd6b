#pragma once
// The responses to the failures of the program's HTTP handlers. The source file also implements the
// library's own handlers, which wrap other handlers or serve files.

#include <janus/http.hpp>

namespace janus::detail {

/// Logs the error that a handler has returned. The status is 503 for overload and for an outage,
/// and otherwise 500.
HttpResponse respond_to_error(String const& method, String const& path,
                              EscapedError const& failure);

/// Logs the exception that is being handled, which fails only the current request. Throws Cancelled
/// instead if this task is being cancelled.
void report_handler_exception(String const& method, String const& path);

/// Returns the response to the exception that is being handled. That is 413 for a form with too
/// many fields, and otherwise 500, after `report_handler_exception`.
HttpResponse respond_to_exception(String const& method, String const& path);

} // namespace janus::detail
