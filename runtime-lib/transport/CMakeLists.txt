janus_add_component(net USES stdlib PACKAGES OpenSSL ZLIB LIBRARIES OpenSSL::SSL ZLIB::ZLIB)
