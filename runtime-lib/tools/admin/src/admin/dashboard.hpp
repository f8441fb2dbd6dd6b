#pragma once
// Dashboard serves the page and its JSON API on the admin port; see docs/guides/dashboard.md. Its
// handlers run on one strand of the admin port's node.

#include <optional>

#include <janus/http.hpp>

#include "admin/cluster_report.hpp"
#include "admin/stored_grains.hpp"

namespace janus::detail {

class Dashboard {
public:
    /// If `token` is empty, the dashboard shows only counts.
    Dashboard(Inspector& inspector, std::string program, std::string token);

    /// Returns the file of the page at this path, or nothing.
    static std::optional<HttpResponse> file_at(std::string_view path);
    /// Responds to a request whose path begins with `/api/`.
    Task<HttpResponse> call_api(HttpRequest request);

private:
    Task<schema::json::value> dispatch(HttpRequest const& request);
    Task<schema::json::value> act(HttpRequest const& request);
    Task<> begin_action(HttpRequest const& request);

    Inspector& inspector_;
    std::string const token_;
    ClusterReport report_;
    DeadLetterSearch search_;
    GrainListing listing_;
    IndexSearch index_search_;
};

} // namespace janus::detail
