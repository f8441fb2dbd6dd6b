#pragma once
// Grains: actors with an identity and stored state. `grain<T>(key…)` names one without activating
// it; its first message does, and after some idle time it goes back to the store. A turn that
// changed the state is stored before anything it sent or answered leaves. Inside actors and `main`;
// from C++ threads use `ActorSystem::grain`.

#include <cstdint>
#include <string>
#include <utility>

#include <janus/actor_ref.hpp>
#include <janus/detail/grain/grain_activation.hpp>
#include <janus/detail/grain/grain_body.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/hash_map.hpp>
#include <janus/option.hpp>
#include <janus/process.hpp>
#include <janus/spawn.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

namespace detail {

void activate_grain(Address grain);
void deactivate_grain(Address grain);
// Encoded keys, see `grain_keys`. `after` is one, or empty; `fits` says which the program can read.
Task<Result<List<Bytes>>> stored_keys(String type, String prefix, std::string after,
                                      std::int64_t limit, bool (*fits)(std::string_view key));

// `Key` is the tuple of a grain's parameters; `K` the same, or its only part.
template <class K, class Key>
Task<Result<List<K>>> keys_as(String type, String prefix, Option<K> after, std::int64_t limit)
{
    bool (*const fits)(std::string_view) = [](auto key) { return decode<Key>(key).is_some(); };
    std::string const last = after ? encoded_key(encode(Key(*after))) : std::string();
    auto listing = stored_keys(type, prefix, last, limit, fits);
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
ActorRef<typename actor_traits<T>::message> grain_in(Runtime& runtime, Parts&&... parts)
{
    using Key = typename actor_traits<T>::key;
    Key const key(std::forward<Parts>(parts)...);
    return ActorRef<typename actor_traits<T>::message>(
        find_grain(runtime, grain_type<T>(), encoded_key(encode(key))));
}

} // namespace detail

template <class T, class... Parts> auto grain(Parts&&... parts)
{
    return detail::grain_in<T>(detail::current_runtime(), std::forward<Parts>(parts)...);
}

// `lookup(Account, "customers", "ann")` names the grain with this key: the same name is another
// grain in another namespace.
String key_in_namespace(String const& space, String const& name);

// The same, and wakes it up without a message.
template <class T, class... Parts> auto activate(Parts&&... parts)
{
    auto ref = grain<T>(std::forward<Parts>(parts)...);
    detail::activate_grain(ref.address());
    return ref;
}

// `Account.all(…)`: the next keys of the grains of a stored type that have state, in the store's
// order; fewer than `limit` only at the end. A prefix is that of the key's first part, a String.
// Wakes nobody and asks no other node. Fails with StorageFailed.
template <class K> auto grain_keys(String type, String prefix, Option<K> after, std::int64_t limit)
{
    return detail::keys_as<K, std::tuple<K>>(type, prefix, after, limit);
}
// The same for keys of several parts.
template <class Key>
auto grain_key_tuples(String type, String prefix, Option<Key> after, std::int64_t limit)
{
    return detail::keys_as<Key, Key>(type, prefix, after, limit);
}

// The names and types in a grain's state, as `janusc schema show` prints them. A program leaves
// them in its store for `janusc state`. Made before `main`, of literals.
class GrainSchema {
public:
    GrainSchema(std::string_view type, std::string_view json);
};

// `a.deactivate()`: it handles what it has, is stored, and sleeps until the next message.
template <class M> void deactivate(ActorRef<M> const& grain)
{
    detail::deactivate_grain(grain.address());
}

// -- `with Storage`, for the running grain

// `co_await` it by name: everything changed so far is stored, and what was sent has left.
inline detail::Saving save()
{
    detail::own_activation().request_save();
    return detail::Saving(detail::own_activation());
}
inline void reload()
{
    detail::own_activation().reload();
}
inline void erase()
{
    detail::own_activation().erase();
}
inline Option<Timestamp> stored_at()
{
    return detail::own_activation().stored_at();
}

// Starts to store everything changed so far and does not wait: a crash later in this turn keeps
// it. What was sent so far leaves when it is stored.
inline void grain_save()
{
    detail::own_activation().save_now();
}
inline void grain_reload()
{
    reload();
}
inline void grain_erase()
{
    erase();
}
inline Option<Timestamp> grain_stored_at()
{
    return stored_at();
}

// Said before a message is handled: it changes nothing that is stored.
inline void state_unchanged()
{
    detail::own_activation().leave_unchanged();
}

/// Implements `self.remind(…)`. `on_reminder` is called at least once after `after`, and then every
/// `every` unless that is zero. Both count as at least one second. A hook that fails is called
/// again after a backoff. Call it from the grain's own turn.
inline void grain_remind(String const& name, Duration after, Duration every = {})
{
    detail::own_activation().remind(name, after, every);
}
inline void grain_forget(String const& name)
{
    detail::own_activation().forget(name);
}

// -- `with Caching[K, V]`: a field of the grain that is not stored

template <class K = String, class V = Bytes> class Cache {
public:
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
    void put(K key, V value, std::int64_t ttl_ms)
    {
        std::int64_t const now = time_monotonic_millis();
        if (entries_.len() >= next_sweep_) {
            sweep(now);
        }
        entries_.set(std::move(key), {std::move(value), now + ttl_ms});
    }
    void drop(K const& key) { entries_.remove(key); }

private:
    // Expired entries go when the cache has doubled.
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

template <> struct janus::type_info<janus::DeactivationReason> {
    static constexpr std::string_view name = "DeactivationReason";
    static constexpr std::array<janus::EnumCase<janus::DeactivationReason>, 5> cases{
        {{janus::DeactivationReason::idle, "idle"},
         {janus::DeactivationReason::memory, "memory"},
         {janus::DeactivationReason::requested, "requested"},
         {janus::DeactivationReason::shutdown, "shutdown"},
         {janus::DeactivationReason::migrating, "migrating"}}};
};
