# Long runs that tests/runtime contains a short form of; `./dev sim` and `./dev soak` start them.

find_package(CLI11 CONFIG REQUIRED)
janus_folder_sources(model_sources "${PROJECT_SOURCE_DIR}/tests/runtime/supervision/model")
add_executable(sim_supervision supervision.cpp ${model_sources})
janus_own_target(sim_supervision)
if(NOT JANUS_TEST_ALL)
  set_target_properties(sim_supervision PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
target_include_directories(sim_supervision PRIVATE
  "${PROJECT_SOURCE_DIR}/runtime-lib/src"
  "${PROJECT_SOURCE_DIR}/tests/runtime/supervision/model")
target_link_libraries(sim_supervision PRIVATE janus::runtime CLI11::CLI11)
