janus_extend_component(stdlib FOLDERS src/files)
janus_extend_component(stdlib ON_DEMAND encoding FOLDERS src/calendar src/encoding)
janus_extend_component(stdlib ON_DEMAND json FOLDERS src/json)
janus_extend_component(net FOLDERS src/net)
