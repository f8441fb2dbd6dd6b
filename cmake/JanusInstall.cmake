# The install rules. Transpiler and Runtime are separate components with separate export sets,
# because a cross build takes them from two installations.

if(NOT JANUS_INSTALL)
  return()
endif()

include(CMakePackageConfigHelpers)
set(package_dir "${CMAKE_INSTALL_LIBDIR}/cmake/Janus")
set(transpiler_package_dir "${CMAKE_INSTALL_LIBDIR}/cmake/JanusTranspiler")

if(TARGET janusc)
  install(TARGETS janusc EXPORT JanusTranspilerTargets
    RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT Transpiler)
  install(TARGETS janus-lsp RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT Transpiler)
  install(FILES "${CMAKE_CURRENT_LIST_DIR}/package/janusc.1"
    DESTINATION "${CMAKE_INSTALL_MANDIR}/man1" COMPONENT Transpiler)
  install(FILES "${CMAKE_CURRENT_LIST_DIR}/package/janusc.bash" RENAME janusc
    DESTINATION "${CMAKE_INSTALL_DATADIR}/bash-completion/completions" COMPONENT Transpiler)
  install(DIRECTORY docs/ DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT Transpiler
    PATTERN site EXCLUDE)
  install(EXPORT JanusTranspilerTargets NAMESPACE janus::
    DESTINATION "${transpiler_package_dir}" COMPONENT Transpiler)
  configure_file("${CMAKE_CURRENT_LIST_DIR}/JanusTranspilerConfig.cmake.in"
    "${CMAKE_CURRENT_BINARY_DIR}/package/JanusTranspilerConfig.cmake" @ONLY)
  write_basic_package_version_file(
    "${CMAKE_CURRENT_BINARY_DIR}/package/JanusTranspilerConfigVersion.cmake"
    VERSION ${PROJECT_VERSION} COMPATIBILITY SameMinorVersion ARCH_INDEPENDENT)
  install(FILES
    "${CMAKE_CURRENT_BINARY_DIR}/package/JanusTranspilerConfig.cmake"
    "${CMAKE_CURRENT_BINARY_DIR}/package/JanusTranspilerConfigVersion.cmake"
    DESTINATION "${transpiler_package_dir}" COMPONENT Transpiler)
endif()

# Each component has its own export set, so that find_package(Janus) can load only some of them.
function(janus_install_library name target)
  install(TARGETS ${target} EXPORT janus_${name}_targets
    ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT Runtime)
  install(EXPORT janus_${name}_targets NAMESPACE janus::
    DESTINATION "${package_dir}" COMPONENT Runtime)
endfunction()

foreach(root IN LISTS JANUS_HEADER_ROOTS)
  install(DIRECTORY "${root}/" DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" COMPONENT Runtime
    FILES_MATCHING PATTERN *.hpp)
endforeach()

get_property(declared_components GLOBAL PROPERTY JANUS_DECLARED)
set(component_table "")
foreach(name IN LISTS declared_components)
  get_property(uses GLOBAL PROPERTY JANUS_${name}_USES)
  get_property(packages GLOBAL PROPERTY JANUS_${name}_PACKAGES)
  string(APPEND component_table
    "set(janus_${name}_uses ${uses})\nset(janus_${name}_packages ${packages})\n")
  if(TARGET janus_${name})
    janus_install_library(${name} janus_${name})
    foreach(package IN LISTS packages)
      janus_shared_version(version ${package})
      string(APPEND component_table "set(janus_built_with_${package} \"${version}\")\n")
    endforeach()
  endif()
endforeach()
if(TARGET janus_runtime)
  janus_install_library(runtime janus_all_components)
  install(DIRECTORY examples/deployment/monitoring
    DESTINATION "${CMAKE_INSTALL_DATADIR}/janus" COMPONENT Runtime)
endif()
if(TARGET janus-state)
  install(TARGETS janus-state RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT Runtime)
endif()
install(FILES "${CMAKE_CURRENT_BINARY_DIR}/package/toolchain-$<CONFIG>.txt"
  DESTINATION "${CMAKE_INSTALL_LIBDIR}/janus" RENAME toolchain.txt COMPONENT Runtime)
install(FILES runtime-lib/tools/gdb/debug_adapter.py
  DESTINATION "${CMAKE_INSTALL_LIBDIR}/janus" COMPONENT Runtime)

# A precompiled header is valid only where it was built, so it is created during installation.
# Packages skip this step and run the same command from their postinst script.
if(TARGET janus_precompiled)
  install(CODE "
    set(janusc \"\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}/janusc\")
    if(\"\$ENV{DESTDIR}\$ENV{JANUS_PACKAGING}\" STREQUAL \"\" AND EXISTS \"\${janusc}\")
      message(STATUS \"Precompiling the runtime's headers\")
      execute_process(COMMAND \"\${janusc}\" cache precompile)
    endif()" COMPONENT Runtime)
endif()

configure_package_config_file("${CMAKE_CURRENT_LIST_DIR}/JanusConfig.cmake.in"
  "${CMAKE_CURRENT_BINARY_DIR}/package/JanusConfig.cmake"
  INSTALL_DESTINATION "${package_dir}" NO_CHECK_REQUIRED_COMPONENTS_MACRO)
write_basic_package_version_file("${CMAKE_CURRENT_BINARY_DIR}/package/JanusConfigVersion.cmake"
  VERSION ${PROJECT_VERSION} COMPATIBILITY SameMajorVersion)
install(FILES
  "${CMAKE_CURRENT_BINARY_DIR}/package/JanusConfig.cmake"
  "${CMAKE_CURRENT_BINARY_DIR}/package/JanusConfigVersion.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/JanusAddGrafts.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/JanusAddProject.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/JanusAddSources.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/JanusCheckLinks.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/JanusCheckSymbols.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/JanusCompilers.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/JanusHostTranspiler.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/JanusPackages.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/no_gnu_unique.specs"
  DESTINATION "${package_dir}" COMPONENT Runtime)
install(FILES LICENSE DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT Runtime)
# The core contains libbacktrace, whose licence must accompany it. Its header begins with that text.
if(JANUS_BACKTRACE_OBJECTS)
  file(READ "${JANUS_BACKTRACE_INCLUDE}/backtrace.h" notice)
  string(FIND "${notice}" "*/" end)
  string(SUBSTRING "${notice}" 0 ${end} notice)
  string(REGEX REPLACE "^/[*] " "" notice "${notice}")
  file(WRITE "${JANUS_BACKTRACE_INCLUDE}/LICENSE.libbacktrace" "${notice}\n")
  install(FILES "${JANUS_BACKTRACE_INCLUDE}/LICENSE.libbacktrace"
    DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT Runtime)
endif()
