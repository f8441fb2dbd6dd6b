#pragma once
// Finds what has changed in a large state, and undoes it, in time proportional to the change.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <janus/detail/codec/state_parts.hpp>
#include <janus/detail/codec/unknown_fields.hpp>

#include "codec/change_log.hpp"

namespace janus::detail {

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
    /// Returns true if the store's format allows the edits that change_log.hpp describes.
    virtual bool may_store_edits() const { return true; }

protected:
    ~LiveState() = default;
};

/// Says which fields an undo must decode: none, those of `Owner::runtime`, or all.
enum class UndoScope : std::uint8_t { nothing, runtime, everything };
/// Replaces those fields of the state with the given ones.
using DecodeFields = std::function<void(std::string_view fields, UndoScope scope)>;

struct KnownPart;

/// Baseline remembers enough of a state to work out later what has changed. It follows structs,
/// options, cases and large elements down to the parts of the state. It starts a journal in each
/// collection, shares each string, and keeps the encoding of any other part. Not thread-safe.
///
/// No references into the state may exist during `advance` and `undo`, because a journal would miss
/// writes through them.
class Baseline {
public:
    /// A value that takes less memory than `min_part_bytes` is stored whole if it is an element.
    explicit Baseline(std::size_t min_part_bytes);
    ~Baseline();

    /// Makes the present state the baseline. That state must have been stored, as a snapshot before
    /// the first call and as the result of the last call of `changes` before later ones.
    void advance(LiveState& state);

    /// Returns the operations that turn the baseline into `state`. Returns
    /// nothing if only a new snapshot can express the difference, or if a field of more than
    /// `max_field_bytes` has changed.
    std::optional<std::string> changes(LiveState& state, std::size_t max_field_bytes);

    /// Gives the elements in `copy`, a new encoding of `state`, the numbers that they have in the
    /// row. Returns false if more than bookkeeping has changed since the baseline.
    bool try_number_elements(LiveState& state, EncodedValue& copy);

    /// Returns `state` to the baseline, whose encoding is `copy`. Only the changed parts are
    /// decoded, unless `scope` is `everything`.
    void undo(LiveState& state, EncodedValue& copy, UndoScope scope, DecodeFields const& decode);

    /// Returns about how much memory `trim` would free.
    std::size_t trimmable_bytes() const { return trimmable_bytes_; }
    /// Replaces the encodings of parts with their digests, until the next comparison.
    void trim();

private:
    // These are in the order of the visit, because looking each tag up would miss the CPU's cache.
    std::vector<KnownPart> fields_;
    std::size_t const min_part_bytes_;
    std::size_t trimmable_bytes_ = 0;
};

} // namespace janus::detail
