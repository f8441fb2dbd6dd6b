# janus_add_option_owners(<target>): gathers the file options.def of every component into a source
# of the core, so that a program can name the component of an option that it was built without.
function(janus_add_option_owners target)
  file(GLOB_RECURSE lists CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/runtime-lib/*/options.def")
  set(calls "")
  foreach(path IN LISTS lists)
    string(REGEX REPLACE "(/src)?/options.def$" "" folder "${path}")
    cmake_path(GET folder FILENAME component)
    string(APPEND calls "    add(\"${component}\", {\n#include \"${path}\"\n    });\n")
  endforeach()
  set(source "${CMAKE_CURRENT_BINARY_DIR}/owned_options.cpp")
  file(CONFIGURE OUTPUT "${source}" @ONLY CONTENT [[
#include "node/absent_options.hpp"

std::vector<janus::detail::OwnedOption> janus::detail::owned_options()
{
    std::vector<OwnedOption> all;
    auto const add = [&all](std::string_view component, std::initializer_list<OwnedOption> list) {
        for (OwnedOption const& option : list) {
            all.emplace_back(option).component = component;
        }
    };
@calls@    return all;
}
]])
  target_sources(${target} PRIVATE "${source}")
endfunction()
