janus_add_component(api ON_DEMAND USES grains net)
