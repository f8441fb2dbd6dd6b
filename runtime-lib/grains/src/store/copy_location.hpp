#pragma once
// The content of a session's row, which says where the copies of the session are.

#include <janus/detail/codec/newer_fields.hpp>
#include <janus/store.hpp>

#include "codec/encoded_fields.hpp"
#include "message/node_directory.hpp"

namespace janus::detail {

/// All members are 0 if there is no session.
struct CopyLocation {
    std::uint64_t copy = 0; ///< The `CopyId` of both copies.
    NodeId primary = 0;
    NodeId backup = 0; ///< 0 if the primary has the only copy
    /// When the purge found the row's owner dead, in milliseconds since 1970, or 0.
    std::int64_t orphaned_at = 0;
    NewerFields newer = {};

    /// Returns an empty location if the row has no valid content.
    static CopyLocation in(StoreRow const& row)
    {
        Option<CopyLocation> const decoded = decode_record<CopyLocation>(row.bytes);
        return row.has_state && decoded ? *decoded : CopyLocation();
    }

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("copy", copy);
        archive& boost::serialization::make_nvp("primary", primary);
        archive& boost::serialization::make_nvp("backup", backup);
        archive& boost::serialization::make_nvp("orphaned_at", orphaned_at);
        newer.serialize_with(archive);
    }
};

} // namespace janus::detail
