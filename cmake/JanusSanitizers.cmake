# Sanitizers apply to everything in the build tree, because a program that mixes sanitized and
# unsanitized code reports false positives.

if(JANUS_SANITIZE)
  add_compile_options(-fsanitize=${JANUS_SANITIZE} -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${JANUS_SANITIZE})
  if(JANUS_SANITIZE MATCHES "undefined")
    add_compile_options(-fno-sanitize-recover=undefined)
    if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
      add_compile_options("-fsanitize-ignorelist=${CMAKE_CURRENT_LIST_DIR}/unchecked_libraries.txt")
    endif()
  endif()
endif()

# Builds a target, and all targets that link it, without sanitizers. This is safe for the
# transpiler, because it shares no code with the runtime.
function(janus_exempt_from_sanitizers target)
  if(JANUS_SANITIZE AND NOT JANUS_SANITIZE_TRANSPILER)
    target_compile_options(${target} PUBLIC -fno-sanitize=all)
    target_link_options(${target} PUBLIC -fno-sanitize=all)
  endif()
endfunction()
