# Helpers for targets that consist of every .cpp file below a folder. CONFIGURE_DEPENDS repeats the
# search in each build, so that adding a file needs no edit in a CMakeLists.txt and causes no merge
# conflict there.

# Only clang keeps instantiated templates in a precompiled header, so only its debug builds share
# headers among large units. See docs/internals/testing.md.
if(JANUS_PRECOMPILE AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang"
    AND CMAKE_BUILD_TYPE STREQUAL "Debug")
  set(JANUS_PRECOMPILES_CODE ON)
endif()

function(janus_folder_sources result folder)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${folder}/*.cpp")
  set(${result} "${sources}" PARENT_SCOPE)
endfunction()

# Removes the unused implementation of the platform layer from a list of sources.
function(janus_choose_platform list)
  set(unwanted linux)
  if(CMAKE_SYSTEM_NAME STREQUAL "Linux" AND NOT JANUS_POSIX_FALLBACK)
    set(unwanted posix)
  endif()
  list(FILTER ${list} EXCLUDE REGEX "/platform/${unwanted}/[^/]*$")
  set(${list} "${${list}}" PARENT_SCOPE)
endfunction()

# Applies the settings that all of our own targets share.
function(janus_own_target target)
  target_compile_features(${target} PUBLIC cxx_std_20)
  set_target_properties(${target} PROPERTIES CXX_EXTENSIONS OFF)
  janus_set_warnings(${target})
  # Each inline function has its own section, whose name would repeat the function's long name.
  if(JANUS_PRECOMPILES_CODE)
    target_compile_options(${target} PRIVATE -fno-unique-section-names)
  endif()
endfunction()

# Compiles a target faster unless JANUS_DEBUG_INFO is on. A backtrace still names its functions.
function(janus_omit_debug_info target)
  if(NOT JANUS_DEBUG_INFO)
    target_compile_options(${target} PRIVATE -g0)
  endif()
endfunction()

# Precompiles common standard headers and the given ones. List only headers that nearly all sources
# include anyway, and none that declares a name which could clash with ours (<filesystem> has
# std::quoted). A build without JANUS_PRECOMPILE shows whether every file includes what it needs.
function(janus_precompile target)
  if(JANUS_PRECOMPILE)
    target_precompile_headers(${target} PRIVATE ${ARGN}
      <algorithm> <array> <charconv> <cstdint> <deque> <functional> <map> <memory>
      <optional> <set> <span> <string> <string_view> <unordered_map> <unordered_set> <utility>
      <variant> <vector>)
    # Without this option, clang rejects a precompiled header from ccache after a header is touched.
    target_compile_options(${target} PRIVATE
      "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
  endif()
endfunction()

# Compiles the files of each folder in unity batches, because most of the time goes into parsing
# headers. Names in unnamed namespaces must therefore be unique within a folder. Two warnings are
# disabled: g++ treats the included files as headers and objects to types from unnamed namespaces,
# and names from different files are reported as shadowing each other. g++ still checks shadowing in
# a release build.
function(janus_compile_together target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  target_compile_options(${target} PRIVATE
    $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>
    $<$<OR:$<CXX_COMPILER_ID:Clang>,$<CONFIG:Debug>>:-Wno-shadow>)
  set(files_in_one_go 16)
  set(last_folder "")
  foreach(source IN LISTS ARGN)
    cmake_path(GET source PARENT_PATH folder)
    if(NOT folder STREQUAL last_folder)
      set(last_folder "${folder}")
      set(position 0)
    endif()
    cmake_path(GET folder FILENAME group)
    math(EXPR part "${position} / ${files_in_one_go}")
    set_source_files_properties("${source}" PROPERTIES UNITY_GROUP "${group}_${part}")
    math(EXPR position "${position} + 1")
  endforeach()
endfunction()

# Compiles all sources below the given folders as one translation unit. Call it after
# janus_compile_together(). Names in unnamed namespaces must be unique across these folders. Each
# unit instantiates the same containers again, so a few large units take less than half the time of
# one unit per folder.
function(janus_compile_as_one group)
  foreach(folder IN LISTS ARGN)
    janus_folder_sources(sources "${CMAKE_CURRENT_SOURCE_DIR}/${folder}")
    set_source_files_properties(${sources} PROPERTIES UNITY_GROUP "${group}")
  endforeach()
endfunction()
