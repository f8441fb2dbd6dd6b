# Tests `janusc lsp` from outside, through Microsoft's protocol library and through a real Neovim. A
# test is skipped if its tools are not installed.

set(here "${CMAKE_CURRENT_SOURCE_DIR}")
set(prefix "${JANUS_TEST_PREFIX}lsp")
foreach(name completion navigation editing display projects editors bad_input examples
    patterns random_requests)
  add_test(NAME "${prefix}/${name}" COMMAND bash "${here}/with_library.sh"
    "$<TARGET_FILE:janusc>" "${CMAKE_CURRENT_BINARY_DIR}/npm" "${here}/${name}.js")
endforeach()
add_test(NAME "${prefix}/neovim" COMMAND bash "${here}/neovim.sh" "$<TARGET_FILE:janusc>")
if(JANUS_TEST_ALL)
  add_test(NAME "${prefix}/newest neovim" COMMAND bash "${here}/neovim.sh"
    "$<TARGET_FILE:janusc>" "${CMAKE_CURRENT_BINARY_DIR}/neovim")
endif()
get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS lsp TIMEOUT 600 SKIP_RETURN_CODE 77)
