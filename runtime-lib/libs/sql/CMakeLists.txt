janus_add_component(sql ON_DEMAND USES sqlite postgresql)
