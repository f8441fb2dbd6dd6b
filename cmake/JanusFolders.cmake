# One folder, one set of sources: every .cpp below it belongs to the target. CONFIGURE_DEPENDS makes
# the build look again, so that adding a file needs no edit here (and two people adding files do not
# meet in a CMakeLists.txt).

function(janus_folder_sources result folder)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${folder}/*.cpp")
  set(${result} "${sources}" PARENT_SCOPE)
endfunction()

function(janus_folder_headers result folder)
  file(GLOB_RECURSE headers CONFIGURE_DEPENDS "${folder}/*.hpp")
  set(${result} "${headers}" PARENT_SCOPE)
endfunction()

# Removes from a list of sources the implementation of the platform layer that is not wanted.
function(janus_choose_platform list)
  set(unwanted linux)
  if(CMAKE_SYSTEM_NAME STREQUAL "Linux" AND NOT JANUS_POSIX_FALLBACK)
    set(unwanted posix)
  endif()
  list(FILTER ${list} EXCLUDE REGEX "/platform/${unwanted}/[^/]*$")
  set(${list} "${${list}}" PARENT_SCOPE)
endfunction()

# What all of our own targets share.
function(janus_own_target target)
  target_compile_features(${target} PUBLIC cxx_std_20)
  set_target_properties(${target} PROPERTIES CXX_EXTENSIONS OFF)
  janus_set_warnings(${target})
endfunction()

# The standard headers and those named: only what nearly all sources read anyway, and none that
# brings a name which ours could be taken for (<filesystem> has std::quoted). A build without
# JANUS_PRECOMPILE shows whether every file includes what it needs.
function(janus_precompile target)
  if(JANUS_PRECOMPILE)
    target_precompile_headers(${target} PRIVATE ${ARGN}
      <algorithm> <array> <charconv> <cstdint> <deque> <functional> <map> <memory>
      <optional> <set> <span> <string> <string_view> <unordered_map> <unordered_set> <utility>
      <variant> <vector>)
    # Else clang refuses the one that ccache has kept, once a header was touched.
    target_compile_options(${target} PRIVATE
      "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
  endif()
endfunction()

# Compiles the files of each folder together, a few in one go: most of the time goes into reading
# headers. Names in unnamed namespaces therefore have to differ within a folder. g++ takes such
# files for headers, in which types of unnamed namespaces would be a fault; clang complains of names
# in them that hide each other.
function(janus_compile_together target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  target_compile_options(${target} PRIVATE
    $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage> $<$<CXX_COMPILER_ID:Clang>:-Wno-shadow>)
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

# Compiles all sources below the given folders as one file. It follows janus_compile_together(), and
# names in unnamed namespaces have to differ throughout these folders. Each file instantiates the
# same containers again, so a few large files take less than half the time of one for each folder.
function(janus_compile_as_one group)
  foreach(folder IN LISTS ARGN)
    janus_folder_sources(sources "${CMAKE_CURRENT_SOURCE_DIR}/${folder}")
    set_source_files_properties(${sources} PROPERTIES UNITY_GROUP "${group}")
  endforeach()
endfunction()
