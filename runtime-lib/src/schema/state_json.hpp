#pragma once
// Converts stored values to JSON and back, guided by their schema. The JSON is that of
// `json.stringify`, with these additions. A map whose keys are not strings is an array of pairs.
// Bytes are hexadecimal, durations are nanoseconds, and numbers that JSON cannot represent are
// strings. Fields that the schema lacks are named "#TAG". All functions throw Problem on invalid
// input.

#include "schema/schema.hpp"

namespace janus::schema {

json::value json_of_record(Type const& type, std::string_view fields);

// Returns the encoded field, including its key.
std::string field_of_json(std::int64_t tag, Type const& type, json::value const& value);

std::string hexadecimal(std::string_view bytes);
std::string from_hexadecimal(std::string const& digits);

} // namespace janus::schema
