# cmake -DFOLDER=<tools/admin/dashboard> -DOUTPUT=<file.cpp> -P EmbedDashboard.cmake
#
# Turns the files of the dashboard into string literals, so that a program needs no data files.
# Every byte is escaped, because minified files have no line breaks at which to split raw strings.

cmake_minimum_required(VERSION 4.4)

file(GLOB_RECURSE paths RELATIVE "${FOLDER}" "${FOLDER}/*")
list(FILTER paths EXCLUDE REGEX "\\.md$")
set(entries "")
foreach(path IN LISTS paths)
  file(READ "${FOLDER}/${path}" digits HEX)
  file(SIZE "${FOLDER}/${path}" size)
  string(REGEX REPLACE ".." "\\\\x\\0" escaped "${digits}")
  string(APPEND entries "    {\"${path}\", {\"${escaped}\", ${size}}},\n")
endforeach()

file(WRITE "${OUTPUT}" "// Written by cmake/EmbedDashboard.cmake from tools/admin/dashboard.
#include \"admin/dashboard_files.hpp\"

namespace janus::detail {

constexpr DashboardFile embedded_dashboard_files[]{
${entries}};

std::span<DashboardFile const> dashboard_files()
{
    return embedded_dashboard_files;
}

} // namespace janus::detail
")
