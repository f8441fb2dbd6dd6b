#pragma once
// The files of tools/admin/dashboard, which cmake/EmbedDashboard.cmake compiles into the library.

#include <span>
#include <string_view>

namespace janus::detail {

struct DashboardFile {
    std::string_view path; ///< Relative to the folder, such as `uplot/uPlot.min.css`.
    std::string_view content;
};

/// Returns all files. Their data is static, so any thread may read it.
std::span<DashboardFile const> dashboard_files();

} // namespace janus::detail
