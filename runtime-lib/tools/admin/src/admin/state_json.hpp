#pragma once
// Converts stored values to JSON and back, guided by their schema. The JSON is that of
// `json.stringify`, with these additions. A map whose keys are not strings is an array of pairs.
// Bytes are hexadecimal, durations are nanoseconds, and numbers that JSON cannot represent are
// strings. Fields that the schema lacks are named "#TAG". The `key` of a `GrainRef` is the array of
// its parts, or else bytes. All functions throw Problem on invalid input.

#include <span>

#include <janus/store.hpp>
#include <janus/values/time_values.hpp>

#include "schema/schema.hpp"
#include "store/tables.hpp"

namespace janus::schema {

/// An error that keeps its value has two more members. This one names the type and is ignored in
/// input, and `error_value_field` has the bytes of the value.
inline constexpr std::string_view error_type_member = "@type";

/// Says whether JSON shows the values of secret fields.
enum class Secrets { masked, revealed };

/// Decodes the fields of a struct or a tuple. With `Secrets::masked`, `secret_mask` replaces the
/// value of a secret field. It also replaces a field or a case that the schema lacks, because
/// another version may have marked that as secret. Without `lookup`, the key in a `GrainRef` is
/// only bytes.
json::value json_of_record(Type type, std::string_view fields, SchemaLookup const& lookup,
                           Secrets secrets = Secrets::masked);

// -- tables

/// Stands for a table in the JSON of a state, because its entries are not in the state's bytes.
inline constexpr std::string_view table_placeholder = "<table>";

/// Returns whether a folded state has ever changed the table. If not, the table is empty whatever
/// the store holds.
bool is_table_used(std::string_view state, detail::TableTag table);
/// Decodes an entry to the array of its key and its value. The table's type may be unknown.
json::value json_of_entry(Type table, detail::StoredEntry const& entry, SchemaLookup const& lookup,
                          Secrets secrets = Secrets::masked);
/// Returns the `entries` of a page that was read with one entry more than `limit`. Unless the table
/// ends there, `next` is the position of the last entry.
json::object json_of_entries(Type table, detail::EntryPage page, std::size_t limit,
                             SchemaLookup const& lookup, Secrets secrets = Secrets::masked);
/// Returns the keys after a position, which is the JSON of a key, or `0x` and the bytes of one.
detail::KeyRange keys_after(Type table, std::string const& position);

// -- JSON to bytes

/// Says which fields the JSON of a struct or a case must have. Stored state needs all, so that a
/// forgotten field is not reset. A message may leave out optional fields and those with a default.
enum class Required { all_fields, fields_without_default };

/// Says how JSON is encoded.
struct Encoding {
    SchemaLookup lookup = {}; // without it, the key in a `GrainRef` must be given as bytes
    Required required = Required::all_fields;
    bool is_key = false; // in the key of a grain, enums and flags are encoded as numbers
};

/// Returns the encoded field, including its key.
std::string field_of_json(std::uint32_t tag, Type type, json::value const& value,
                          Encoding const& encoding = {});

/// Returns whether a field of `owner` has a name and a type `??T`. The JSON lacks such a field if
/// its outer option is null, so `null` in the JSON means `Some(null)`.
bool is_patch_field(Type owner, Member const& field);

/// Works like `field_of_json` for a field of a struct or a case.
std::string member_of_json(Type owner, Member const& field, json::value const& value,
                           Encoding const& encoding);

/// Returns what a message contains in place of a field that its JSON leaves out, or nothing if the
/// field is required.
std::optional<std::string> omitted_field(Type owner, Member const& field);

/// Returns whether this is a struct without a name that has the fields of a `GrainRef`.
bool is_grain_ref(Type type);

/// Throws if the new value of a secret field is `secret_mask`, which would overwrite the secret.
void refuse_mask(std::string_view field, json::value const& value);

/// Returns whether bytes of an unknown type may contain a `GrainRef`, whose key may be secret.
bool may_hold_grain_ref(std::string_view bytes);

/// Returns a time as `json.stringify` writes it.
json::value json_of_timestamp(Timestamp time);
/// Returns nothing if the value is not a time.
std::optional<Timestamp> timestamp_of_json(json::value const& value);

/// These two convert between bytes and pairs of hexadecimal digits.
std::string hexadecimal(std::string_view bytes);
std::string from_hexadecimal(std::string const& digits);

// -- the key of a grain that an operator has typed

/// Returns the layout of a grain's key. Without a schema, it is a tuple of the types in `guessed`.
Layout layout_of_key(Schema const& schema, json::array guessed);
/// Encodes the arguments TYPE KEY..., which have one word for each part of the key. Without a
/// schema, a part is a number if it looks like one. Throws Problem.
StoreKey key_of(Schema const& schema, std::span<std::string const> words);
/// Encodes the array of the parts of a key. Without a schema, they must be strings and integers.
/// Throws Problem.
std::string key_of_parts(Schema const& schema, json::array const& parts);

} // namespace janus::schema
