janus_add_component(jwt ON_DEMAND USES net)
