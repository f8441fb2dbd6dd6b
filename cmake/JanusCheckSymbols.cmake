# A script that fails if two packages define the same symbol, as janusc does for its own builds.
# NM is the tool, LIBRARIES lists files, PACKAGES has the package of each, and OBJECTS lists the
# objects of the packages' sources. CMake does not tell their packages, so each counts as its own.

cmake_minimum_required(VERSION 4.4)

set(files ${LIBRARIES} ${OBJECTS})
set(owners ${PACKAGES} ${OBJECTS})
set(seen "")
foreach(file owner IN ZIP_LISTS files owners)
  if(file IN_LIST seen)
    continue()
  endif()
  list(APPEND seen "${file}")
  set(options -DgP)
  if(file MATCHES "\\.[ao]$")
    set(options -gP)
  endif()
  execute_process(COMMAND "${NM}" ${options} "${file}" OUTPUT_VARIABLE table ERROR_QUIET)
  string(REGEX MATCHALL "[A-Za-z0-9_.@]+ [TDBR] " symbols "${table}")
  list(TRANSFORM symbols REPLACE "[@ ].*" "")
  list(FILTER symbols EXCLUDE REGEX "^(main|_+(init|fini|etext|edata|end|bss_start|bss_end)_*)$")
  foreach(symbol IN LISTS symbols)
    if(NOT DEFINED owner_of_${symbol})
      set(owner_of_${symbol} "${owner}")
      set(file_of_${symbol} "${file}")
    elseif(NOT owner_of_${symbol} STREQUAL owner)
      message(FATAL_ERROR "'${file_of_${symbol}}' and '${file}' both define `${symbol}`; link one "
        "copy from a package that both depend on, or rename the symbol")
    endif()
  endforeach()
endforeach()
