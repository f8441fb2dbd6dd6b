# Provides janus::janusc if the user names an executable, or if this is a cross build, which needs a
# janusc that runs on the build machine. Otherwise, this file does nothing. A missing janusc is
# reported by janus_add_sources(), because a project without Janus sources needs none.

set(JANUS_JANUSC_EXECUTABLE "" CACHE FILEPATH "janusc to use instead of the package's own")
mark_as_advanced(JANUS_JANUSC_EXECUTABLE)

set(janus_needs_host_janusc FALSE)
if(NOT TARGET janus::janusc)
  if(JANUS_JANUSC_EXECUTABLE)
    add_executable(janus::janusc IMPORTED GLOBAL)
    set_target_properties(janus::janusc PROPERTIES IMPORTED_LOCATION "${JANUS_JANUSC_EXECUTABLE}")
  elseif(CMAKE_CROSSCOMPILING AND NOT CMAKE_CROSSCOMPILING_EMULATOR)
    set(janus_needs_host_janusc TRUE)
    # Generated code compiles only with the runtime of the same release.
    find_package(JanusTranspiler ${Janus_VERSION} EXACT CONFIG QUIET GLOBAL
      CMAKE_FIND_ROOT_PATH_BOTH)
    if(NOT TARGET janus::janusc)
      string(CONCAT janus_problem "Cross-compiling needs a janusc that runs on this machine. "
        "Install Janus ${Janus_VERSION} for it and pass -DJanusTranspiler_ROOT=<that prefix>, or "
        "name the program itself with -DJANUS_JANUSC_EXECUTABLE=<path>.")
      set_property(GLOBAL PROPERTY JANUS_janusc_PROBLEM "${janus_problem}")
    endif()
  endif()
endif()
