#pragma once
// The state of a grain between one activation and the following deactivation or crash. Only the
// grain's own turns use it, except that the store's thread fills in GrainLoad.

#include <atomic>
#include <cstdint>
#include <exception>
#include <memory>
#include <string>

#include <janus/detail/codec/unknown_fields.hpp>
#include <janus/detail/grain/grain_activation.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/store.hpp>

#include "grain/commit_queue.hpp"
#include "grain/hibernation.hpp"
#include "grain/reminders.hpp"
#include "grain/stored_state.hpp"
#include "message/effect_buffer.hpp"

namespace janus::detail {

struct GrainLoad {
    LoadResult result;
    bool is_found = false; // a row was found under the present name or a former one
    std::string dropped;   // a field that the row's newer revision no longer has
    std::atomic<bool> ready{false};
};

struct GrainActivation::Incarnation final : Pooled, LiveState {
    std::string encoded() override;
    void show(StateParts& parts) override;
    UnknownFields& unknown_fields() override { return unknown; }

    Grain* grain = nullptr;
    EffectBuffer effects; // what the current turn has sent
    std::shared_ptr<GrainLoad> load;
    StoredState stored;
    UnknownFields unknown;
    Reminders reminders;
    // The state as `erase()` left it, until the next commit erases or replaces the row.
    std::unique_ptr<std::string> erased_state;
    std::uint64_t etag = 0;
    std::uint64_t epoch = 0;
    // The revision of a state that a newer program has written, or 0. Writes keep it, because that
    // program would otherwise migrate the state a second time.
    std::uint32_t newer_revision = 0;
    Option<Timestamp> stored_at;
    std::exception_ptr failure;
    bool reminders_changed = false; // since the last write, including during on_activate
    bool save_wanted = false;
    bool untouched = false; // the message being handled changes nothing
    bool is_waiting_for_lease = false;
    bool deactivation_requested = false;
    bool is_shutting_down = false;
    DeactivationReason reason = DeactivationReason::requested;
    bool took_message = false;
    std::uint32_t messages = 0;
    std::int64_t idle_since = 0;
    std::int64_t hibernates_at = 0; // applies only under memory pressure
    // This is kept until the first turn, because the thread that resumes the grain may hold the
    // lock of the timer wheel, which destroying the timer needs.
    std::unique_ptr<Hibernation> resumed_from;
    Timer idle;
    Timer interval; // fires when `@persist(.interval(…))` is due
    bool interval_runs = false;
};

} // namespace janus::detail
