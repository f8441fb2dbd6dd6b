#pragma once
// A HiddenField is what a GrainPart keeps in the grain's row. It is committed and rolled back
// together with the grain's own fields. Only the grain's turns use it.

#include <algorithm>
#include <cstdint>

#include <janus/detail/grain/grain_base.hpp>

namespace janus::detail {

/// Returns the earlier of two due times, of which 0 means never.
inline std::int64_t earliest_due_time(std::int64_t a, std::int64_t b)
{
    return a == 0 || b == 0 ? std::max(a, b) : std::min(a, b);
}

class HiddenField {
public:
    virtual ~HiddenField() = default;

    /// Returns true if the field is the runtime's own record, and not a part of the user's state.
    /// Such a field outlives `erase`, and a row that holds nothing else counts as absent.
    virtual bool is_bookkeeping() const = 0;
    /// Returns true if the row needs no such field.
    virtual bool is_empty() const = 0;
    /// Returns true if the next save must write the row, even if no other field has changed.
    virtual bool is_changed() const { return false; }
    /// Returns true if the field holds work for the future, which keeps the state alive.
    virtual bool has_pending_work() const = 0;
    /// Returns true if all pending work waits for `due_time`, so that the grain may hibernate until
    /// then. The grain may drop the field meanwhile; see `PartKind::resume_pending_work`.
    virtual bool only_waits() const { return false; }
    /// Returns when the grain must be activated, in milliseconds since 1970, or 0 for never.
    virtual std::int64_t due_time() const = 0;
    /// Returns true if the field has stored values of the program that only the purge removes.
    virtual bool needs_cleanup() const { return false; }
    /// Returns about how many bytes the encoding has at least, without encoding the field.
    virtual std::size_t min_bytes() const { return 0; }

    /// Returns true if the field holds messages and replies that other grains have yet to get.
    virtual bool is_outgoing() const { return false; }

    /// These two add nothing to the encoding while the field is empty.
    virtual void write(StateWriter& writer) const = 0;
    virtual void show(StateParts& parts) const = 0;
    /// Reports that a write of the present value has begun.
    virtual void note_written() {}
    /// Discards what the program has changed since the last write, which `written` reads.
    virtual void roll_back(StateReader& written) = 0;
    /// Called when the grain's own fields are erased.
    virtual void erase() = 0;
};

} // namespace janus::detail
