janus_extend_component(grains ON_DEMAND tables)
