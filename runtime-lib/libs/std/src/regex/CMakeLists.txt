janus_add_component(regex ON_DEMAND USES core PACKAGES RE2 LIBRARIES janus_external::RE2)
