#pragma once
// Connects UnknownFieldKeeper to the schema of a grain, for its state and for its session. `types`
// is null for a grain without a schema.

#include <string_view>

#include "codec/unknown_field_keeper.hpp"

namespace janus::detail {

struct StateTypes;

/// Is part of the message of each error that `follow_or_refuse` throws.
inline constexpr std::string_view refused_change_reason =
    "holds a value with fields that only another version of the program knows";

/// Creates the keeper of the fields that were just read; see its constructor.
UnknownFieldKeeper make_keeper(UnknownFields read, std::string known, StateTypes const* types);

/// Calls `keeper.follow`, and throws `StorageFailed` if that refuses the change.
void follow_or_refuse(UnknownFieldKeeper& keeper, std::string_view known, StateTypes const* types,
                      std::string_view outgoing = {});

} // namespace janus::detail
