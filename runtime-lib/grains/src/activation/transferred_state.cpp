#include "activation/transferred_state.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/error.hpp>

#include "activation/grain_host.hpp"
#include "activation/incarnation.hpp"
#include "activation/part_calls.hpp"
#include "activation/rows/state_restoring.hpp"

namespace janus::detail {

namespace {

std::optional<std::string> try_encode(GrainState& state)
try {
    return state.encoded();
} catch (EscapedError const&) {
    return std::nullopt;
}

std::unique_ptr<TransferredState> parts_to_transfer(GrainActivation const& grain)
{
    StateWriter writer;
    write_unstored_reminders(grain, writer);
    TransferredState state{writer.take(), grain.type().revision};
    return state.bytes.empty() ? nullptr : std::make_unique<TransferredState>(std::move(state));
}

void report_lost_state(GrainContext const& grain, std::string_view reason)
{
    grain.host().report_once(LogLevel::warning,
                             fmt::format("a grain of the type {} has lost its unsaved state in a "
                                         "migration, because {}",
                                         shown_name(grain.type().name), reason));
}

} // namespace

bool transfers_state(GrainType const& type)
{
    return type.persist == Persist::never;
}

bool can_encode_state(GrainActivation const& grain)
{
    return !transfers_state(grain.type()) || !grain.is_active() ||
           try_encode(grain.incarnation().state()).has_value();
}

std::unique_ptr<TransferredState> state_to_transfer(GrainActivation const& grain)
{
    if (!grain.is_active()) {
        return parts_to_transfer(grain);
    }
    if (!transfers_state(grain.type())) {
        return nullptr;
    }
    GrainState& state = grain.incarnation().state();
    std::optional<std::string> bytes = try_encode(state);
    if (!bytes) {
        report_lost_state(grain, state.unknown.limits_changes()
                                     ? "it has changed a value with fields of another version"
                                     : "that state nests deeper than 64 levels");
    }
    if (!bytes || bytes->empty()) {
        return nullptr;
    }
    return std::make_unique<TransferredState>(
        TransferredState{*std::move(bytes), std::max(grain.type().revision, state.newer_revision),
                         std::string(state.layout())});
}

void restore_transferred_state(GrainContext const& grain, TransferredState transferred,
                               LoadedRow& loaded, GrainState& state)
{
    if (grain.type().persist != Persist::never) { // unlike in the version that the source runs
        state.row.contents.begin(state, loaded.result.row.bytes);
        loaded.is_transferred = true;
    }
    Option<Timestamp> const stored_at = state.row.stored_at;
    auto const restore_from = [&](LoadedRow& source) {
        state.unknown = {};
        restore_state(grain, source, state);
        state.row.stored_at = stored_at;
    };
    LoadedRow unsaved;
    unsaved.result.row.has_state = true;
    unsaved.result.row.bytes = std::move(transferred.bytes);
    unsaved.result.row.revision = transferred.revision;
    unsaved.result.row.layout = std::move(transferred.layout);
    // A schema migration must start from the initial values. Otherwise the object is reused,
    // because the initialisers of its fields may have effects, such as `spawn`.
    if (loaded.result.row.has_state && transferred.revision < grain.type().revision) {
        state.object->construct();
    }
    try {
        restore_from(unsaved);
    } catch (EscapedError const&) {
        report_lost_state(grain, "this version of the program cannot read that state");
        state.newer_revision = 0;
        state.object->construct();
        restore_from(loaded);
    }
}

} // namespace janus::detail
