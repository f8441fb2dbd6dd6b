add_executable(app)
target_link_libraries(app PRIVATE base)
janus_add_sources(app SOURCES app.jan report.jan)
