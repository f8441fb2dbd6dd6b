#pragma once
// What surrounds the program's HTTP handlers: the response to their failures, and the handlers that
// wrap other handlers.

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
