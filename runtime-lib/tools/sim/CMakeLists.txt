janus_add_component(sim USES cluster program)
