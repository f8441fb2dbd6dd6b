# Precompiled headers that several of our examples and test programs share.

# janus_add_shared_header(<name> <header>...): adds the library <name>, which precompiles the
# headers. In a debug build by clang, the library also holds the code of their inline functions and
# templates, so that its users need not generate that code again. The caller links the runtime.
function(janus_add_shared_header name)
  set(source "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
  file(CONFIGURE OUTPUT "${source}" CONTENT "")
  add_library(${name} STATIC EXCLUDE_FROM_ALL "${source}")
  janus_own_target(${name})
  janus_precompile(${name} ${ARGN})
  if(JANUS_PRECOMPILES_CODE)
    target_compile_options(${name} PRIVATE "SHELL:-Xclang -fmodules-codegen")
    set_source_files_properties("${source}" PROPERTIES
      COMPILE_OPTIONS "-Xclang;-building-pch-with-obj")
  endif()
endfunction()

# Compiles a target with the header of janus_add_shared_header(), and links its libraries.
function(janus_use_shared_header target name)
  target_link_libraries(${target} PRIVATE ${name})
  if(JANUS_PRECOMPILE)
    set_target_properties(${target} PROPERTIES CXX_EXTENSIONS OFF DISABLE_PRECOMPILE_HEADERS OFF)
    target_precompile_headers(${target} REUSE_FROM ${name})
  endif()
endfunction()

# Compiles Janus programs with the header that `janusc run` uses. The builds that do not precompile
# code use no header for them, and so they show whether generated code includes what it needs.
function(janus_share_program_header)
  set_target_properties(${ARGN} PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
  if(JANUS_PRECOMPILES_CODE)
    foreach(target IN LISTS ARGN)
      janus_use_shared_header(${target} janus_program_header)
    endforeach()
  endif()
endfunction()

if(JANUS_PRECOMPILES_CODE AND TARGET janus::runtime AND JANUS_HAS_LIBS)
  janus_add_shared_header(janus_program_header <janus/precompiled.hpp>)
  target_link_libraries(janus_program_header PUBLIC janus::runtime)
endif()
