# Builds for Linux on aarch64 with clang, and runs programs with qemu-user.
# JANUS_CROSS_LIBRARIES is a folder of unpacked arm64 packages; `./dev test arm` makes one. Beside
# it, the folder `gcc` has the libraries of g++ 16, because Debian's cross compiler is too old.

set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
include("${CMAKE_CURRENT_LIST_DIR}/clang.cmake")
set(CMAKE_CXX_COMPILER_TARGET aarch64-linux-gnu)
file(GLOB gcc_folder "${JANUS_CROSS_LIBRARIES}/../gcc/lib/gcc/aarch64-conda-linux-gnu/*")
set(CMAKE_CXX_FLAGS_INIT "--gcc-install-dir=${gcc_folder}")
# The linker gets no sysroot, because Debian's libc.so names its files by their full paths.
set(CMAKE_SYSROOT_COMPILE /usr/aarch64-linux-gnu)
foreach(kind EXE SHARED MODULE)
  set(CMAKE_${kind}_LINKER_FLAGS_INIT "-B/usr/aarch64-linux-gnu/lib -L/usr/aarch64-linux-gnu/lib")
endforeach()
include("${CMAKE_CURRENT_LIST_DIR}/arm_libraries.cmake")

set(library_path "${gcc_folder}:${JANUS_CROSS_LIBRARIES}/usr/lib/aarch64-linux-gnu")
string(APPEND library_path ":${JANUS_CROSS_LIBRARIES}/lib/aarch64-linux-gnu")
# qemu's default CPU has pointer authentication, which is slow to emulate.
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64 -cpu neoverse-n1 -L /usr/aarch64-linux-gnu
  -E "LD_LIBRARY_PATH=${library_path}")

# The test of the demo takes the program as a single argument, so wrap qemu in a script.
list(JOIN CMAKE_CROSSCOMPILING_EMULATOR "' '" emulator)
file(CONFIGURE OUTPUT "${CMAKE_BINARY_DIR}/demo-in-qemu" @ONLY
  CONTENT "#!/bin/sh\nexec '@emulator@' '@CMAKE_BINARY_DIR@/bin/demo' \"$@\"\n")
file(CHMOD "${CMAKE_BINARY_DIR}/demo-in-qemu" PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)
