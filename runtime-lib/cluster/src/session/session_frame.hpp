#pragma once
// SessionFrame is the one kind of frame with which nodes replicate sessions.
// docs/internals/sessions.md has a table of its operations.

#include "peer/frames.hpp"

namespace janus::detail {

/// Identifies a session. It is the key of the session's row.
using SessionKey = std::string;
/// A random number that the primary's copy and the backup's copy share. It is never 0.
using CopyId = std::uint64_t;

struct SessionFrame {
    enum Operation : std::uint8_t {
        install = 1, ///< Creates a copy.
        update,      ///< Replaces the bytes of a copy, unless the copy is sealed.
        fetch,       ///< Seals a copy and returns its bytes.
        drop,        ///< Deletes a copy. It has no reply.
        adopt,       ///< Reports that the sender has given the row to the receiver. No reply.
        done,        ///< The reply to a request that has succeeded.
        refused      ///< The reply if the copy is missing, or is sealed against an update.
    };

    std::uint8_t operation = 0;
    Bytes key{};
    CopyId copy = 0;
    Bytes bytes{};
    std::uint64_t request = 0; ///< A number that the reply repeats.
    // For `install`, the version of the row that the write which names the copy will expect.
    std::uint64_t epoch = 0;
    std::uint64_t etag = 0;
    JANUS_FRAME(session, operation, key, copy, bytes, request, epoch, etag)
};

} // namespace janus::detail
