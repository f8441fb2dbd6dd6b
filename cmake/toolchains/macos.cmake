# Compiles for macOS on aarch64 with `zig c++`, which brings the headers of macOS and libc++.
# Nothing can be linked, because the other libraries are those for Linux; only their headers count.

set(CMAKE_SYSTEM_NAME Darwin)
set(CMAKE_SYSTEM_PROCESSOR arm64)
set(CMAKE_CXX_COMPILER "${JANUS_ZIG}" c++ -target aarch64-macos)
# Without optimisation, zig would add checks for undefined behaviour, which take time to compile.
set(CMAKE_CXX_FLAGS_INIT "-O0 -fno-sanitize=undefined")
set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
set(CMAKE_TRY_COMPILE_PLATFORM_VARIABLES JANUS_ZIG)
set(CMAKE_INSTALL_NAME_TOOL false)
include("${CMAKE_CURRENT_LIST_DIR}/arm_libraries.cmake")
