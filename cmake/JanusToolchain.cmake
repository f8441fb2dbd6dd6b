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
#   link       an argument for the linker, in order; the runtime is the first file
#   embed      like `link`, but an optimised build prefers the archive next to this library
#   static     like `link`, but only for `janusc build --static`

# clang keeps instantiated templates in a precompiled header, g++ does not.
find_program(JANUS_QUICK_COMPILER clang++-19 DOC "Faster compiler for `janusc run`, or OFF")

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

# Writes one toolchain file. `include` and `archive` locate the runtime's headers and library.
function(janus_write_toolchain path include archive)
  set(libraries ${ARGN})
  set(lines "compiler ${CMAKE_CXX_COMPILER}" "flag -std=c++20" "flag -pthread"
    "flag -ffp-contract=off")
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
  list(APPEND lines "include ${include}" "link ${archive}")
  # Omit /usr/include, because compilers search it anyway and naming it breaks #include_next.
  set(boost "$<TARGET_PROPERTY:Boost::headers,INTERFACE_INCLUDE_DIRECTORIES>")
  set(boost "$<FILTER:${boost},EXCLUDE,^/usr/include$>")
  list(JOIN lines "\n" text)
  string(APPEND text "$<$<BOOL:${boost}>:\nsystem $<JOIN:${boost},\nsystem >>")
  foreach(library IN LISTS libraries)
    string(APPEND text "\nlink $<TARGET_LINKER_FILE:${library}>")
  endforeach()
  string(APPEND text "\nembed $<TARGET_LINKER_FILE:absl::time_zone>")
  foreach(flag IN LISTS JANUS_COMPONENT_FLAGS)
    string(APPEND text "\nlink ${flag}")
  endforeach()
  janus_static_dependencies(archives)
  foreach(archive IN LISTS archives)
    string(APPEND text "\nstatic ${archive}")
  endforeach()
  foreach(name IN LISTS JANUS_BACKTRACE_LIBRARY CMAKE_DL_LIBS)
    string(APPEND text "\nlink -l${name}")
  endforeach()
  file(GENERATE OUTPUT "${path}" CONTENT "${text}\n")
endfunction()

# Writes the file for the build tree and the one to install.
function(janus_write_toolchains runtime)
  set(libraries ${ARGN})
  set(lib_dir "${JANUS_BUILD_TREE}/${CMAKE_INSTALL_LIBDIR}/janus")
  janus_write_toolchain("${lib_dir}/toolchain.txt"
    "${PROJECT_SOURCE_DIR}/runtime-lib/include" "$<TARGET_FILE:${runtime}>" ${libraries})
  file(RELATIVE_PATH include "/${CMAKE_INSTALL_LIBDIR}/janus" "/${CMAKE_INSTALL_INCLUDEDIR}")
  janus_write_toolchain("${PROJECT_BINARY_DIR}/package/toolchain-$<CONFIG>.txt"
    "${include}" "../$<TARGET_FILE_NAME:${runtime}>" ${libraries})
endfunction()
