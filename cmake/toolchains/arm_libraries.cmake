# Finds libraries only among the Debian packages for arm64 in the folder JANUS_CROSS_LIBRARIES.

set(CMAKE_LIBRARY_ARCHITECTURE aarch64-linux-gnu)
set(CMAKE_FIND_ROOT_PATH "${JANUS_CROSS_LIBRARIES}")
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
# OpenSSL's configuration header is in a folder of the architecture.
set(CMAKE_CXX_STANDARD_INCLUDE_DIRECTORIES "${JANUS_CROSS_LIBRARIES}/usr/include/aarch64-linux-gnu")
