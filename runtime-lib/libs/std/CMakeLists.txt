janus_extend_component(stdlib FOLDERS src/files)
janus_extend_component(stdlib ON_DEMAND encoding FOLDERS src/encoding)
janus_extend_component(net FOLDERS src/net)
