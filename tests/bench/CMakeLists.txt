# Each source here becomes a program bench_<name>. `./dev bench --micro` runs all of them.

find_package(benchmark 1.7 CONFIG REQUIRED)
file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
foreach(source IN LISTS sources)
  cmake_path(GET source STEM name)
  add_executable(bench_${name} "${source}")
  janus_own_target(bench_${name})
  if(name MATCHES "^(compiler|parse)$")
    target_link_libraries(bench_${name} PRIVATE janus_compiler benchmark::benchmark_main)
  else()
    target_link_libraries(bench_${name} PRIVATE janus::runtime benchmark::benchmark_main)
  endif()
endforeach()
if(TARGET janus_allocation)
  target_link_libraries(bench_compiler PRIVATE janus_allocation)
endif()
target_compile_definitions(bench_compiler PRIVATE JANUSC="$<TARGET_FILE:janus::janusc>")
target_link_libraries(bench_simulator PRIVATE janus_internals)
add_subdirectory(actors)

# The nodes of cluster.sh.
add_executable(cluster_node)
set_target_properties(cluster_node PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
janus_add_sources(cluster_node SOURCES cluster/node.jan)
add_executable(cluster_sessions)
set_target_properties(cluster_sessions PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
janus_add_sources(cluster_sessions SOURCES cluster/sessions.jan)

# The nodes of cluster/groups.sh.
add_executable(group_server)
set_target_properties(group_server PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
janus_add_sources(group_server MODULE_ROOT cluster SOURCES cluster/group_server.jan)

# The nodes of cluster/rebalancing.sh.
add_executable(rebalancing_node)
set_target_properties(rebalancing_node PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
janus_add_sources(rebalancing_node SOURCES cluster/rebalancing.jan)

# The server of net.sh.
add_executable(net_server)
set_target_properties(net_server PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
janus_add_sources(net_server MODULE_ROOT net SOURCES net/server.jan)

# The load generator of net.sh, and a minimal server that shows the cost of the kernel alone.
foreach(name members bare_server)
  add_executable(net_${name} net/${name}.cpp)
  janus_own_target(net_${name})
endforeach()
target_link_libraries(net_members PRIVATE janus_private_headers)
target_link_libraries(net_members PRIVATE CLI11::CLI11 fmt::fmt)

# Compares the asks of a host's thread with those of Janus code. It counts syncs with Linux's calls.
if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  add_executable(host_asks host_asks/main.cpp)
  set_target_properties(host_asks PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
  janus_add_sources(host_asks MODULE_ROOT host_asks SOURCES host_asks/asks.jan)
endif()
