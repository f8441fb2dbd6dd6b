# Defines SQLite3::SQLite3 after find_package(SQLite3). Older versions of CMake know only the name
# SQLite::SQLite3, which newer ones deprecate. An alias would not do, because the installed package
# would then name the original target, and may be used with another version of CMake.

if(NOT TARGET SQLite3::SQLite3)
  add_library(SQLite3::SQLite3 UNKNOWN IMPORTED)
  set_target_properties(SQLite3::SQLite3 PROPERTIES
    IMPORTED_LOCATION "${SQLite3_LIBRARIES}"
    INTERFACE_INCLUDE_DIRECTORIES "${SQLite3_INCLUDE_DIRS}")
endif()
