#pragma once
// A grain while it is awake: the state of one incarnation. Only the grain's own turn touches it,
// but for the result of the load.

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
    bool is_found = false; // something was stored under one of the names
    std::string dropped;   // a field that the revision of the row no longer has
    std::atomic<bool> ready{false};
};

struct GrainActivation::Incarnation final : Pooled, LiveState {
    std::string encoded() override;
    void show(StateParts& parts) override;
    UnknownFields& unknown_fields() override { return unknown; }

    Grain* grain = nullptr;
    EffectBuffer effects; // of the turn under way
    std::shared_ptr<GrainLoad> load;
    StoredState stored;
    UnknownFields unknown;
    Reminders reminders;
    // The state as `erase()` left it, until the next commit erases or replaces the row.
    std::unique_ptr<std::string> erased_state;
    std::uint64_t etag = 0;
    std::uint64_t epoch = 0;
    // Of a state that a newer program has written. It stays, or that would migrate it again.
    std::uint32_t newer_revision = 0;
    Option<Timestamp> stored_at;
    std::exception_ptr failure;
    bool reminders_changed = false; // since the last write, also by on_activate
    bool save_wanted = false;
    bool untouched = false;            // the message being handled changes nothing
    bool is_waiting_for_lease = false; // for want of a lease
    bool deactivation_requested = false;
    bool is_shutting_down = false;
    DeactivationReason reason = DeactivationReason::requested;
    bool took_message = false;
    std::uint32_t messages = 0;
    std::int64_t idle_since = 0;
    std::int64_t hibernates_at = 0; // if it is still idle then, and the node crowded
    // Until its first turn: who resumes it may hold the lock of the timer's wheel.
    std::unique_ptr<Hibernation> resumed_from;
    Timer idle;
    Timer interval; // until the state is stored again
    bool interval_runs = false;
};

} // namespace janus::detail
