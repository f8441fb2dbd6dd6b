#pragma once
// HandoverRequest asks a member to give a row to `janusc state`. The tool publishes its requests as
// `ClusterSettings::move`, with the type `handover_marker`, the encoded list in place of the key,
// and its own owner number as the target. An older node ignores that, because it is not the target.

#include <janus/codec.hpp>

#include "membership/membership_view.hpp"

namespace janus::detail {

inline constexpr std::string_view handover_marker = "@handover";

struct HandoverRequest {
    String type;
    Bytes key;
    NodeId owner = 0;
    bool deactivates = false; ///< Without it, a grain that is active keeps its row.

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("type", type);
        archive& boost::serialization::make_nvp("key", key);
        archive& boost::serialization::make_nvp("owner", owner);
        archive& boost::serialization::make_nvp("deactivates", deactivates);
    }
};

} // namespace janus::detail
