#pragma once
// Encodes the key of a grain that an operator has typed.

#include <span>

#include <janus/store.hpp>

#include "schema/schema.hpp"

namespace janus::schema {

// Returns the layout of a grain's key. Without a schema, it is a tuple of the types in `guessed`.
Layout layout_of_key(Schema const& schema, json::array guessed);
// Encodes the arguments TYPE KEY..., which have one word for each part of the key. Without a
// schema, a part is a number if it looks like one. Throws Problem.
StoreKey key_of(Schema const& schema, std::span<std::string const> words);
// Encodes the array of the parts of a key. Without a schema, they must be strings and integers.
// Throws Problem.
std::string key_of_parts(Schema const& schema, json::array const& parts);

} // namespace janus::schema
