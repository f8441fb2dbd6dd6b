janus_add_component(passwords ON_DEMAND USES stdlib
  PACKAGES Argon2 LIBRARIES janus_external::Argon2)
