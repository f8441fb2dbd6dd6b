add_library(base STATIC)
janus_add_sources(base SOURCES numbers.jan words.jan)
