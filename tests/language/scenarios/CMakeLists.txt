# Each scenario answers a question that an OTP expert would ask about supervision. The expected
# outputs were derived from the documentation before the programs first ran, and differences were
# then resolved.

if(TARGET janusc AND TARGET janus_runtime)
  set(folder "${CMAKE_CURRENT_SOURCE_DIR}")
  file(GLOB scenarios CONFIGURE_DEPENDS RELATIVE "${folder}" "${folder}/*.jan")
  janus_add_program_batches(scenarios HARNESS run_scenario.sh ${scenarios})
endif()
