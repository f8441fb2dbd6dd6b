#pragma once
// Describes grains and their dead letters in the JSON of the dashboard's API. Secret fields and
// secret keys are masked. Any thread may call these functions.

#include "activation/grain_host.hpp"
#include "delivery/stored_posts.hpp"
#include "observe/recent_events.hpp"
#include "schema/schema.hpp"

namespace janus::detail {

/// Returns the schema that the program has for the type. A grain that stores nothing has none.
schema::Schema schema_in_program(GrainType const& type);
/// Returns the lookup with which a schema shows the keys of `GrainRef`s.
schema::SchemaLookup lookup_in_program(GrainHost const& host);

/// Returns the grain's `name` and `type`, and the `id` by which the API finds it. A key that is
/// secret or very long has no id.
schema::json::object grain_json(GrainHost const& host, StoreKey const& grain);
/// Does the same for the grain of this host that has the given generation.
schema::json::object grain_json(GrainHost& host, std::uint32_t generation);

/// Returns the sender, the receiver, the name of the message and the error of one dead letter.
schema::json::object dead_letter_json(GrainHost const& host, DeadPostEvent const& post);
/// Returns the first 100 dead letters in `posts`.
schema::json::array dead_letters_json(GrainHost const& host, StoreKey const& sender,
                                      StoredPosts const& posts);

} // namespace janus::detail
