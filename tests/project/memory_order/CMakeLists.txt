# Checks the runtime's memory orders against the models of C++ and of ARM; see run.py.

add_test(NAME memory_order/sources COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/sources.py")
add_test(NAME memory_order/models COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/run.py")
set_tests_properties(memory_order/sources memory_order/models PROPERTIES
  LABELS memory_order TIMEOUT 600 SKIP_RETURN_CODE 77)
