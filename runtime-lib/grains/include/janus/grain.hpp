#pragma once
// A grain is an actor with an identity and stored state. Its first message activates it, and it is
// deactivated after it has been idle for some time. When a turn changes the state, the new state is
// stored before any message or reply of that turn leaves. Call these functions from an actor or
// from `main`. Other threads use `ActorSystem::grain`.
//
// Stored and session fields belong to the grain's turns. A task may use them only if
// `Nursery::spawn_sharing` has started it, in a nursery that closes before the handler ends. Any
// other task gets copies, and sends its grain a message.

#include <cstdint>
#include <initializer_list>
#include <source_location>
#include <string>
#include <utility>

#include <janus/actor_ref.hpp>
#include <janus/detail/grain/grain_base.hpp>
#include <janus/detail/grain/grain_body.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/grain_ref.hpp>
#include <janus/hash_map.hpp>
#include <janus/option.hpp>
#include <janus/process.hpp>
#include <janus/spawn.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

namespace detail {

void activate_grain(Address grain);
void deactivate_grain(Address grain);
void note_varying_field_used() noexcept;
// Implements `grain_keys` on encoded keys. `after` is an encoded key, or empty to start at the
// beginning. Keys for which `fits` returns false are skipped.
Task<Result<List<Bytes>>> stored_keys(String type, String prefix, std::string after,
                                      std::int64_t limit, bool (*fits)(std::string_view key));

// `Key` is the tuple of a grain's parameters. `K` is that tuple too, or its only element.
template <class K, class Key>
Task<Result<List<K>>> keys_as(String type, String prefix, Option<K> after,
                              Option<std::int64_t> limit)
{
    bool (*const fits)(std::string_view) = [](auto key) { return decode<Key>(key).is_some(); };
    std::string const last = after ? encoded_key(encode_key(Key(*after))) : std::string();
    auto listing = stored_keys(type, prefix, last, limit ? *limit : INT64_MAX, fits);
    Result<List<Bytes>> found = co_await listing;
    if (found.is_error()) {
        co_return std::move(found).failure();
    }
    List<K> keys;
    for (Bytes const& key : *found) {
        keys.push(std::make_from_tuple<K>(*decode<Key>(key.view())));
    }
    co_return keys;
}

template <class T, class... Parts>
ActorRef<MessageOf<T>> grain_in(Runtime& runtime, Parts&&... parts)
{
    using Key = typename InterfaceOf<T>::key;
    static_assert(std::is_constructible_v<Key, Parts...>,
                  "the key must match the parameters of the grain in number and type");
    Key const key(std::forward<Parts>(parts)...);
    return ActorRef<MessageOf<T>>(
        find_grain(runtime, grain_type<T>(), encoded_key(encode_key(key))));
}

} // namespace detail

/// Returns a reference to the grain of class `T` whose key consists of `parts`. This does not
/// activate the grain. Keys are compared by their encoding, and not with `==`. Panics if the key
/// nests deeper than 64 levels.
template <class T, class... Parts> auto grain(Parts&&... parts)
{
    return detail::grain_in<T>(detail::current_runtime(), std::forward<Parts>(parts)...);
}

/// Returns the key of the grain `name` in the namespace `space`, as in `lookup(Account,
/// "customers", "ann")`. Different pairs always yield different keys.
String key_in_namespace(String const& space, String const& name);

/// Returns a reference as `grain` does, and starts to activate the grain without a message.
template <class T, class... Parts> auto activate(Parts&&... parts)
{
    auto ref = grain<T>(std::forward<Parts>(parts)...);
    detail::activate_grain(ref.address());
    return ref;
}

/// Implements `Account.all(…)`. Returns a task that yields all or up to `limit` keys of grains
/// with stored state, in the store's order, starting after the key `after`. The page is shorter
/// than `limit` only at the end. `type` is the stored name of the grain type. If `prefix` is not
/// empty, the first part of a key must be a string that begins with it.
///
/// The task reads only the store, and activates no grain. It fails with `StorageFailed`.
template <class K>
auto grain_keys(String type, String prefix = {}, Option<K> after = {},
                Option<std::int64_t> limit = {})
{
    return detail::keys_as<K, std::tuple<K>>(type, prefix, after, limit);
}
/// Lists keys as `grain_keys` does, for grains whose key is a tuple of several parts.
template <class Key>
auto grain_key_tuples(String type, String prefix = {}, Option<Key> after = {},
                      Option<std::int64_t> limit = {})
{
    return detail::keys_as<Key, Key>(type, prefix, after, limit);
}

/// Registers the names and types in a grain's state, as `janusc schema show` prints them. The
/// program checks stored states against them, and writes them to its store for `janusc state`.
/// Used by generated code.
class GrainSchema {
public:
    /// Registers the schema of `type`. Call it before `main`, with string literals.
    /// `stored_types` has the `type_info` names of the structs and sums that the grain stores,
    /// whose values lose no field between two versions. It also has "TYPE.field" for each of their
    /// fields whose default may vary.
    GrainSchema(std::string_view type, std::string_view json, std::uint32_t revision = 1,
                std::initializer_list<std::string_view> stored_types = {});
};

/// Asks a grain to deactivate, and returns at once. The grain first handles the messages in its
/// mailbox and stores its state. The next message activates it again.
template <class M> void deactivate(ActorRef<M> const& grain)
{
    detail::deactivate_grain(grain.address());
}

// The following functions act on the running grain, and panic outside a grain.

/// Returns an awaitable that completes when all changes so far are stored and the messages sent so
/// far have left. Assign it to a variable before you `co_await` it. It waits through an outage of
/// the store. The grain crashes with `StorageFailed` if the commit fails permanently.
detail::Saving save();
/// Resets all fields and reminders. The next commit erases the stored state, unless the grain has
/// changed its state again by then.
void erase();
/// Returns when the state was last written, or `none` if no state is stored.
Option<Timestamp> stored_at();

/// Starts to store all changes so far, and returns without waiting. The changes survive a crash
/// later in this turn. Messages sent so far leave when the commit is complete.
void grain_save();
/// Calls `erase`. Used by generated code.
inline void grain_erase()
{
    erase();
}
/// Calls `stored_at`. Used by generated code.
inline Option<Timestamp> grain_stored_at()
{
    return stored_at();
}

/// Returns `field`, which is a stored field whose initial value varies. After `erase`, this makes
/// the grain store its new initial values, because the caller may pass them on. Does nothing
/// outside a grain. Used by generated code.
template <class T> T& grain_use(T& field) noexcept
{
    detail::note_varying_field_used();
    return field;
}

/// Promises that the current message changes no stored field, so that the runtime need not encode
/// and compare the state afterwards. Used by generated code.
void state_unchanged();

/// Implements `self.remind(…)`. `on_reminder` is called at least once after `after`, and then every
/// `every` if that is given. Both count as at least one second. A hook that fails is called
/// again after a backoff. Call it from the grain's own turn.
void grain_remind(String const& name, Duration after, Option<Duration> every = none);
/// Implements `self.remind(…, at: …)`. Like the overload with a delay, but the first call is due at
/// `at`, or at once if that time has passed. `at` is limited to the years 1970 to 9999.
void grain_remind(String const& name, Timestamp at, Option<Duration> every = none);
/// Implements `self.remind(…, cron: …)`. `on_reminder` is called at each time that `calendar_next`
/// returns, and once for all times that were missed. Does nothing if the reminder already has this
/// schedule. Panics if the expression or the zone is invalid. Call it from the grain's own turn.
void grain_remind_cron(String const& name, String const& cron, String const& zone = "UTC",
                       std::source_location where = std::source_location::current());
/// Cancels the reminder `name`, if there is one. Call it from the grain's own turn.
void grain_forget(String const& name);

/// Holds values that expire. It implements `with Caching[K, V]` as a field of the grain that is not
/// stored. Use it only from the actor that owns it.
template <class K = String, class V = Bytes> class Cache {
public:
    /// Returns the value of `key`, or `none` if there is no such entry or it has expired.
    Option<V> get(K const& key)
    {
        auto const entry = entries_.get(key);
        if (entry.is_none()) {
            return none;
        }
        if (std::get<1>(*entry) < time_monotonic_millis()) {
            entries_.remove(key);
            return none;
        }
        return std::get<0>(*entry);
    }
    /// Adds or replaces an entry, which expires after `ttl_ms` milliseconds.
    void put(K key, V value, std::int64_t ttl_ms)
    {
        std::int64_t const now = time_monotonic_millis();
        if (entries_.len() >= next_sweep_) {
            sweep(now);
        }
        entries_.set(std::move(key), {std::move(value), now + ttl_ms});
    }
    /// Removes the entry of `key`, if there is one.
    void drop(K const& key) { entries_.remove(key); }

private:
    // Removes expired entries. It runs when the cache has doubled, which keeps `put` amortised
    // constant-time.
    void sweep(std::int64_t now)
    {
        HashMap<K, std::tuple<V, std::int64_t>> kept;
        for (auto const& [key, entry] : entries_) {
            if (std::get<1>(entry) >= now) {
                kept.set(key, entry);
            }
        }
        entries_ = std::move(kept);
        next_sweep_ = entries_.len() * 2 < 64 ? 64 : entries_.len() * 2;
    }

    HashMap<K, std::tuple<V, std::int64_t>> entries_;
    std::int64_t next_sweep_ = 64;
};

} // namespace janus

/// Describes `DeactivationReason` for printing and encoding. Used by generated code.
template <> struct janus::type_info<janus::DeactivationReason> {
    /// The name of the type.
    static constexpr std::string_view name = "DeactivationReason";
    /// The values and their names.
    static constexpr std::array<janus::EnumCase<janus::DeactivationReason>, 6> cases{
        {{janus::DeactivationReason::idle, "idle"},
         {janus::DeactivationReason::memory, "memory"},
         {janus::DeactivationReason::requested, "requested"},
         {janus::DeactivationReason::shutdown, "shutdown"},
         {janus::DeactivationReason::migrating, "migrating"},
         {janus::DeactivationReason::expired, "expired"}}};
};
