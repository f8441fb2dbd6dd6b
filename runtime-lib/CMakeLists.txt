# janus::runtime, the library that generated programs link.

janus_folder_sources(sources "${CMAKE_CURRENT_SOURCE_DIR}/src")
janus_choose_platform(sources)
janus_folder_headers(headers "${CMAKE_CURRENT_SOURCE_DIR}/include")

if(NOT sources)
  return()
endif()

add_library(janus_runtime STATIC ${sources})
add_library(janus::runtime ALIAS janus_runtime)
janus_own_target(janus_runtime)
set_target_properties(janus_runtime PROPERTIES
  EXPORT_NAME runtime
  POSITION_INDEPENDENT_CODE ON)
# The files on the path of every message form one translation unit, so that calls between them can
# be inlined. In position-independent code, g++ also needs -fno-semantic-interposition for that.
janus_compile_together(janus_runtime ${sources})
set(message_path actor/cancellation.cpp actor/interleaved.cpp actor/turn.cpp memory/memory_pool.cpp
  message/reply_slot.cpp message/backpressure.cpp message/call_chain.cpp message/delivery.cpp
  message/receiving.cpp message/sending.cpp message/task.cpp message/timer.cpp scheduler/current.cpp
  scheduler/idle_worker.cpp scheduler/worker.cpp task/channel_queue.cpp task/selection.cpp)
list(TRANSFORM message_path PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/src/core/")
set_source_files_properties(${message_path} PROPERTIES UNITY_GROUP message_path)
# Small object files let the linker omit code that a program does not use. A debug build uses large
# ones instead, because they compile faster.
if(CMAKE_BUILD_TYPE STREQUAL "Debug")
  foreach(component core stdlib net grains cluster sim program)
    janus_compile_as_one(${component} src/${component})
  endforeach()
  janus_compile_as_one(engines src/sqlite src/postgresql)
endif()
# The dashboard is not on the path of any message. One unit compiles fastest.
janus_compile_as_one(admin src/admin)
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
target_sources(janus_runtime PRIVATE "${embedded_dashboard}")
include(JanusOptionOwners)
janus_add_option_owners(janus_runtime)
# The gdb scripts are embedded in the library, together with debug information for the types that
# they read.
set(debugger "${CMAKE_CURRENT_SOURCE_DIR}/src/core/message/debugger.cpp")
set(gdb_scripts "${CMAKE_CURRENT_SOURCE_DIR}/gdb")
file(GLOB embedded_scripts "${gdb_scripts}/*.py")
set_source_files_properties("${debugger}" PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON
  COMPILE_DEFINITIONS "JANUS_GDB_FOLDER=\"${gdb_scripts}\""
  COMPILE_OPTIONS "-g;$<IF:$<CXX_COMPILER_ID:GNU>,-femit-class-debug-always,-fstandalone-debug>"
  OBJECT_DEPENDS "${embedded_scripts}")
# The initial-exec model accesses thread-local variables without a function call. It is safe because
# the library is linked into the program and is never loaded with dlopen.
target_compile_options(janus_runtime PRIVATE -ftls-model=initial-exec
  $<$<CXX_COMPILER_ID:GNU>:-fno-semantic-interposition>)
# Fusing a multiplication with an addition would make results depend on the processor.
target_compile_options(janus_runtime PUBLIC $<$<COMPILE_LANGUAGE:CXX>:-ffp-contract=off>)
option(JANUS_PLANTED_BUGS "Compile the deliberate bugs with which the simulator is tested" OFF)
target_compile_definitions(janus_runtime PUBLIC
  $<BUILD_INTERFACE:JANUS_PLANTED_BUGS=$<BOOL:${JANUS_PLANTED_BUGS}>>)
target_sources(janus_runtime PUBLIC
  FILE_SET HEADERS BASE_DIRS "${CMAKE_CURRENT_SOURCE_DIR}/include" FILES ${headers})
# Tools, tests and benchmarks that include the private headers link janus_private_headers.
add_library(janus_private_headers INTERFACE)
target_include_directories(janus_private_headers INTERFACE
  src src/core src/stdlib src/net src/grains src/cluster src/admin)
target_link_libraries(janus_runtime PRIVATE $<BUILD_INTERFACE:janus_private_headers>)

# Header-only libraries that only the sources use are not exported with the installed package.
set(libraries OpenSSL::SSL OpenSSL::Crypto SQLite3::SQLite3 ZLIB::ZLIB)
janus_contain_fmt(janus_runtime)
# Only the header of libpq is needed, because programs load the library at run time.
target_include_directories(janus_runtime SYSTEM PRIVATE ${PostgreSQL_INCLUDE_DIRS})
janus_contain_toml(janus_runtime "${CMAKE_CURRENT_SOURCE_DIR}/src/program/config_file.cpp")
target_link_libraries(janus_runtime
  PUBLIC Boost::headers Threads::Threads
  PRIVATE ${libraries} absl::time_zone ${JANUS_BACKTRACE_LIBRARY} ${CMAKE_DL_LIBS}
    $<BUILD_INTERFACE:CLI11::CLI11>)
if(JANUS_BACKTRACE_LIBRARY)
  target_include_directories(janus_runtime PRIVATE "${JANUS_BACKTRACE_INCLUDE}")
  target_compile_definitions(janus_runtime PRIVATE JANUS_HAS_LIBBACKTRACE=1)
endif()
set(JANUS_COMPONENT_FLAGS program stdlib net grains sqlite postgresql cluster admin sim)
list(TRANSFORM JANUS_COMPONENT_FLAGS PREPEND "-Wl,-u,janus_component_")
target_link_options(janus_runtime INTERFACE ${JANUS_COMPONENT_FLAGS})
janus_write_toolchains(janus_runtime ${libraries})
# `janusc dap` finds its script next to toolchain.txt.
file(GENERATE OUTPUT "${JANUS_BUILD_TREE}/${CMAKE_INSTALL_LIBDIR}/janus/debug_adapter.py"
  INPUT "${gdb_scripts}/debug_adapter.py")

# janus-state implements `janusc state`, `janusc call` and `janusc schema diff`.
janus_folder_sources(tool_sources "${CMAKE_CURRENT_SOURCE_DIR}/tool")
add_executable(janus-state ${tool_sources})
janus_own_target(janus-state)
janus_compile_together(janus-state ${tool_sources})
target_link_libraries(janus-state PRIVATE janus_private_headers)
target_link_libraries(janus-state PRIVATE janus_runtime OpenSSL::Crypto ZLIB::ZLIB)
janus_include_fmt(janus-state)
