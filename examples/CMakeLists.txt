# Builds the example programs with janus_add_sources(), as a user's project would.

if(NOT TARGET janus::janusc OR NOT TARGET janus::runtime)
  return()
endif()

# A precompiled header for each example would not pay off, because the examples are small.
set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)

# add_example(NAME FOLDER [COMPONENT...]) builds the Janus files of FOLDER as the program NAME.
# Without components, the program links the whole runtime.
function(add_example name folder)
  set(path "${CMAKE_CURRENT_SOURCE_DIR}/${folder}")
  file(GLOB sources CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" "${path}/*.jan")
  list(REMOVE_ITEM sources "${folder}/main.jan")
  add_executable(${name})
  janus_own_target(${name})
  janus_add_sources(${name}
    COMPONENTS ${ARGN}
    MODULE_ROOT "${path}"
    SOURCES ${folder}/main.jan ${sources}
    PROGRAM)
  # The shared header would link every component.
  if(NOT ARGN)
    janus_share_program_header(${name})
  elseif(JANUS_PRECOMPILES_CODE)
    set_target_properties(${name} PROPERTIES DISABLE_PRECOMPILE_HEADERS OFF)
  endif()
endfunction()

foreach(name agent chat conduit game_server job_queue kv_store marketplace wallet)
  add_example(${name} ${name})
endforeach()
add_example(counter counter program)
add_example(demo demo sim sqlite) # `./dev demo` then builds only these and what they use.
add_example(market demo/market)
add_example(shop deployment)
add_subdirectory(mixed_cpp)
