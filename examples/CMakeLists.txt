# The example programs, built with the same janus_add_sources() their readers will use. A folder
# with a CMakeLists.txt of its own says how it is built; any other with a main.jan is one program of
# all its Janus files, named after the folder.

if(NOT TARGET janus::janusc OR NOT TARGET janus::runtime)
  return()
endif()

# Each is small, and built once.
set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON)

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
      MODULE_ROOT "${path}"
      SOURCES ${folder}/main.jan ${sources}
      PROGRAM)
  endif()
endforeach()
