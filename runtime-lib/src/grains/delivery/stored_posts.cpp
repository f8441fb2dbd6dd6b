#include "delivery/stored_posts.hpp"
#include "codec/encoded_fields.hpp"
#include "wire/fields.hpp"

namespace janus::detail {

namespace {

constexpr std::uint32_t fingerprint_tag = field_tag(wire_field::fingerprint);

struct UnpackedReply {
    std::string_view fingerprint;
    std::string_view value;
};

UnpackedReply unpack_reply(std::string_view packed)
{
    ByteCursor from(packed);
    if (from.at_end() || from.varint() != counted_field_key(fingerprint_tag)) {
        return {{}, packed};
    }
    std::string_view const fingerprint = from.counted();
    return {fingerprint, from.rest()};
}

} // namespace

KeyedReply StoredReply::pack(KeyedReply reply, std::string_view fingerprint)
{
    constexpr std::size_t usual_header_bytes = 8; // the key and the length of the fingerprint
    std::string bytes;
    bytes.reserve(usual_header_bytes + fingerprint.size() + reply.value.view().size());
    append_counted_field(bytes, fingerprint_tag, fingerprint);
    bytes += reply.value.view();
    reply.value = Bytes(std::string_view(bytes));
    return reply;
}

KeyedReply StoredReply::reply() const
{
    return {packed.error, Bytes(unpack_reply(packed.value.view()).value)};
}

std::string_view StoredReply::fingerprint() const
{
    return unpack_reply(packed.value.view()).fingerprint;
}

} // namespace janus::detail
