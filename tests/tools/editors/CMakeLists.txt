# Tests the support for editors. Most of these tests need downloads, so CTest runs them only for
# `./dev test editors`, which passes `-C editors` and sets two variables: JANUS_EDITOR_TOOLS names
# the folder of the downloads, and JANUS_EDITORS the output of `./dev editors`.

set(here "${CMAKE_CURRENT_SOURCE_DIR}")
add_test(NAME "${JANUS_TEST_PREFIX}editors/keywords" COMMAND python3 "${here}/keywords.py")

function(janus_add_editor_test name)
  add_test(NAME "editors/${name}" CONFIGURATIONS editors COMMAND ${ARGN})
endfunction()

if(TARGET janusc AND TARGET janus_runtime)
  janus_add_editor_test(tree-sitter python3 "${here}/tree_sitter.py")
  janus_add_editor_test(textmate node "${here}/textmate.js")
  janus_add_editor_test(neovim bash "${here}/neovim.sh")
  janus_add_editor_test(helix python3 "${here}/helix.py")
  janus_add_editor_test(emacs bash "${here}/emacs.sh")
  janus_add_editor_test(vscode node "${here}/vscode.js")
  set(session bash -c [[JANUS_GDB=$JANUS_EDITOR_TOOLS/$1/bin/gdb JANUS_CXX=$2 python3 "$0"]]
    "${here}/debugging.py")
  janus_add_editor_test("debugging g++" ${session} native g++)
  janus_add_editor_test("debugging clang" ${session} native "${CMAKE_CXX_COMPILER}")
  janus_add_editor_test("debugging with gdb 14" ${session} oldest-gdb g++)
endif()

get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS editors TIMEOUT 300
  ENVIRONMENT "JANUS_CACHE_DIR=${CMAKE_BINARY_DIR}/program-cache;PYTHONDONTWRITEBYTECODE=1")
