#pragma once
// Reads the settings of a grain class from its `actor_traits`, and supplies their defaults.

#include <cstdint>
#include <span>
#include <string_view>

#include <janus/codec.hpp>
#include <janus/detail/grain/grain_base.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/protocols.hpp>

namespace janus::detail {

// -- What is stored

template <class T>
concept StatesDurability = requires { bool{actor_traits<T>::durable}; };

// Unless its traits say otherwise, a grain is durable if it has `serialize`.
template <class T> constexpr bool is_durable()
{
    if constexpr (StatesDurability<T>) {
        return actor_traits<T>::durable;
    } else {
        return requires(T& grain, StateWriter& writer) { grain.serialize(writer, 0u); };
    }
}

template <class T> constexpr Persist persist_of()
{
    if constexpr (!is_durable<T>()) {
        return Persist::never;
    } else if constexpr (requires { actor_traits<T>::persist; }) {
        return actor_traits<T>::persist;
    } else {
        return Persist::turn;
    }
}

template <class T>
concept HasSession = requires(T& grain, StateWriter& writer) { grain.janus_session(writer); };

// -- Hooks

template <class T, class... Arguments>
concept RemindableWith =
    requires(T& grain, Arguments const&... arguments) { grain.on_reminder(arguments...); };
template <class T>
concept HasReminderHook =
    RemindableWith<T, String, Timestamp> || RemindableWith<T, String> || RemindableWith<T>;

template <class T>
concept HasMigrationHook = requires(T& grain) { grain.on_migrate(String()); } ||
                           requires(T& grain) { grain.on_migrate(); };
template <class T>
concept HasDeactivationHook =
    requires(T& grain) { grain.on_deactivate(DeactivationReason()); } ||
    requires(T& grain) { grain.on_deactivate(); } ||
    requires(T& grain) { grain.on_stop(ExitReason()); } || requires(T& grain) { grain.on_stop(); };

// A grain with `on_returned` names the type of the hook's message as `returned` in its traits.
template <class T>
concept HasReturnHook = requires { typename actor_traits<T>::returned; };

// -- Settings, each with the default for a class that does not state it

// Converts milliseconds, and limits them to the longest delay of a timer.
constexpr Duration bounded_time(std::int64_t count_ms)
{
    return count_ms < max_timer_delay.millis() ? milliseconds(count_ms) : max_timer_delay;
}

template <class T> constexpr Duration idle_timeout_of()
{
    if constexpr (requires { actor_traits<T>::idle_timeout_ms; }) {
        return bounded_time(actor_traits<T>::idle_timeout_ms);
    } else {
        return minutes(15);
    }
}

// Returns zero if the stored state never expires.
template <class T> constexpr Duration expiry_of()
{
    if constexpr (requires { actor_traits<T>::expiry_ms; }) {
        return is_durable<T>() ? bounded_time(actor_traits<T>::expiry_ms) : Duration();
    } else {
        return {};
    }
}

template <class T> constexpr std::uint32_t revision_of()
{
    if constexpr (requires { actor_traits<T>::revision; }) {
        return static_cast<std::uint32_t>(actor_traits<T>::revision);
    } else {
        return 1;
    }
}

template <class T> constexpr Duration persist_interval_of()
{
    if constexpr (requires { actor_traits<T>::persist_interval_ms; }) {
        return bounded_time(actor_traits<T>::persist_interval_ms);
    } else {
        return seconds(1);
    }
}

template <class T> constexpr Unknown unknown_of()
{
    if constexpr (requires { actor_traits<T>::evolve; }) {
        return actor_traits<T>::evolve;
    } else {
        return Unknown::keep;
    }
}

// Ignoring the former names of a grain would silently start its grains from their initial state.
template <class T> constexpr std::string_view grain_name_of()
{
    static_assert(
        !requires { actor_traits<T>::former_names; },
        "a grain type has one stored name; keep its old name in `actor_traits::name`");
    return actor_traits<T>::name;
}

template <class T> constexpr std::span<std::string_view const> capabilities_of()
{
    if constexpr (requires { actor_traits<T>::requires_capabilities; }) {
        return detail::span_of(actor_traits<T>::requires_capabilities);
    } else {
        return {};
    }
}

template <class T> constexpr std::span<std::string_view const> writing_messages_of()
{
    if constexpr (requires { actor_traits<T>::writing_messages; }) {
        return detail::span_of(actor_traits<T>::writing_messages);
    } else {
        return {};
    }
}

template <class T> constexpr std::span<std::string_view const> repeatable_messages_of()
{
    if constexpr (requires { actor_traits<T>::repeatable_messages; }) {
        return detail::span_of(actor_traits<T>::repeatable_messages);
    } else {
        return {};
    }
}

template <class T> constexpr std::span<std::string_view const> atomic_messages_of()
{
    if constexpr (requires { actor_traits<T>::atomic; }) {
        static_assert(persist_of<T>() == Persist::turn && !HasSession<T>,
                      "a grain with `atomic` messages needs `Persist::turn` and no session fields");
        return detail::span_of(actor_traits<T>::atomic);
    } else {
        return {};
    }
}

// Only tests lower this limit, so that their outboxes fill up.
template <class T> constexpr std::uint32_t max_outbox_posts_of()
{
    if constexpr (requires { actor_traits<T>::max_outbox_posts; }) {
        return actor_traits<T>::max_outbox_posts;
    } else {
        return 10'000;
    }
}

// With the delays between them, ten attempts take almost nine minutes.
template <class T> constexpr std::uint32_t max_post_attempts_of()
{
    if constexpr (requires { actor_traits<T>::max_post_attempts; }) {
        return actor_traits<T>::max_post_attempts;
    } else {
        return 10;
    }
}

template <class T> constexpr Duration key_retention_of()
{
    if constexpr (requires { actor_traits<T>::key_retention_ms; }) {
        return bounded_time(actor_traits<T>::key_retention_ms);
    } else {
        return minutes(60);
    }
}

// Returns null if the grain has no `on_returned`.
template <class T> constexpr auto returned_protocols_of() -> Protocols (*)()
{
    if constexpr (HasReturnHook<T>) {
        return &ProtocolsOf<typename actor_traits<T>::returned>::list;
    } else {
        return nullptr;
    }
}

// -- Flags, which are false if the traits lack them; GrainType says what they mean

template <class T>
concept Posts = actor_traits<T>::posts;
template <class T>
concept IsDroppable = actor_traits<T>::droppable;
template <class T>
concept HasTransientState = actor_traits<T>::has_transient_state;
template <class T>
concept InitialStateVaries = actor_traits<T>::initial_state_varies;
template <class T>
concept UpgradedStateVaries = InitialStateVaries<T> || actor_traits<T>::upgraded_state_varies;
template <class T>
concept IsMovable = actor_traits<T>::is_movable;
template <class T>
concept IsPinned = actor_traits<T>::is_pinned;
template <class T>
concept HasTables = actor_traits<T>::has_tables;

// A grain can hibernate if its `run` keeps nothing from one message to the next, because the
// coroutine can then be destroyed and started again.
template <class T>
concept Hibernates = actor_traits<T>::hibernates &&
                     (persist_of<T>() == Persist::turn || persist_of<T>() == Persist::never);

} // namespace janus::detail
