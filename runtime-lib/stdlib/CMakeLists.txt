janus_add_component(stdlib USES core
  PACKAGES OpenSSL absl LIBRARIES OpenSSL::Crypto absl::time_zone)
# Only this unit calls the two libraries, so a program that just reads files need not load them.
janus_separate_unit(encoding encoding calendar)
janus_separate_unit(json json)
