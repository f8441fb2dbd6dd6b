# Finds the parts of runtime-lib, which its README.md lists. The runtime also builds in a tree that
# lacks libs/ and all of tools/ but the simulator, as the test `cmake: runtime alone` shows.
#
#   JANUS_SOURCE_ROOTS     the folders src/, which are the roots of private includes
#   JANUS_HEADER_ROOTS     the folders include/, which an installation merges into one
#   JANUS_INCLUDE_FOLDER   the same merged folder for the build tree
#   JANUS_HAS_LIBS         whether the tree has libs/, and the tools that use them

function(janus_find_in_parts result pattern)
  set(root "${PROJECT_SOURCE_DIR}/runtime-lib")
  file(GLOB found CONFIGURE_DEPENDS "${root}/*/${pattern}" "${root}/*/*/${pattern}")
  set(${result} "${found}" PARENT_SCOPE)
endfunction()

# Fills JANUS_INCLUDE_FOLDER with links to the public headers. Programs then see one folder, as they
# do after an installation.
function(janus_link_public_headers)
  file(REMOVE_RECURSE "${JANUS_INCLUDE_FOLDER}")
  foreach(root IN LISTS JANUS_HEADER_ROOTS)
    file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE "${root}" "${root}/*.hpp")
    foreach(header IN LISTS headers)
      cmake_path(GET header PARENT_PATH folder)
      file(MAKE_DIRECTORY "${JANUS_INCLUDE_FOLDER}/${folder}")
      file(CREATE_LINK "${root}/${header}" "${JANUS_INCLUDE_FOLDER}/${header}" SYMBOLIC)
    endforeach()
  endforeach()
endfunction()

janus_find_in_parts(JANUS_SOURCE_ROOTS src)
janus_find_in_parts(JANUS_HEADER_ROOTS include)
set(JANUS_INCLUDE_FOLDER "${PROJECT_BINARY_DIR}/runtime-lib/include")
janus_link_public_headers()
set(JANUS_HAS_LIBS OFF)
if(IS_DIRECTORY "${PROJECT_SOURCE_DIR}/runtime-lib/libs")
  set(JANUS_HAS_LIBS ON)
endif()
