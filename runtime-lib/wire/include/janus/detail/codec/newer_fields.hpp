#pragma once
// NewerFields is the last member of each record that the runtime stores for itself. It holds the
// fields that a newer Janus has added, so that they are written back with the record wherever the
// record has been copied or moved. docs/internals/formats.md has the rules.

#include <janus/bytes.hpp>

namespace janus::detail {

struct NewerFields {
    Bytes encoded; // complete fields with their keys

    friend bool operator==(NewerFields const&, NewerFields const&) = default;
    /// Passes the fields to an archive for storage, and hides them from all other archives. Call it
    /// at the end of the record's `serialize`.
    template <class Archive> void serialize_with(Archive& archive)
    {
        if constexpr (requires { archive.remaining_fields(encoded); }) {
            archive.remaining_fields(encoded);
        }
    }
};

} // namespace janus::detail
