# Writes lib/janus/toolchain.txt, which tells `janusc run` how to build a program. Each line is an
# entry `key value`. A relative path is relative to the file's own folder. janusc finds the file
# relative to its own executable (JANUS_TOOLCHAIN_FILE), so an installation can be moved.
#
#   compiler   the C++ compiler
#   quick      a faster, compatible compiler, used for unoptimised builds if it is installed
#   format     `mach-o` for the linker of macOS; without this entry, the format is ELF
#   include    a folder of the runtime's headers; programs are rebuilt when a header changes
#   system     an additional folder of headers
#   flag       a flag for compiling and linking
#   component  a component of the runtime, to which the entries up to the next component belong
#   linked     `on_demand` if only the programs that use the component are linked with it
#   link       an argument for the linker, in order; the first file of a component is its archive
#   embed      like `link`, but an optimised build prefers the archive next to this library
#   optimised  like `link`, but only for an optimised build
#   static     like `link`, but only for `janusc build --static`

# clang keeps instantiated templates in a precompiled header, g++ does not.
find_program(JANUS_QUICK_COMPILER clang++-22 DOC "Faster compiler for `janusc run`, or OFF")

# Sets `result` to the archives that a static OpenSSL needs, as its pkg-config file names them.
# Debian 13's needs zstd, for example.
function(janus_static_dependencies result)
  cmake_path(GET OPENSSL_CRYPTO_LIBRARY PARENT_PATH folder)
  set(line "")
  if(EXISTS "${folder}/pkgconfig/libcrypto.pc")
    file(STRINGS "${folder}/pkgconfig/libcrypto.pc" line REGEX "^Libs.private:")
  endif()
  string(REGEX MATCHALL " -l[^ ]+" libraries "${line}")
  list(FILTER libraries EXCLUDE REGEX "^ -l(dl|pthread|atomic)$") # The compiler finds these.
  list(TRANSFORM libraries REPLACE "^ -l(.+)" "${folder}/lib\\1.a")
  set(${result} "${libraries}" PARENT_SCOPE)
endfunction()

# Sets `result` to the entries for a library of janus_find_plain_library(). The library is embedded,
# so that a built program needs no further package.
function(janus_plain_library_entries result package)
  set(text "\nembed ${${package}_LIBRARY}")
  cmake_path(GET ${package}_LIBRARY PARENT_PATH folder)
  list(GET janus_files_${package} 1 name)
  set(abseil "")
  if(EXISTS "${folder}/pkgconfig/${name}.pc" AND EXISTS "${folder}/lib${name}.a")
    file(STRINGS "${folder}/pkgconfig/${name}.pc" abseil REGEX "^Requires.*absl_")
  endif()
  # Since 2023, RE2 needs dozens of Abseil's archives. The linker finds their order in a group.
  if(abseil AND NOT APPLE)
    file(GLOB archives "${folder}/libabsl_*.a")
    foreach(item -Wl,--start-group ${archives} -Wl,--end-group)
      string(APPEND text "\noptimised ${item}")
    endforeach()
  endif()
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

# Sets `result` to the entries that link a component, whose archive is in `folder`.
function(janus_component_entries result name folder)
  set(text "\ncomponent ${name}")
  get_property(is_on_demand GLOBAL PROPERTY JANUS_${name}_ON_DEMAND)
  if(is_on_demand)
    string(APPEND text "\nlinked on_demand")
  endif()
  string(APPEND text "\nlink ${folder}/$<TARGET_FILE_NAME:janus_${name}>")
  get_property(symbols TARGET janus_${name} PROPERTY JANUS_SYMBOLS)
  foreach(symbol IN LISTS symbols)
    string(APPEND text "\nlink -Wl,-u,${symbol}")
  endforeach()
  get_property(libraries GLOBAL PROPERTY JANUS_${name}_LIBRARIES)
  foreach(library IN LISTS libraries)
    if(library MATCHES "^absl::") # Each version of Abseil has another name for its shared library.
      string(APPEND text "\nembed $<TARGET_LINKER_FILE:${library}>")
    elseif(library MATCHES "^janus_external::(.+)")
      janus_plain_library_entries(entries ${CMAKE_MATCH_1})
      string(APPEND text "${entries}")
    elseif(library MATCHES "::")
      string(APPEND text "\nlink $<TARGET_LINKER_FILE:${library}>")
    else()
      string(APPEND text "\nlink -l${library}")
    endif()
  endforeach()
  if(OpenSSL::Crypto IN_LIST libraries)
    janus_static_dependencies(archives)
    foreach(archive IN LISTS archives)
      string(APPEND text "\nstatic ${archive}")
    endforeach()
  endif()
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

# Writes one toolchain file. `include` and `archives` are the folders of the runtime's files.
function(janus_write_toolchain path include archives)
  set(lines "compiler ${CMAKE_CXX_COMPILER}" "flag -std=c++23" "flag -pthread"
    "flag -ffp-contract=off" "flag -fno-finite-loops")
  if(APPLE)
    list(APPEND lines "format mach-o")
  endif()
  if(JANUS_SANITIZE)
    list(APPEND lines "flag -fsanitize=${JANUS_SANITIZE}" "flag -fno-omit-frame-pointer")
    if(JANUS_SANITIZE MATCHES "undefined")
      list(APPEND lines "flag -fno-sanitize-recover=undefined")
    endif()
  elseif(JANUS_QUICK_COMPILER AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_CROSSCOMPILING)
    list(APPEND lines "quick ${JANUS_QUICK_COMPILER}")
  endif()
  list(APPEND lines "include ${include}")
  # Omit /usr/include, because compilers search it anyway and naming it breaks #include_next.
  set(boost "$<TARGET_PROPERTY:Boost::headers,INTERFACE_INCLUDE_DIRECTORIES>")
  set(boost "$<FILTER:${boost},EXCLUDE,^/usr/include$>")
  list(JOIN lines "\n" text)
  string(APPEND text "$<$<BOOL:${boost}>:\nsystem $<JOIN:${boost},\nsystem >>")
  get_property(components GLOBAL PROPERTY JANUS_BUILT)
  list(REVERSE components)
  foreach(name IN LISTS components)
    janus_component_entries(entries ${name} "${archives}")
    string(APPEND text "${entries}")
  endforeach()
  file(GENERATE OUTPUT "${path}" CONTENT "${text}\n")
endfunction()

# Writes the file for the build tree and the one to install.
function(janus_write_toolchains)
  set(lib_dir "${JANUS_BUILD_TREE}/${CMAKE_INSTALL_LIBDIR}/janus")
  janus_write_toolchain("${lib_dir}/toolchain.txt"
    "${JANUS_INCLUDE_FOLDER}" "$<TARGET_FILE_DIR:janus_core>")
  file(RELATIVE_PATH include "/${CMAKE_INSTALL_LIBDIR}/janus" "/${CMAKE_INSTALL_INCLUDEDIR}")
  janus_write_toolchain("${PROJECT_BINARY_DIR}/package/toolchain-$<CONFIG>.txt" "${include}" ..)
endfunction()
