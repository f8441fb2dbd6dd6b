janus_extend_component(net)
