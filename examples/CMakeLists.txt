# Builds the example programs with janus_add_sources(), as a user's project would. A folder with its
# own CMakeLists.txt is built by that file. Any other folder with a main.jan becomes one program,
# which consists of all its Janus files and is named after the folder.

if(NOT TARGET janus::janusc OR NOT TARGET janus::runtime)
  return()
endif()

# A precompiled header for each example would not pay off, because the examples are small.
set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)

# The other examples link the whole runtime.
set(components_of_counter program)
set(components_of_demo sim sqlite) # `./dev demo` then builds only these and what they use.

file(GLOB folders CONFIGURE_DEPENDS LIST_DIRECTORIES true RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}"
  "${CMAKE_CURRENT_SOURCE_DIR}/*")
foreach(folder IN LISTS folders)
  set(path "${CMAKE_CURRENT_SOURCE_DIR}/${folder}")
  if(EXISTS "${path}/CMakeLists.txt")
    add_subdirectory(${folder})
  elseif(EXISTS "${path}/main.jan")
    file(GLOB sources CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" "${path}/*.jan")
    list(REMOVE_ITEM sources "${folder}/main.jan")
    add_executable(${folder})
    janus_own_target(${folder})
    janus_add_sources(${folder}
      COMPONENTS ${components_of_${folder}}
      MODULE_ROOT "${path}"
      SOURCES ${folder}/main.jan ${sources}
      PROGRAM)
    # The shared header would link every component.
    if(NOT components_of_${folder})
      janus_share_program_header(${folder})
    elseif(JANUS_PRECOMPILES_CODE)
      set_target_properties(${folder} PROPERTIES DISABLE_PRECOMPILE_HEADERS OFF)
    endif()
  endif()
endforeach()
