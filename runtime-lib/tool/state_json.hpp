#pragma once
// Stored values as JSON and back, by their schema. The forms are those of `json.stringify`; a map
// whose keys are no strings is an array of pairs, bytes are hexadecimal, durations nanoseconds, and
// what JSON has no number for is a string. Fields that the schema lacks are called "#TAG". All
// throw Problem.

#include "schema.hpp"

namespace janus::tool {

json::value json_of_record(Type const& type, std::string_view fields);

// The field with its key.
std::string field_of_json(std::int64_t tag, Type const& type, json::value const& value);

std::string hexadecimal(std::string_view bytes);
std::string from_hexadecimal(std::string const& digits);

} // namespace janus::tool
