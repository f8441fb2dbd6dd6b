janus_add_component(admin USES cluster)
if(NOT TARGET janus_admin)
  return()
endif()
# These files encode every span, and every row of a dump.
janus_optimise_for_size(admin FAST src/admin/otlp/otlp_encoding.cpp src/admin/state_json.cpp)

# The dashboard's files are embedded, so that a program serves them without any download.
set(dashboard "${CMAKE_CURRENT_SOURCE_DIR}/dashboard")
set(embedded_dashboard "${CMAKE_CURRENT_BINARY_DIR}/dashboard_files.cpp")
set(embed_dashboard "${PROJECT_SOURCE_DIR}/cmake/EmbedDashboard.cmake")
file(GLOB_RECURSE dashboard_files CONFIGURE_DEPENDS "${dashboard}/*")
add_custom_command(
  OUTPUT "${embedded_dashboard}"
  COMMAND ${CMAKE_COMMAND} "-DFOLDER=${dashboard}" "-DOUTPUT=${embedded_dashboard}"
          -P "${embed_dashboard}"
  DEPENDS ${dashboard_files} "${embed_dashboard}"
  COMMENT "Embedding the dashboard"
  VERBATIM)
target_sources(janus_admin PRIVATE "${embedded_dashboard}")
# Without a target of its own, the rule would wait for the libraries that janus_admin links, and so
# would every source of a program.
add_custom_target(janus_dashboard_files DEPENDS "${embedded_dashboard}")
add_dependencies(janus_admin janus_dashboard_files)
