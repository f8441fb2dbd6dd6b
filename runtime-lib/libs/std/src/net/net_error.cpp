// Defines the codec of `NetError`.

#include <janus/detail/wire/error_codec.hpp>
#include <janus/net.hpp>

namespace janus {

constinit ErrorCodec const type_info<NetError>::codec = error_codec<NetError>();

} // namespace janus
