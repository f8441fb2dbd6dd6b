# The part of janus_add_sources() that applies janus.toml: its packages and its native code.
#
# * `janusc fetch --json` reads the file while CMake configures, so only janusc knows its rules.
# * Packages are compiled into the target itself. A library of their own would lose the grains that
#   no code names, and would have to be exported with the target.
# * Every module of a package has a rule, which writes empty files unless the target imports the
#   module. A new import therefore needs no new configuration.

include_guard(GLOBAL)

# Links libraries without target_link_libraries(), which refuses to mix its two signatures.
function(janus_link_libraries target scope)
  set_property(TARGET "${target}" APPEND PROPERTY LINK_LIBRARIES ${ARGN})
  if(scope STREQUAL "PUBLIC")
    set_property(TARGET "${target}" APPEND PROPERTY INTERFACE_LINK_LIBRARIES ${ARGN})
  endif()
endfunction()

# Sets `result` to the indexes of the array that the remaining arguments select in `json`.
function(janus_json_indexes result json)
  string(JSON count LENGTH "${json}" ${ARGN})
  set(indexes "")
  foreach(index RANGE ${count})
    list(APPEND indexes ${index})
  endforeach()
  list(POP_BACK indexes)
  set(${result} "${indexes}" PARENT_SCOPE)
endfunction()

# Sets `result` to the strings in the array `key` of a JSON object.
function(janus_json_strings result json key)
  janus_json_indexes(indexes "${json}" ${key})
  set(values "")
  foreach(index IN LISTS indexes)
    string(JSON value GET "${json}" ${key} ${index})
    list(APPEND values "${value}")
  endforeach()
  set(${result} "${values}" PARENT_SCOPE)
endfunction()

# Sets `result` to the folder of the janus.toml to apply, or to the empty string. `named` is the
# argument PROJECT.
function(janus_find_project result named)
  set(${result} "" PARENT_SCOPE)
  if(named STREQUAL "NONE")
    return()
  elseif(NOT named STREQUAL "")
    get_filename_component(named "${named}" ABSOLUTE)
    set(${result} "${named}" PARENT_SCOPE)
    return()
  endif()
  set(folder "${CMAKE_CURRENT_SOURCE_DIR}")
  while(NOT EXISTS "${folder}/janus.toml")
    cmake_path(IS_PREFIX folder "${PROJECT_SOURCE_DIR}" is_top)
    if(is_top)
      return()
    endif()
    cmake_path(GET folder PARENT_PATH folder)
  endwhile()
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${folder}/janus.toml")
  # A file that adds nothing must not need janusc, which may be built only later.
  file(READ "${folder}/janus.toml" text)
  set(additions "package|dependencies|link|pkg_config|include|sources|defines")
  set(key "\n([^#\n]*[[{,. \t\"'])?")
  set(end "[\"']?[ \t]*[]=.]")
  if("\n${text}" MATCHES "${key}(project|package)${end}" AND
     "\n${text}" MATCHES "${key}(${additions})${end}")
    set(${result} "${folder}" PARENT_SCOPE)
  endif()
endfunction()

# Fetches the packages of the project in `folder`, and sets `result` to their description.
function(janus_fetch_packages result target folder)
  get_target_property(is_built janus::janusc IMPORTED)
  if(NOT is_built)
    message(FATAL_ERROR "janus_add_sources(${target}): janusc must read ${folder}/janus.toml now, "
      "but this project builds janusc only later. Name one with -DJANUS_JANUSC_EXECUTABLE=<path>, "
      "or pass PROJECT NONE to ignore the file.")
  endif()
  get_target_property(janusc janus::janusc LOCATION)
  execute_process(COMMAND "${janusc}" fetch --json "${folder}"
    OUTPUT_VARIABLE packages RESULT_VARIABLE code)
  if(NOT code EQUAL 0)
    message(FATAL_ERROR "janus_add_sources(${target}): cannot use ${folder}/janus.toml; see above")
  endif()
  set(${result} "${packages}" PARENT_SCOPE)
endfunction()

# Sets `files_result` to the Janus files of all packages, and `modules_result` to their paths in
# the output folder, such as geo/shapes.jan.
function(janus_package_modules files_result modules_result packages)
  set(files "")
  set(modules "")
  janus_json_indexes(indexes "${packages}")
  foreach(index IN LISTS indexes)
    string(JSON package GET "${packages}" ${index})
    string(JSON folder GET "${package}" folder)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${folder}/janus.toml")
    janus_json_indexes(positions "${package}" modules)
    if(NOT positions STREQUAL "")
      file(GLOB_RECURSE watched CONFIGURE_DEPENDS "${folder}/*.jan")
    endif()
    foreach(position IN LISTS positions)
      string(JSON file GET "${package}" modules ${position} file)
      string(JSON module GET "${package}" modules ${position} path)
      list(APPEND files "${file}")
      list(APPEND modules "${module}.jan")
    endforeach()
  endforeach()
  set(${files_result} "${files}" PARENT_SCOPE)
  set(${modules_result} "${modules}" PARENT_SCOPE)
endfunction()

# Links the `link` and `pkg_config` of one package. `shared_folders` are the project's. Sets
# `result` to the libraries outside the system's folders.
function(janus_add_native_libraries result target scope package shared_folders)
  set(libraries "")
  string(JSON folder GET "${package}" folder)
  janus_json_strings(folders "${package}" link_folders)
  janus_json_strings(names "${package}" link)
  foreach(name IN LISTS names)
    set(library "${name}")
    if(NOT IS_ABSOLUTE "${name}")
      set(library library-NOTFOUND)
      find_library(library "${name}" PATHS ${folders} ${shared_folders}
        NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH NO_CACHE)
      find_library(library "${name}" PATHS ${CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES} NO_CACHE)
    endif()
    if(NOT library)
      message(FATAL_ERROR "${folder}/janus.toml: the library '${name}' was not found; install its "
        "development package, or add its folder to 'link_folders'")
    endif()
    list(APPEND libraries "${library}")
  endforeach()

  janus_json_strings(wanted "${package}" pkg_config)
  if(wanted)
    find_package(PkgConfig REQUIRED)
    string(REPLACE " " "" wanted "${wanted}")
    string(MAKE_C_IDENTIFIER "janus_pc_${wanted}" found)
    unset(${found}_FOUND CACHE) # Otherwise CMake would keep the flags of its first configuration.
    pkg_check_modules(${found} REQUIRED ${wanted})
    list(FILTER ${found}_CFLAGS_OTHER EXCLUDE REGEX "^-std=")
    target_include_directories("${target}" SYSTEM ${scope} ${${found}_INCLUDE_DIRS})
    target_compile_options("${target}" ${scope} ${${found}_CFLAGS_OTHER})
    target_link_options("${target}" ${scope} ${${found}_LDFLAGS_OTHER})
    list(APPEND libraries ${${found}_LINK_LIBRARIES})
  endif()
  janus_link_libraries("${target}" ${scope} ${libraries})

  set(own "")
  foreach(library IN LISTS libraries)
    cmake_path(GET library PARENT_PATH parent)
    if(IS_ABSOLUTE "${library}" AND NOT parent IN_LIST CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES)
      file(REAL_PATH "${library}" library)
      list(APPEND own "${library}")
    endif()
  endforeach()
  set(${result} "${own}" PARENT_SCOPE)
endfunction()

# Makes the build fail if two packages define a symbol. `owners` has the package of each library.
function(janus_check_symbols target libraries owners sources)
  list(TRANSFORM sources REPLACE ".*/" "")
  list(TRANSFORM sources REPLACE "[^A-Za-z0-9_]" ".")
  list(JOIN sources "|" names)
  set(when TARGET "${target}" PRE_LINK)
  get_target_property(type "${target}" TYPE)
  get_target_property(folder "${target}" SOURCE_DIR)
  # CMake cannot add a command to these targets.
  if(type STREQUAL "OBJECT_LIBRARY" OR NOT folder STREQUAL CMAKE_CURRENT_SOURCE_DIR)
    if(NOT TARGET "${target}_symbols")
      add_custom_target("${target}_symbols" ALL)
      add_dependencies("${target}_symbols" "${target}")
    endif()
    set(when TARGET "${target}_symbols" POST_BUILD)
  endif()
  add_custom_command(${when} VERBATIM COMMAND "${CMAKE_COMMAND}" "-DNM=${CMAKE_NM}"
    "-DLIBRARIES=${libraries}" "-DPACKAGES=${owners}"
    "-DOBJECTS=$<FILTER:$<TARGET_OBJECTS:${target}>,INCLUDE,/(${names})[.]o$>"
    -P "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/JanusCheckSymbols.cmake")
endfunction()

# Adds the C and C++ code of the project and of all its packages to a target.
function(janus_add_native_code target scope packages)
  set(all_sources "")
  set(libraries "")
  set(owners "")
  set(native_packages 0)
  janus_json_indexes(indexes "${packages}")
  foreach(index IN LISTS indexes)
    string(JSON package GET "${packages}" ${index})
    if(index EQUAL 0)
      janus_json_strings(shared_folders "${package}" link_folders)
    endif()
    janus_json_strings(sources "${package}" sources)
    janus_json_strings(includes "${package}" include)
    janus_json_strings(defines "${package}" defines)
    foreach(source IN LISTS sources)
      if(source MATCHES "\\.c$" AND NOT CMAKE_C_COMPILER_LOADED)
        message(FATAL_ERROR "janus_add_sources(${target}): janus.toml names ${source}; add C to "
          "the LANGUAGES of project()")
      endif()
      # A source searches its own package's folders before those of the target.
      set_source_files_properties("${source}" PROPERTIES
        INCLUDE_DIRECTORIES "${includes}" SKIP_UNITY_BUILD_INCLUSION ON)
      target_sources("${target}" PRIVATE "${source}")
    endforeach()
    foreach(include IN LISTS includes)
      target_include_directories("${target}" ${scope} "$<BUILD_INTERFACE:${include}>")
    endforeach()
    target_compile_definitions("${target}" ${scope} ${defines})
    janus_add_native_libraries(own "${target}" ${scope} "${package}" "${shared_folders}")
    list(APPEND all_sources ${sources})
    foreach(library IN LISTS own)
      list(APPEND libraries "${library}")
      list(APPEND owners ${index})
    endforeach()
    if(own OR sources)
      math(EXPR native_packages "${native_packages} + 1")
    endif()
  endforeach()
  if(native_packages GREATER 1)
    janus_check_symbols("${target}" "${libraries}" "${owners}" "${all_sources}")
  endif()
endfunction()
