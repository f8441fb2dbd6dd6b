#pragma once
// The dashboard's page and its JSON API on the admin port; see docs/guides/dashboard.md.

#include <functional>
#include <optional>

#include <janus/http.hpp>

#include "admin/inspector.hpp"

namespace janus::detail {

/// Returns the file of the page at this path, or nothing.
std::optional<HttpResponse> dashboard_file_at(std::string_view path);

/// Responds to a request whose path begins with `/api/`. Call it on one strand of the admin port's
/// node, and keep it until its tasks have ended.
using DashboardApi = std::function<Task<HttpResponse>(HttpRequest)>;

/// Makes the handler of the API. `inspector` must outlive it. If `token` is empty, the API shows
/// only counts.
DashboardApi make_dashboard_api(Inspector& inspector, std::string program, std::string token);

} // namespace janus::detail
