#pragma once
// A large state is stored as a snapshot followed by changes, each encoded as one more field of the
// same record. The changes are folded into the snapshot without knowing any type, so every version
// of a program sees only complete states. It is safe to read untrusted bytes. Any thread may call
// these functions.
//
//   change    = supersedes operation*
//   operation = depth tag* (0 field | 1 number element | 2 number)
//
// If `supersedes` is 1, the change replaces the previous change, because both were computed from
// the same baseline. The tags lead through structs to a field. Operation 0 replaces that field. If
// the field is a collection, operation 1 sets an element and operation 2 removes one. Elements are
// numbered from 0 when their collection is stored whole, and are ordered by number. All integers
// are varints, and `number` is in zigzag form. `field`, which includes its key, and `element` have
// a length prefix.

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace janus::detail {

using FieldPath = std::span<std::uint32_t const>;

void append_replace(std::string& operations, FieldPath path, std::string_view field);
void append_put(std::string& operations, FieldPath path, std::int64_t number,
                std::string_view element);
void append_remove(std::string& operations, FieldPath path, std::int64_t number);

// Returns the bytes to append to the stored state.
std::string change_of(std::string_view operations, bool supersedes);

/// Returns the field `@layout`, which follows a snapshot and precedes its changes.
std::string layout_trailer(std::string_view layout);

/// Holds the numbers that the elements of collections have in the row, by the path of the
/// collection. The elements of a collection without an entry are numbered from 0.
using ElementNumbers = std::map<std::vector<std::uint32_t>, std::vector<std::int64_t>>;

/// Returns whether a stored state has changes, and so may hold values that these have removed.
bool has_changes(std::string_view stored);

enum class Folded : std::uint8_t { nothing, changes, damaged };

// Replaces `stored` with a single snapshot that includes all its changes. A trailer is not a
// change, and is moved to `layout`. `numbers` gives the numbers of the snapshot's elements, and
// receives those of the result.
Folded fold_changes(std::string& stored, std::string* layout = nullptr,
                    ElementNumbers* numbers = nullptr);

/// Replaces or adds the field `tag` of a stored state, and folds the state. `field` includes its
/// key. Returns false if the state is damaged.
bool try_replace_field(std::string& stored, std::uint32_t tag, std::string_view field);

} // namespace janus::detail
