janus_add_component(cluster USES grains net)
janus_separate_unit(peer peer membership)
