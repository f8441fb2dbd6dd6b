# Which C++ compilers take Janus's headers. Older ones fail deep inside of them.

# Sets `result` to what is wrong with the compiler of this project; empty: nothing. A compiler that
# is neither g++ nor clang may try.
function(janus_compiler_problem result)
  set(oldest_GNU 12)
  set(oldest_Clang 16) # 15 takes a panic to be in our headers
  set(oldest "${oldest_${CMAKE_CXX_COMPILER_ID}}")
  set(problem "")
  if(oldest AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS oldest)
    string(CONCAT problem
      "Janus needs g++ ${oldest_GNU} or clang ${oldest_Clang}, or newer ones; this project is "
      "compiled by ${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION} "
      "(${CMAKE_CXX_COMPILER}). Configure an empty build folder with a newer compiler: "
      "-DCMAKE_CXX_COMPILER=g++")
  endif()
  set(${result} "${problem}" PARENT_SCOPE)
endfunction()
