#pragma once
// A large state is stored as a snapshot followed by changes, each encoded as one more field of the
// same record. The changes are folded into the snapshot without knowing any type, so every version
// of a program sees only complete states. It is safe to read untrusted bytes. Any thread may call
// these functions.
//
//   change    = supersedes operation*
//   operation = depth step* (0 field | 1 number element | 2 number | 3 number | 4 number | 5 text)
//
// If `supersedes` is 1, the change replaces the previous change, because both were computed from
// the same baseline. The steps lead to a value. A step is the tag of a struct's field, 2^32 plus
// the tag of a case's field, or 2^33 plus the number of an element. Operation 0 replaces a field.
// In a collection, operation 1 sets an element and operation 2 removes one. Operation 3 adds 1 to
// all numbers from `number` on. Operation 4 removes an element, and subtracts 1 from all higher
// numbers. Operation 5 appends to a string or to bytes. Elements are numbered from 0 when their
// collection is stored whole, and are ordered by number. All integers are varints, and a number is
// in zigzag form. `field`, which includes its key, `element` and `text` have a length prefix.
//
// Operations 3 to 5 and the steps into cases and elements are called edits, and need store format
// 9. An operation with such a step has 8 added to its code, so that release 0.2.0 rejects it
// instead of taking the step for a tag.

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include <janus/detail/codec/codec_format.hpp>

namespace janus::detail {

/// The tags that lead through nested structs to a field.
using FieldPath = std::span<std::uint32_t const>;

/// One step of the path to a value.
enum class PathStep : std::uint64_t {};
PathStep field_step(std::uint32_t tag, bool is_in_case = false);
PathStep element_step(std::int64_t number);
std::int64_t number_of_element(PathStep step);

/// The numbers are stored and must not change.
enum class ChangeOperation : std::uint8_t { replace, put, remove, open_gap, close_gap, append };

/// Appends an operation, which ignores the operands that it does not have. `path` is not empty.
void append_operation(std::string& operations, std::span<PathStep const> path, ChangeOperation code,
                      std::int64_t number, std::string_view bytes = {});
/// Appends operation 0.
void append_replace(std::string& operations, FieldPath path, std::string_view field);

/// Returns the bytes to append to the stored state.
std::string change_of(std::string_view operations, bool supersedes);

/// Returns the field `@layout`, which follows a snapshot and precedes its changes.
std::string layout_trailer(std::string_view layout);
/// Returns the layout in the trailer of a stored state, or an empty string if there is none.
std::string_view layout_in_trailer(std::string_view stored);

/// Returns whether a stored state has changes, and so may hold values that these have removed.
bool has_changes(std::string_view stored);

/// What `fold_changes` has found in a stored state.
enum class Folded : std::uint8_t { nothing, changes, damaged };

/// Replaces `stored` with a single snapshot that includes all its changes. A trailer is not a
/// change, and is moved to `layout`.
Folded fold_changes(std::string& stored, std::string* layout = nullptr);

/// Replaces or adds the field `tag` of a stored state, and folds the state. `field` includes its
/// key. Returns false if the state is damaged.
bool try_replace_field(std::string& stored, std::uint32_t tag, std::string_view field);

/// EncodedValue applies operations to an encoding, and finds the parts of the result. It splits the
/// encoding only as far as it is asked, so that each call costs about what the call touches. The
/// encoding and the operations must outlive it. Not thread-safe.
class EncodedValue {
public:
    /// Creates the value of a whole state.
    explicit EncodedValue(std::string_view record);
    EncodedValue(EncodedValue&&) noexcept;
    EncodedValue& operator=(EncodedValue&&) noexcept;
    ~EncodedValue();

    /// These return false for damaged bytes. `try_write` appends a field or an element, and
    /// `try_write_content` appends the fields of a whole state.
    bool try_apply(std::string_view operations);
    bool try_write(std::string& out) const;
    bool try_write_content(std::string& out) const;

    /// Returns a field, which is empty if it is absent, or an element. Returns null for an absent
    /// element and for damaged bytes. The next call of a method may invalidate the result.
    EncodedValue* find(PathStep step);
    bool is_empty() const { return bytes_.empty(); }
    /// Replaces a field or an element.
    void replace(std::string bytes);
    /// Gives the elements of an untouched collection the numbers `front + offsets[position]`, or
    /// `front + position` if `offsets` is empty.
    void number_elements(std::int64_t front, std::span<std::int64_t const> offsets);

private:
    struct Record;
    struct Collection;
    struct Text;
    struct Parts;

    EncodedValue(std::string_view bytes, WireKind kind);
    template <class Form, class... Arguments> Form* open(Arguments... arguments);

    std::string_view bytes_;
    WireKind kind_; // is `mixed` if the bytes begin with a key or a kind
    std::unique_ptr<Parts> parts_;
};

} // namespace janus::detail
