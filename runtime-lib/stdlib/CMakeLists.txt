# The other folders of src/ are in the component `core`; see ../actors/CMakeLists.txt.
janus_add_component(stdlib USES core FOLDERS src/calendar src/encoding src/json
  PACKAGES OpenSSL absl LIBRARIES OpenSSL::Crypto absl::time_zone)
# Only this unit calls the two libraries, so a program that just reads files need not load them.
janus_separate_unit(encoding encoding calendar)
janus_separate_unit(stdlib encoding/component.cpp) # Every user of the component links this file.
janus_separate_unit(json json)
