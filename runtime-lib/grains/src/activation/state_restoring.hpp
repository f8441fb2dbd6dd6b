#pragma once
// Turns a loaded row, or the state that a migration has transferred, into the state of a grain's
// object, with a schema migration if necessary.

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <janus/detail/codec/old_state.hpp>
#include <janus/detail/grain/grain_base.hpp>
#include <janus/store.hpp>

#include "activation/row_loading.hpp"
#include "commit/grain_state.hpp"
#include "schema/state_types.hpp"

namespace janus::detail {

class GrainActivation;

/// Throws `StorageFailed` unless `problem` is empty.
void throw_if_unreadable(GrainType const& type, std::string const& problem);

/// RowDecoder reads the program's fields from a row into a `Grain` or a `DetachedGrain`. It
/// compares the row's layout with the program's, so that no bytes are read as another type. Its
/// constructor and its methods throw `StorageFailed` if the program cannot understand the row.
class RowDecoder {
public:
    /// The row's changes must be folded, and all arguments must outlive the decoder. `types` is
    /// null for a grain without a schema, whose rows are checked only as far as their bytes allow.
    RowDecoder(GrainType const& type, StateTypes const* types, StoreRow const& row);
    RowDecoder(RowDecoder const&) = delete;
    RowDecoder& operator=(RowDecoder const&) = delete;

    /// Runs the schema migration, which drops the fields that a step has read and not carried over.
    /// Returns false if the row is not older, or if the grain has neither a step nor a field that
    /// could need one. In that case the caller must use `decode`.
    template <class Object> bool migrate(Object& object)
    {
        auto const encode = [&] {
            StateWriter writer;
            object.encode(writer);
            return writer.take();
        };
        if (row_.revision >= type_.revision) {
            return false;
        }
        read_kept_fields(object);
        std::string const adopted = unread_.empty() ? "" : encode();
        std::string fields; // the encoded object, after the latest step
        for (std::uint32_t revision = row_.revision; revision < type_.revision;) {
            std::uint32_t const next = object.migrate(revision, old_state_for(revision, fields));
            if (next == 0 && revision == row_.revision && encode().empty()) {
                return false;
            }
            check_step(revision, next);
            if (next < type_.revision) {
                fields = encode();
                check_unread_fields_unchanged(adopted, fields);
                note_writes_of_step(revision);
            }
            revision = next;
        }
        if (!unread_.empty() && !adopted.empty()) {
            refuse_unread_field(unread_.front());
        }
        forget_migrated_types();
        return true;
    }

    /// Returns the encoded fields that `migrate` has left alone, and that are unknown or may have
    /// unknown parts. The caller must decode them again to keep those.
    std::string fields_to_keep() const;

    /// Reads the fields as they are. `reader` holds the row's bytes.
    template <class Object> void decode(Object& object, StateReader& reader) const
    {
        std::optional<LayoutDifference> const conflict = find_conflict_with_program();
        // The reader refuses a visible conflict by itself, and can name the element that has it.
        if (!conflict || conflict->is_visible_in_bytes()) {
            object.decode(reader);
        }
        throw_if_unreadable(type_, describe_problem(reader, conflict));
    }

    /// Returns whether the program's layout differs from the row's.
    bool changes_layout() const
    {
        return types_ != nullptr && row_.layout != types_->encoded_fields;
    }
    /// Returns the layout for writes that keep the row's unknown fields or its newer revision, or
    /// an empty string if that is the program's layout.
    std::string layout_to_keep() const;

private:
    // The encoded fields that both the row and the program have.
    struct KeptFields {
        std::string required;
        std::vector<std::string_view> optional; // a step reads these, so they need not fit
    };

    template <class Object> void read_kept_fields(Object& object)
    {
        KeptFields const kept = find_kept_fields();
        StateReader reader(std::string_view(kept.required), Unknown::skip);
        object.decode(reader);
        throw_if_unreadable(type_, reader.reason());
        object.adopt(OldState(kept.optional, &unread_));
    }
    KeptFields find_kept_fields() const;
    void check_step(std::uint32_t from, std::uint32_t to) const;
    void check_unread_fields_unchanged(std::string_view before, std::string_view after) const;
    void refuse_unread_field(std::uint32_t tag) const;
    StateTypes::Step const* step_from(std::uint32_t revision) const;
    OldState old_state_for(std::uint32_t revision, std::string_view fields);
    void note_writes_of_step(std::uint32_t revision);
    void forget_migrated_types();
    std::optional<LayoutDifference> find_conflict_with_program() const;
    std::string describe_problem(StateReader const& reader,
                                 std::optional<LayoutDifference> const& conflict) const;

    GrainType const& type_;
    StateTypes const* types_;
    StoreRow const& row_;
    Layout stored_; // is unknown if the row has no layout, or if there is nothing to compare
    // The tags of the fields that the steps so far may have changed.
    std::set<std::uint32_t> written_;
    // Without a schema, the tags of the stored fields that neither the object nor a step has read.
    std::vector<std::uint32_t> unread_;
};

/// Checks the row and records its version in `state`. Throws an AskError as EscapedError if the row
/// could not be loaded or is damaged, and as ActivationRefused if another process owns it.
void accept_row(GrainContext const& grain, LoadResult& result, GrainState& state);

/// Decodes an accepted row into the newly constructed object. Throws `StorageFailed` if the
/// program cannot read it. Returns whether another activation might get different values from the
/// same row.
bool restore_state(GrainContext const& grain, LoadedRow& loaded, GrainState& state);

/// Makes the restored state count as unchanged. Call it before the hooks, so that their changes are
/// committed like those of a handler.
void begin_tracking_changes(GrainContext const& grain, LoadedRow& loaded, GrainState& state);

/// Is true while `restore_detached` runs on this thread. A table then discards its changes.
inline thread_local constinit bool is_restoring_detached = false;

/// Decodes a row that has the grain's fields into a new object, as an activation would. Throws if
/// the row cannot be read.
void restore_detached(GrainType const& type, StoreRow& row, DetachedGrain& object);

/// TransferredState is the state of a migrating grain whose row does not hold it, because the grain
/// has `@persist(.none)`. It is encoded like a row, so it contains no transient field. Use these
/// functions only in the grain's turns.
struct TransferredState {
    std::string bytes;
    std::uint32_t revision = 0;
    std::string layout = {}; ///< Is empty if the type has no schema.
};

/// Returns whether a deactivation leaves the grain's latest state out of its row.
bool transfers_state(GrainType const& type);

/// Returns false if the grain is active, and has a state to transfer that cannot be encoded.
bool can_encode_state(GrainActivation const& grain);

/// Returns what the next host needs besides the row, or null if it needs nothing. That is the state
/// of an active grain, or what the parts of an inactive one keep in memory. If the state cannot
/// be encoded, it logs a warning and returns null.
std::unique_ptr<TransferredState> state_to_transfer(GrainActivation const& grain);

/// Replaces the state that was restored from `loaded`. The differences count as unsaved changes. If
/// this version of the program cannot read `transferred`, it logs a warning and keeps the row's
/// state.
void restore_transferred_state(GrainContext const& grain, TransferredState transferred,
                               LoadedRow& loaded, GrainState& state);

} // namespace janus::detail
