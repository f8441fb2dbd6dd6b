# Builds for Linux on aarch64 with Debian's cross compiler, and runs programs with qemu-user.
# JANUS_CROSS_LIBRARIES is a folder of unpacked arm64 packages; `./dev test arm` makes one.

set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_CXX_COMPILER aarch64-linux-gnu-g++)
include("${CMAKE_CURRENT_LIST_DIR}/arm_libraries.cmake")

set(library_path "${JANUS_CROSS_LIBRARIES}/usr/lib/aarch64-linux-gnu")
string(APPEND library_path ":${JANUS_CROSS_LIBRARIES}/lib/aarch64-linux-gnu")
# qemu's default CPU has pointer authentication, which is slow to emulate.
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64 -cpu neoverse-n1 -L /usr/aarch64-linux-gnu
  -E "LD_LIBRARY_PATH=${library_path}")

# The test of the demo takes the program as a single argument, so wrap qemu in a script.
list(JOIN CMAKE_CROSSCOMPILING_EMULATOR "' '" emulator)
file(CONFIGURE OUTPUT "${CMAKE_BINARY_DIR}/demo-in-qemu" @ONLY
  CONTENT "#!/bin/sh\nexec '@emulator@' '@CMAKE_BINARY_DIR@/bin/demo' \"$@\"\n")
file(CHMOD "${CMAKE_BINARY_DIR}/demo-in-qemu" PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)
