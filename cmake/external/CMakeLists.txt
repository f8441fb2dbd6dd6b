# Compiles third-party libraries into both janusc and the runtime.

# Lets a target include fmt without linking libfmt.
function(janus_include_fmt target)
  target_include_directories(${target} SYSTEM PRIVATE
    $<TARGET_PROPERTY:fmt::fmt,INTERFACE_INCLUDE_DIRECTORIES>)
  target_compile_definitions(${target} PRIVATE
    $<TARGET_PROPERTY:fmt::fmt,INTERFACE_COMPILE_DEFINITIONS>)
endfunction()

# Makes fmt a part of a static library.
function(janus_contain_fmt target)
  janus_include_fmt(${target})
  target_sources(${target} PRIVATE $<TARGET_OBJECTS:janus_fmt>)
endfunction()

# Compiles toml++ into one source file of a target, so that programs need not load it.
function(janus_contain_toml target source)
  target_include_directories(${target} SYSTEM PRIVATE
    $<TARGET_PROPERTY:tomlplusplus::tomlplusplus,INTERFACE_INCLUDE_DIRECTORIES>)
  set_source_files_properties("${source}" PROPERTIES
    SKIP_UNITY_BUILD_INCLUSION ON INCLUDE_DIRECTORIES "${CMAKE_CURRENT_FUNCTION_LIST_DIR}")
endfunction()

add_library(janus_fmt OBJECT fmt_library.cpp)
janus_own_target(janus_fmt)
janus_include_fmt(janus_fmt)
janus_disable_lto(janus_fmt)
janus_exempt_from_sanitizers(janus_fmt)
set_target_properties(janus_fmt PROPERTIES POSITION_INDEPENDENT_CODE ON)
# See runtime-lib/actors/CMakeLists.txt.
target_compile_options(janus_fmt PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>)
