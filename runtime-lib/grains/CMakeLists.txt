janus_add_component(grains USES stdlib PACKAGES ZLIB LIBRARIES ZLIB::ZLIB)
janus_separate_unit(store store schema)
