#pragma once
// The stored form of a large state: a snapshot, and behind it the changes since, each as one more
// field of the same record. It is put together without knowing any type, so every version of a
// program sees whole states only. Reading foreign bytes is safe. Any thread.
//
//   change    = supersedes operation*       1: it was made from the same state as the one before
//   operation = depth tag* (0 field | 1 number element | 2 number)
//
// The tags lead through structs to a field. That is replaced (0), or it is a collection, in which
// an element is put (1) or removed (2). Elements count from 0 when their collection is stored as a
// whole, and stand in the order of their numbers. All are varints, numbers in zigzag form; `field`
// (with its key) and `element` have their length in front.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace janus::detail {

using FieldPath = std::span<std::uint32_t const>;

void append_replace(std::string& operations, FieldPath path, std::string_view field);
void append_put(std::string& operations, FieldPath path, std::int64_t number,
                std::string_view element);
void append_remove(std::string& operations, FieldPath path, std::int64_t number);

// What to append to the stored bytes.
std::string change_of(std::string_view operations, bool supersedes);

enum class Folded : std::uint8_t { nothing, changes, damaged };

// Makes one snapshot of the stored bytes.
Folded fold_changes(std::string& stored);

} // namespace janus::detail
