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
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <janus/detail/codec/state_parts.hpp>
#include <janus/detail/codec/unknown_fields.hpp>

namespace janus::detail {

/// The tags that lead through nested structs to a field.
using FieldPath = std::span<std::uint32_t const>;

/// These three append operation 0, 1 or 2 to `operations`. `path` must not be empty.
void append_replace(std::string& operations, FieldPath path, std::string_view field);
void append_put(std::string& operations, FieldPath path, std::int64_t number,
                std::string_view element);
void append_remove(std::string& operations, FieldPath path, std::int64_t number);

/// Returns the bytes to append to the stored state.
std::string change_of(std::string_view operations, bool supersedes);

/// Returns the field `@layout`, which follows a snapshot and precedes its changes.
std::string layout_trailer(std::string_view layout);
/// Returns the layout in the trailer of a stored state, or an empty string if there is none.
std::string_view layout_in_trailer(std::string_view stored);

/// Holds the numbers that the elements of collections have in the row, by the path of the
/// collection. The elements of a collection without an entry are numbered from 0.
using ElementNumbers = std::map<std::vector<std::uint32_t>, std::vector<std::int64_t>>;

/// Returns whether a stored state has changes, and so may hold values that these have removed.
bool has_changes(std::string_view stored);

/// What `fold_changes` has found in a stored state.
enum class Folded : std::uint8_t { nothing, changes, damaged };

/// Replaces `stored` with a single snapshot that includes all its changes. A trailer is not a
/// change, and is moved to `layout`. `numbers` gives the numbers of the snapshot's elements, and
/// receives those of the result.
Folded fold_changes(std::string& stored, std::string* layout = nullptr,
                    ElementNumbers* numbers = nullptr);

/// Replaces or adds the field `tag` of a stored state, and folds the state. `field` includes its
/// key. Returns false if the state is damaged.
bool try_replace_field(std::string& stored, std::uint32_t tag, std::string_view field);

// -- finding the changes of a state

/// The decoded state that the program works on.
class LiveState {
public:
    /// Returns the encoding of the whole state. Throws if the state nests too deeply to be stored,
    /// or has a change that must be refused.
    virtual std::string encoded() = 0;
    /// Passes the fields of the state to `parts`.
    virtual void show(StateParts& parts) = 0;
    /// Returns the unknown fields of the present state. Throws like `encoded`.
    virtual UnknownFields const& unknown_fields() = 0;
    /// Returns true if the state equals its last write whenever a turn that may be undone begins.
    virtual bool begins_turns_unchanged() const = 0;

protected:
    ~LiveState() = default;
};

/// Baseline remembers enough of a state to work out later what has changed. It starts a journal in
/// each collection, shares each text, and keeps the encoding of any other field. Not thread-safe.
class Baseline {
public:
    /// Makes the present state the baseline. That state must have been stored, as a snapshot before
    /// the first call and through `changes` before later ones. No references into its collections
    /// may exist, because a journal would miss writes through them.
    void advance(LiveState& state);

    /// Returns the operations that turn the baseline into `state`. Returns
    /// nothing if only a new snapshot can express the difference, or if a field of more than
    /// `max_field_bytes` has changed.
    std::optional<std::string> changes(LiveState& state, std::size_t max_field_bytes);

    /// Relates a new encoding of `state` to the row, so that later changes can be folded into it.
    /// Fills in `numbers`, and returns the operations that must precede those changes.
    /// Returns nothing if the state has other parts than the baseline.
    std::optional<std::string> number_elements(LiveState& state, ElementNumbers& numbers) const;

    /// Returns about how much memory `trim` would free.
    std::size_t trimmable_bytes() const { return trimmable_bytes_; }
    /// Replaces the encodings of fields with their digests, until the next comparison.
    void trim();

    /// Starts new journals in the collections that have just been decoded again from `folded`,
    /// which must be the state of the baseline. `numbers` comes from folding it.
    void restart_journals(LiveState& state, std::string_view folded, ElementNumbers const& numbers);

private:
    // A new journal numbers the elements from 0, whereas the row keeps their former numbers.
    class StoredNumbers {
    public:
        StoredNumbers() = default;
        explicit StoredNumbers(std::vector<std::int64_t> by_position);
        std::int64_t of(Journal::Number number) const;

    private:
        std::vector<std::int64_t> by_position_;
        std::int64_t begin_ = 0; // the lowest number
        std::int64_t end_ = 0;   // follows the highest number
    };

    enum class Digest : std::uint64_t {};

    struct Known {
        bool match_encoding(std::string& encoded);

        std::uint64_t baseline = 0; // the baseline of the part's journal, or 0 if it has none
        // A part without a journal has its encoding, the digest of that, or a copy of its text.
        std::variant<std::string, Digest, String, Bytes> field;
        StoredNumbers numbers;
    };

    // Both are in the order of the visit, because looking each path up would miss the CPU's cache.
    std::vector<Known> parts_;
    std::vector<std::uint32_t> paths_; // the length of each path, followed by its tags
    std::size_t trimmable_bytes_ = 0;
};

} // namespace janus::detail
