# Warnings for our own targets. Users' targets and generated code in them are left to the user.

function(janus_set_warnings target)
  target_compile_options(${target} PRIVATE -Wall -Wextra -Wpedantic -Wconversion -Wshadow)
  # clang 19 blames std::stable_sort for what g++ 12's library does inside of it.
  target_compile_options(${target} PRIVATE
    $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>)
  # Optimising, g++ 12 sees overlaps and overruns in std::string that cannot be (GCC bug 105651).
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    target_compile_options(${target} PRIVATE -Wno-restrict -Wno-array-bounds -Wno-stringop-overread)
  endif()
  # Asio has fences, which g++'s thread sanitizer does not see. What crosses its queue is under a
  # mutex too, so nothing is missed.
  if(JANUS_SANITIZE MATCHES "thread")
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
  endif()
  if(JANUS_WERROR)
    target_compile_options(${target} PRIVATE -Werror)
  endif()
endfunction()
