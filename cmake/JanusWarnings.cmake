# Enables warnings for our own targets. Users choose the warnings for their targets themselves.

function(janus_set_warnings target)
  target_compile_options(${target} PRIVATE -Wall -Wextra -Wpedantic -Wconversion -Wshadow)
  # clang 19 warns about deprecated calls inside the std::stable_sort of g++ 12's library.
  target_compile_options(${target} PRIVATE
    $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>)
  # When optimising, g++ 12 reports impossible overlaps and overruns in std::string (GCC bug
  # 105651).
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    target_compile_options(${target} PRIVATE -Wno-restrict -Wno-array-bounds -Wno-stringop-overread)
  endif()
  # g++ warns that its thread sanitizer does not model Asio's fences. The warning is harmless,
  # because a mutex also protects everything that passes through Asio's queue.
  if(JANUS_SANITIZE MATCHES "thread")
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
  endif()
  if(JANUS_WERROR)
    target_compile_options(${target} PRIVATE -Werror)
  endif()
endfunction()
