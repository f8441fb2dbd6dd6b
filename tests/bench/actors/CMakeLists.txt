# The actor workloads, written in Janus. suite.sh compares them with other systems.

set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON) # Each workload is one file that is built only once.

file(GLOB workloads CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.jan")
foreach(source IN LISTS workloads)
  cmake_path(GET source STEM name)
  add_executable(workload_${name})
  janus_add_sources(workload_${name} SOURCES ${name}.jan)
  set_target_properties(workload_${name} PROPERTIES OUTPUT_NAME "workloads/${name}")
endforeach()

# The measuring tool, and the C++ implementations that the workloads are compared with.
add_executable(workload_measure measure.cpp)
set_target_properties(workload_measure PROPERTIES OUTPUT_NAME workloads/measure)
janus_own_target(workload_measure)
find_path(JANUS_CAF_INCLUDE caf/all.hpp)
find_library(JANUS_CAF_CORE caf_core)
if(JANUS_CAF_INCLUDE AND JANUS_CAF_CORE AND EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/../peers/caf.cpp")
  add_executable(workload_caf ../peers/caf.cpp)
  set_target_properties(workload_caf PROPERTIES OUTPUT_NAME workloads/caf)
  target_include_directories(workload_caf SYSTEM PRIVATE "${JANUS_CAF_INCLUDE}")
  target_link_libraries(workload_caf PRIVATE "${JANUS_CAF_CORE}" Threads::Threads)
endif()
file(GLOB references CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/../reference/*.cpp")
foreach(source IN LISTS references)
  cmake_path(GET source STEM name)
  add_executable(workload_${name} "${source}")
  set_target_properties(workload_${name} PROPERTIES OUTPUT_NAME workloads/${name})
  janus_own_target(workload_${name})
endforeach()
