# Sanitizers apply to everything in the build tree: a program that mixes code with and without
# them reports faults that are none.

if(JANUS_SANITIZE)
  add_compile_options(-fsanitize=${JANUS_SANITIZE} -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${JANUS_SANITIZE})
  if(JANUS_SANITIZE MATCHES "undefined")
    add_compile_options(-fno-sanitize-recover=undefined)
  endif()
endif()

# The transpiler shares no code with the runtime, so it may do without; so do those that link it.
function(janus_exempt_from_sanitizers target)
  if(JANUS_SANITIZE AND NOT JANUS_SANITIZE_TRANSPILER)
    target_compile_options(${target} PUBLIC -fno-sanitize=all)
    target_link_options(${target} PUBLIC -fno-sanitize=all)
  endif()
endfunction()
