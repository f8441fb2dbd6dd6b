janus_add_component(sqlite USES grains PACKAGES SQLite3 LIBRARIES SQLite3::SQLite3)
