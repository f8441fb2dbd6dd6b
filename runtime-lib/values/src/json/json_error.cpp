#include <janus/detail/wire/error_codec.hpp>
#include <janus/json.hpp>

namespace janus {

constinit ErrorCodec const type_info<JsonError>::codec = error_codec<JsonError>();

} // namespace janus
