# Only the header of libpq is needed, because programs load the library at run time.
janus_add_component(postgresql USES grains HEADER_PACKAGES PostgreSQL)
if(TARGET janus_postgresql)
  target_include_directories(janus_postgresql SYSTEM PRIVATE ${PostgreSQL_INCLUDE_DIRS})
endif()
