# Finds cmark, which renders the Markdown of `janusc doc`, and defines the target cmark::cmark.
# Debian's own package file is not used, because it fails unless the program `cmark` is installed
# too. The static library is preferred, so that janusc needs no further library at run time.

find_path(cmark_INCLUDE_DIR cmark.h)
find_library(cmark_LIBRARY NAMES libcmark.a cmark)
include(FindPackageHandleStandardArgs)
find_package_handle_standard_args(cmark REQUIRED_VARS cmark_LIBRARY cmark_INCLUDE_DIR)

if(cmark_FOUND AND NOT TARGET cmark::cmark)
  add_library(cmark::cmark UNKNOWN IMPORTED)
  set_target_properties(cmark::cmark PROPERTIES
    IMPORTED_LOCATION "${cmark_LIBRARY}" INTERFACE_INCLUDE_DIRECTORIES "${cmark_INCLUDE_DIR}")
endif()
