# There is no component.cpp, so the linker takes this component only if a program calls it.
janus_add_component(sql USES sqlite postgresql)
