# janus-state implements `janusc state`, `janusc call` and `janusc schema diff`.
janus_folder_sources(sources "${CMAKE_CURRENT_SOURCE_DIR}/src")
add_executable(janus-state ${sources})
janus_own_target(janus-state)
janus_omit_debug_info(janus-state)
janus_compile_together(janus-state ${sources})
target_link_libraries(janus-state PRIVATE janus_internals OpenSSL::Crypto)
janus_include_fmt(janus-state)
