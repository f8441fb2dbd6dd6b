# cmake -DTEMPLATES=<folder> -DPATTERN=<glob> -DHEADER=<layer/file.hpp> -DOUTPUT=<file.cpp> \
#   -P EmbedTemplates.cmake
#
# Turns the files of a folder into string literals, so that janusc needs no data files and is
# relocatable. HEADER declares the generated functions, and so chooses their namespace.

cmake_minimum_required(VERSION 4.4)

# The standard promises 65,536 characters per literal; we stay far below that for other tools.
set(piece_length_max 8192)

# Sets `result` to adjacent raw string literals that together contain `text`. Each literal ends at a
# line break, so that no multi-byte character is split.
function(spell_text result text)
  set(literals "")
  string(LENGTH "${text}" left)
  while(left GREATER piece_length_max)
    string(SUBSTRING "${text}" 0 ${piece_length_max} piece)
    string(FIND "${piece}" "\n" line_end REVERSE)
    if(line_end EQUAL -1)
      message(FATAL_ERROR "a template has a line longer than ${piece_length_max} bytes")
    endif()
    math(EXPR line_end "${line_end} + 1")
    string(SUBSTRING "${piece}" 0 ${line_end} piece)
    string(SUBSTRING "${text}" ${line_end} -1 text)
    string(LENGTH "${text}" left)
    string(APPEND literals "R\"JANUS(${piece})JANUS\"\n")
  endwhile()
  set(${result} "${literals}R\"JANUS(${text})JANUS\"" PARENT_SCOPE)
endfunction()

set(transpiler "${CMAKE_CURRENT_LIST_DIR}/../transpiler")
file(GLOB header "${transpiler}/${HEADER}" "${transpiler}/tools/${HEADER}")
file(STRINGS "${header}" opening REGEX "^namespace janus::")
string(REGEX REPLACE "^namespace janus::([a-z_:]+).*" "\\1" layer "${opening}")
file(GLOB_RECURSE paths LIST_DIRECTORIES false "${TEMPLATES}/${PATTERN}")
list(SORT paths)
set(count 0)
set(names "")
set(texts "")
foreach(path IN LISTS paths)
  file(RELATIVE_PATH name "${TEMPLATES}" "${path}")
  file(READ "${path}" text)
  string(FIND "${text}" ")JANUS\"" terminator)
  if(NOT terminator EQUAL -1)
    message(FATAL_ERROR "${path} contains the end of a raw string: )JANUS\"")
  endif()
  spell_text(literal "${text}")
  string(APPEND names "    \"${name}\",\n")
  string(APPEND texts "    // ${name}\n${literal},\n")
  math(EXPR count "${count} + 1")
endforeach()

file(WRITE "${OUTPUT}" "// Written by cmake/EmbedTemplates.cmake.
#include \"${HEADER}\"

#include <array>

namespace janus::${layer} {
namespace {

constexpr std::array<std::string_view, ${count}> names{
${names}};

constexpr std::array<std::string_view, ${count}> texts{
${texts}};

} // namespace

std::span<std::string_view const> embedded_template_names()
{
    return names;
}

std::string_view embedded_template(std::string_view name)
{
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (names[i] == name) {
            return texts[i];
        }
    }
    return {};
}

} // namespace janus::${layer}
")
