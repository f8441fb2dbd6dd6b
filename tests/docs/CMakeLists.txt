# The Janus in the README and in the documentation compiles, and prints what stands there.

if(NOT TARGET janusc OR NOT TARGET janus_runtime)
  return()
endif()

file(GLOB pages CONFIGURE_DEPENDS
  "${PROJECT_SOURCE_DIR}/README.md" "${PROJECT_SOURCE_DIR}/docs/*.md"
  "${PROJECT_SOURCE_DIR}/docs/tour/*.md")
foreach(page IN LISTS pages)
  cmake_path(RELATIVE_PATH page BASE_DIRECTORY "${PROJECT_SOURCE_DIR}" OUTPUT_VARIABLE name)
  string(REGEX REPLACE "^docs/" "" name "${name}")
  add_test(NAME "${JANUS_TEST_PREFIX}docs/${name}"
    COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/fences.sh" "$<TARGET_FILE:janusc>" "${page}")
  set_tests_properties("${JANUS_TEST_PREFIX}docs/${name}" PROPERTIES
    LABELS docs
    TIMEOUT 300
    ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache")
endforeach()
