# Keeps the runtime's copies of Boost, fmt, CLI11 and toml++ apart from those of an application.

# A subproject inherits the macros of its parent, such as BOOST_ASIO_DISABLE_THREADS. This function
# gives them a prefix, which unlike a removal also works inside of a generator expression.
function(janus_ignore_library_settings)
  set(library "(BOOST|FMT|CLI11|TOML)_")
  get_directory_property(macros COMPILE_DEFINITIONS)
  string(REGEX REPLACE "(^|[;:,]|-D)${library}" "\\1JANUS_IGNORED_\\2_" macros "${macros}")
  set_property(DIRECTORY PROPERTY COMPILE_DEFINITIONS "${macros}")

  get_directory_property(options COMPILE_OPTIONS)
  string(REGEX REPLACE "-D[ ;]*${library}" "-DJANUS_IGNORED_\\1_" options "${options}")
  set_property(DIRECTORY PROPERTY COMPILE_OPTIONS "${options}")

  get_directory_property(variables VARIABLES)
  list(FILTER variables INCLUDE REGEX "^CMAKE_CXX_FLAGS")
  foreach(name IN LISTS variables)
    string(REGEX REPLACE "-D *${library}" "-DJANUS_IGNORED_\\1_" flags "${${name}}")
    set(${name} "${flags}" PARENT_SCOPE)
  endforeach()
endfunction()

# Makes a target's objects hold machine code, because objcopy cannot rename symbols in LTO objects.
function(janus_disable_lto target)
  target_compile_options(${target} PRIVATE -fno-lto)
endfunction()

# Renames the symbols of the libraries whenever the archive of a target has been made.
function(janus_rename_library_symbols target)
  set(script "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/rename_symbols.sh")
  janus_disable_lto(${target})
  # A mangled name has its length before it. Boost also has some names outside of its namespace.
  set(pattern "[0-9]boost|boost_asio_|^_?asio_|4mpl_|3fmt|3CLI|4toml")
  add_custom_command(TARGET ${target} POST_BUILD
    COMMAND sh "${script}" "${CMAKE_NM}" "${CMAKE_OBJCOPY}" "$<TARGET_FILE:${target}>" "${pattern}"
    VERBATIM)
endfunction()
