# The libraries that Janus is built with. `./dev` installs them from cmake/dev/setup.sh.

# janus_require(<name> <find_package arguments>... PACKAGES <apt> <dnf> <pacman>)
# Finds a library, or stops with the name of the package that provides it.
macro(janus_require name)
  cmake_parse_arguments(required "" "" PACKAGES ${ARGN})
  find_package(${name} ${required_UNPARSED_ARGUMENTS})
  if(NOT ${name}_FOUND)
    list(POP_FRONT required_PACKAGES required_apt required_dnf required_pacman)
    message(FATAL_ERROR "Janus needs ${name}, which is missing or too old. Install it with one of\n"
      "  apt-get install ${required_apt}\n"
      "  dnf install ${required_dnf}\n"
      "  pacman -S ${required_pacman}\n"
      "or pass its location with -D${name}_ROOT=FOLDER.")
  endif()
endmacro()

set(THREADS_PREFER_PTHREAD_FLAG ON)
find_package(Threads REQUIRED)
janus_require(Boost 1.81 CONFIG COMPONENTS headers
  PACKAGES "libboost-dev (libboost1.81-dev on Debian 12)" boost-devel boost)
if(JANUS_BUILD_TESTS OR JANUS_BUILD_EXAMPLES)
  janus_require(Boost 1.81 CONFIG COMPONENTS serialization PACKAGES
    "libboost-serialization-dev (libboost-serialization1.81-dev on Debian 12)" boost-devel boost)
endif()
janus_require(SQLite3 3.40 PACKAGES libsqlite3-dev sqlite-devel sqlite)
include(JanusSqliteTarget)
janus_require(PostgreSQL 14 PACKAGES libpq-dev libpq-devel postgresql-libs)
janus_require(OpenSSL 3 PACKAGES libssl-dev openssl-devel openssl)
janus_require(ZLIB PACKAGES zlib1g-dev zlib-devel zlib)
janus_require(absl CONFIG PACKAGES libabsl-dev abseil-cpp-devel abseil-cpp)
janus_require(fmt 9 CONFIG PACKAGES libfmt-dev fmt-devel fmt)
janus_require(CLI11 2.1 CONFIG PACKAGES libcli11-dev cli11-devel cli11)
janus_require(tomlplusplus 3.3 CONFIG
  PACKAGES libtomlplusplus-dev tomlplusplus-devel tomlplusplus)
janus_require(cmark MODULE PACKAGES libcmark-dev cmark-devel cmark)
# Asking for 3.2 would refuse PEGTL 4, because the package accepts only its own major version.
janus_require(pegtl CONFIG PACKAGES tao-pegtl-dev PEGTL-devel pegtl)
if(pegtl_VERSION VERSION_LESS 3.2)
  message(FATAL_ERROR "Janus needs PEGTL 3.2 or later, but found ${pegtl_VERSION} in ${pegtl_DIR}")
endif()

# gcc ships libbacktrace, which finds the source locations of a backtrace. Every compiler can link
# the library, but only gcc finds its header. Without it, a backtrace shows only function names.
if(NOT CMAKE_CROSSCOMPILING)
  find_program(JANUS_GCC NAMES g++)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  set(JANUS_GCC "${CMAKE_CXX_COMPILER}")
endif()
if(JANUS_GCC)
  execute_process(COMMAND "${JANUS_GCC}" -print-file-name=include
    OUTPUT_VARIABLE gcc_include OUTPUT_STRIP_TRAILING_WHITESPACE)
  execute_process(COMMAND "${JANUS_GCC}" -print-file-name=libbacktrace.a
    OUTPUT_VARIABLE gcc_backtrace OUTPUT_STRIP_TRAILING_WHITESPACE)
  if(EXISTS "${gcc_include}/backtrace.h" AND EXISTS "${gcc_backtrace}")
    # Copy only this header, because the others in its folder work only with gcc.
    set(JANUS_BACKTRACE_INCLUDE "${CMAKE_BINARY_DIR}/backtrace")
    configure_file("${gcc_include}/backtrace.h" "${JANUS_BACKTRACE_INCLUDE}/backtrace.h" COPYONLY)
    set(JANUS_BACKTRACE_LIBRARY backtrace)
  endif()
endif()
