# Builds the long simulations that `./dev sim` runs. tests/runtime contains short versions.

find_package(CLI11 CONFIG REQUIRED)
janus_folder_sources(model_sources "${PROJECT_SOURCE_DIR}/tests/runtime/supervision/model")
add_executable(sim_supervision supervision.cpp ${model_sources})
target_include_directories(sim_supervision PRIVATE
  "${PROJECT_SOURCE_DIR}/tests/runtime/supervision/model")
add_executable(sim_cluster cluster.cpp ../runtime/cluster/workload.cpp
  ../runtime/cluster/remote_workers.cpp
  ../runtime/cluster/rooms.cpp
  ../runtime/cluster/group_workload.cpp
  ../runtime/cluster/session_workload.cpp
  ../runtime/cluster/post_workload.cpp
  ../runtime/query/query_workload.cpp
  ../runtime/cluster/upgrade.cpp ../runtime/wire/sample_messages.cpp)
foreach(program sim_supervision sim_cluster)
  janus_own_target(${program})
  # These programs include the library's private headers, so they use similar options.
  target_compile_options(${program} PRIVATE $<$<CONFIG:Release>:-O2>
    $<$<CXX_COMPILER_ID:Clang>:-Wno-shadow>)
  if(NOT JANUS_TEST_ALL)
    set_target_properties(${program} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
  target_link_libraries(${program} PRIVATE janus_private_headers)
  target_link_libraries(${program} PRIVATE janus::runtime CLI11::CLI11)
  janus_include_fmt(${program})
endforeach()
