janus_add_component(grains USES stdlib)
janus_separate_unit(store store schema)
