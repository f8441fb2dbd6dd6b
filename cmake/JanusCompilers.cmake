# Checks the version of the C++ compiler, because older ones fail with obscure errors in our
# headers.

# Sets `result` to an error message if this project's compiler is too old, and otherwise to an empty
# string. Compilers other than g++ and clang are always accepted.
function(janus_compiler_problem result)
  set(oldest_GNU 16)
  set(oldest_Clang 20)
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
