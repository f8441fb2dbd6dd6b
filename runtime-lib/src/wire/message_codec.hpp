#pragma once
// Messages as bytes, and back. The encoding is that of states: fields by name, so that unknown ones
// are skipped and missing ones keep their defaults. Decoding foreign bytes is safe: it neither
// crashes nor allocates more than a small multiple of their size. Any thread; the envelope belongs
// to the caller.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/wire/wire_message.hpp>
#include <janus/values/ask_error.hpp>

#include "wire/remote_call.hpp"

namespace janus::detail {

class ReferenceTable;

struct EncodedMessage {
    // Null if the message cannot travel; `reason` then says why, and the caller drops the envelope
    // with `Unhandled`.
    WireMessage const* type = nullptr;
    std::string bytes;
    // Who waits for answers, in the message itself or for its acknowledgement. Keep each until its
    // answer comes or the other node is lost.
    std::vector<RemoteCall> calls;
    std::string reason;
};

// The envelope stays as it is, and is to be dropped once the message is on its way: then nobody
// else can answer its request but the other node.
EncodedMessage encode_message(Envelope& envelope, ReferenceTable& table);

struct DecodedMessage {
    Envelope* envelope = nullptr; // to be posted; null if it was refused
    std::string reason;           // why
    std::uint64_t call = 0;       // if it is a request
};

// A refused message answers its callers by itself: `Unhandled`.
DecodedMessage decode_message(std::string_view bytes, WireMessage const& type,
                              ReferenceTable& table);

// For a message that nobody can decode or get: answers its callers.
void refuse_message(std::string_view bytes, AskError const& error, ReferenceTable& table);

} // namespace janus::detail
