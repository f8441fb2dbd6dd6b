janus_add_component(core PACKAGES Boost LIBRARIES ${CMAKE_DL_LIBS}
  FOLDERS src ../values/src ../wire/src)
janus_contain_fmt(janus_core)
include(JanusOptionOwners)
janus_add_option_owners(janus_core)
target_link_libraries(janus_core PUBLIC Boost::headers Threads::Threads)
if(JANUS_BACKTRACE_OBJECTS)
  target_sources(janus_core PRIVATE ${JANUS_BACKTRACE_OBJECTS})
  target_include_directories(janus_core PRIVATE "${JANUS_BACKTRACE_INCLUDE}")
  target_compile_definitions(janus_core PRIVATE JANUS_HAS_LIBBACKTRACE=1)
endif()

# The public headers of all components share one folder, and need no library except Boost.
target_include_directories(janus_core PUBLIC
  "$<BUILD_INTERFACE:${JANUS_INCLUDE_FOLDER}>" "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>")
# Fusing a multiplication with an addition would make results depend on the processor.
target_compile_options(janus_core PUBLIC $<$<COMPILE_LANGUAGE:CXX>:-ffp-contract=off>)
# An endless loop is defined in Janus, whereas C++ may assume that a loop without effects ends.
target_compile_options(janus_core INTERFACE $<$<COMPILE_LANGUAGE:CXX>:-fno-finite-loops>)
target_compile_definitions(janus_core PUBLIC
  $<BUILD_INTERFACE:JANUS_PLANTED_BUGS=$<BOOL:${JANUS_PLANTED_BUGS}>>)

# g++ would share inline variables among all plug-ins of a process, although each plug-in has its
# own copy of the other variables. A second plug-in would then take its types for registered.
set(is_pic "$<BOOL:$<TARGET_PROPERTY:POSITION_INDEPENDENT_CODE>>")
set(no_gnu_unique -Wno-unused-command-line-argument -Wno-unknown-warning-option
  "-specs=$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/cmake>\
$<INSTALL_INTERFACE:$<INSTALL_PREFIX>/${CMAKE_INSTALL_LIBDIR}/cmake/Janus>/no_gnu_unique.specs")
foreach(option IN LISTS no_gnu_unique)
  target_compile_options(janus_core PUBLIC
    "$<$<AND:$<COMPILE_LANG_AND_ID:CXX,GNU>,${is_pic}>:${option}>")
endforeach()
# dlclose must not unmap the runtime, because some of its threads and signal handlers outlive an
# ActorSystem. macOS never unmaps a library that has thread-local variables.
if(NOT APPLE)
  set(is_executable "$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>")
  target_link_options(janus_core INTERFACE "$<$<NOT:${is_executable}>:LINKER:-z,nodelete>")
endif()
# A target that takes the runtime from a shared library still links this file, and nothing else.
set_source_files_properties("${PROJECT_SOURCE_DIR}/runtime-lib/values/src/values/abi_check.cpp"
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)

janus_separate_unit(values values platform seams observe codec spans)
# The files on the path of every message form a small unit, so that the compiler spends its budget
# for inlining on the calls between them.
janus_separate_unit(message_path actor/cancellation.cpp actor/turn.cpp memory/memory_pool.cpp
  message/call_chain.cpp message/delivery.cpp message/mailbox/backpressure.cpp
  message/mailbox/receiving.cpp message/reply_slot.cpp message/timer.cpp scheduler/idle_worker.cpp
  scheduler/worker.cpp task/channels.cpp)

# The gdb scripts are embedded in the library, together with debug information for the types that
# they read.
set(gdb_scripts "${PROJECT_SOURCE_DIR}/runtime-lib/tools/gdb")
file(GLOB embedded_scripts "${gdb_scripts}/*.py")
if(embedded_scripts)
  set(gdb_folder "JANUS_GDB_FOLDER=\"${gdb_scripts}\"")
endif()
set_source_files_properties(src/message/observation/debugger.cpp PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON
  SKIP_PRECOMPILE_HEADERS ON
  COMPILE_DEFINITIONS "${gdb_folder}"
  COMPILE_OPTIONS "-g;$<IF:$<CXX_COMPILER_ID:GNU>,-femit-class-debug-always,-fstandalone-debug>"
  OBJECT_DEPENDS "${embedded_scripts}")
