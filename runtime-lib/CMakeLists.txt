# The runtime: one library for each component, and janus::runtime for all of them.

option(JANUS_PLANTED_BUGS "Compile the deliberate bugs with which the simulator is tested" OFF)

add_library(janus_private_headers INTERFACE)
target_include_directories(janus_private_headers INTERFACE ${JANUS_SOURCE_ROOTS})

janus_load_components()
if(JANUS_PRECOMPILES_CODE)
  janus_share_core_headers(core program stdlib net grains cluster sim admin api sql jwt)
endif()
janus_write_toolchains()
# `janusc dap` finds its script next to toolchain.txt.
if(IS_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}/tools/gdb")
  file(GENERATE OUTPUT "${JANUS_BUILD_TREE}/${CMAKE_INSTALL_LIBDIR}/janus/debug_adapter.py"
    INPUT "${CMAKE_CURRENT_SOURCE_DIR}/tools/gdb/debug_adapter.py")
endif()

get_property(components GLOBAL PROPERTY JANUS_DECLARED)
janus_first_problem(problem ${components})
if(problem)
  janus_mark_absent(runtime "It consists of all components. ${problem}")
  return()
endif()

list(TRANSFORM components PREPEND janus_)
list(REVERSE components)
add_library(janus_all_components INTERFACE)
add_library(janus::runtime ALIAS janus_all_components)
set_target_properties(janus_all_components PROPERTIES EXPORT_NAME runtime)
target_link_libraries(janus_all_components INTERFACE ${components})

# This empty library stands for all components too, but it can also be built. An interface library
# that can be built would keep its users from compiling until all components are finished.
file(CONFIGURE OUTPUT empty.cpp CONTENT "")
add_library(janus_runtime STATIC "${CMAKE_CURRENT_BINARY_DIR}/empty.cpp")
target_link_libraries(janus_runtime PUBLIC janus_all_components)

# Tools, tests and benchmarks that call private functions link janus_internals. It has the objects
# of all components with their original symbols, because such calls pass types of Boost and fmt.
# It precedes the components for the linker, so they contribute only their options and libraries.
function(janus_add_internals target) # COMPONENT-TARGET...
  list(TRANSFORM ARGN REPLACE ".+" "$<TARGET_OBJECTS:\\0>" OUTPUT_VARIABLE objects)
  # The core comes first, so that no component that is optimised for size supplies shared templates.
  list(REVERSE objects)
  add_library(${target} STATIC ${objects} $<TARGET_OBJECTS:janus_fmt>)
  set_target_properties(${target} PROPERTIES
    LINKER_LANGUAGE CXX ARCHIVE_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
  target_link_libraries(${target} PUBLIC janus_private_headers ${ARGN})
  # Test programs share a precompiled header, so each gets the macros of all components.
  target_compile_definitions(${target} INTERFACE
    $<TARGET_PROPERTY:janus_all_components,INTERFACE_COMPILE_DEFINITIONS>)
endfunction()
janus_add_internals(janus_internals ${components})

# The runtime's tests link this library instead. It lacks the components that are linked on demand,
# so that a build with a sanitizer need not compile those that it does not test.
set(always_linked "")
foreach(target IN LISTS components)
  string(REPLACE "janus_" "" name ${target})
  get_property(is_on_demand GLOBAL PROPERTY JANUS_${name}_ON_DEMAND)
  if(NOT is_on_demand)
    list(APPEND always_linked ${target})
  endif()
endforeach()
janus_add_internals(janus_basic_internals ${always_linked})
set_target_properties(janus_basic_internals PROPERTIES EXCLUDE_FROM_ALL ON)

if(IS_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}/tools/state")
  add_subdirectory(tools/state)
endif()
