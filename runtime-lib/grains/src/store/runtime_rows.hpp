#pragma once
// The rows that the runtime keeps in a store for itself.

#include <string_view>

#include <janus/detail/codec/newer_fields.hpp>
#include <janus/store.hpp>

#include "codec/encoded_fields.hpp"
#include "message/node_directory.hpp"

namespace janus::detail {

/// The type name under which schema rows are stored.
inline constexpr std::string_view schema_type = "@schema";
/// The type name of the rows that list the grain types of each program that has used the store.
inline constexpr std::string_view program_row_type = "@program";
/// The type name of the rows that a restore writes for each grain type with exposed fields, whose
/// name is the key. The backfill erases such a row once it has filled that type.
inline constexpr std::string_view unfilled_row_type = "@unfilled";
/// The type name of the rows that say where the copies of a session are.
inline constexpr std::string_view session_row_type = "@session";
/// The type name of the rows with which `janusc state` asks a program without a cluster for the row
/// of a grain. Such a row belongs to the tool and is overdue, so the scan for reminders finds it.
inline constexpr std::string_view handover_row_type = "@handover";

/// The key of a session's row and of a handover row is the grain's type, a space, and the grain's
/// key. Returns where the latter begins, or 0 if the key has another form. The name of a generic
/// type may contain spaces, but an encoded key begins with the byte 10.
inline std::size_t grain_key_position(std::string_view session_key)
{
    return session_key.find(" \n") + 1;
}

/// Returns whether rows of this type belong to the runtime, and not to a grain.
inline bool is_runtime_row_type(std::string_view type)
{
    return type.starts_with('@');
}

/// Returns whether a store with shards keeps the rows of this type on its coordinator. Every
/// activation may need them, so they must not depend on any worker. The scan for reminders visits
/// only the shards.
inline bool is_catalog_type(std::string_view type)
{
    return is_runtime_row_type(type) && type != session_row_type && type != handover_row_type;
}

/// The content of a session's row, which says where the copies of the session are. All members are
/// 0 if there is no session.
struct CopyLocation {
    std::uint64_t copy = 0; ///< The `CopyId` of both copies.
    NodeId primary = 0;
    NodeId backup = 0; ///< 0 if the primary has the only copy
    /// When the purge found the row's owner dead, in milliseconds since 1970, or 0.
    std::int64_t orphaned_at = 0;
    std::uint64_t lossy_timeline = 0; ///< The primary's `GrainHost::lossy_timeline`.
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
        archive& boost::serialization::make_nvp("lossy_timeline", lossy_timeline);
        newer.serialize_with(archive);
    }
};

} // namespace janus::detail
