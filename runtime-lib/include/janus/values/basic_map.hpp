#pragma once
// BasicMap: the methods that HashMap and SortedMap have in common. `Kind` is the class that derives
// from it, and `Table` stores the entries, which are `std::tuple<K, V>`. Copies share the table
// until one of them changes, and may live in different threads.

#include <cstdint>
#include <source_location>
#include <tuple>
#include <type_traits>
#include <utility>

#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/values/sequence.hpp>
#include <janus/values/shared.hpp>

namespace janus {

namespace detail {

// A key and the place it is used at.
template <class K> struct KeyAt {
    template <class U>
        requires std::is_convertible_v<U const&, K> KeyAt(
            U const& value, std::source_location at = std::source_location::current())
            : key(value), where(at)
        {}
        K key;
        std::source_location where;
};

template <class K> [[noreturn]] void panic_key(K const& key, std::source_location where);

} // namespace detail

template <template <class, class> class Kind, class K, class V, class Table>
class BasicMap : public Sequence<Kind<K, V>, std::tuple<K, V>> {
    using Map = Kind<K, V>;

public:
    using key_type = K;
    using mapped_type = V;
    using value_type = std::tuple<K, V>;

    std::int64_t len() const
    {
        return table_.get() ? static_cast<std::int64_t>(table_.get()->size()) : 0;
    }
    bool is_empty() const { return len() == 0; }
    auto begin() const { return table_begin(table_.get()); }
    auto end() const { return table_end(table_.get()); }

    void set(K key, V value)
    {
        Table& table = table_.own();
        auto const [entry, is_new] =
            table.insert(key, [&] { return value_type(std::move(key), std::move(value)); });
        if (!is_new) {
            std::get<1>(*entry) = std::move(value);
        }
    }
    void put(K key, V value) { set(std::move(key), std::move(value)); }
    void insert(K key, V value) { set(std::move(key), std::move(value)); }

    Option<V> get(K const& key) const
    {
        value_type const* const entry = entry_of(key);
        return entry ? Option<V>(std::get<1>(*entry)) : Option<V>();
    }
    // An entry that is there gets the new value and keeps its place.
    void extend(Map const& more)
    {
        Map const held(more);
        for (auto const& [key, value] : held) {
            set(key, value);
        }
    }
    template <class U> V get_or(K const& key, U&& other) const
    {
        value_type const* const entry = entry_of(key);
        return entry ? std::get<1>(*entry) : static_cast<V>(std::forward<U>(other));
    }
    bool contains(K const& key) const { return entry_of(key) != nullptr; }
    bool has(K const& key) const { return contains(key); }
    bool contains_key(K const& key) const { return contains(key); }
    Option<V> remove(K const& key)
    {
        if (!contains(key)) {
            return none;
        }
        K const held(key);
        auto taken = table_.own().remove(held);
        return taken ? Option<V>(std::move(std::get<1>(*taken))) : Option<V>();
    }
    void clear() { table_ = {}; }

    // For reading, where the map could be written to: `[]` would make its entries its own.
    V const& at(K const& key, std::source_location where = std::source_location::current()) const
    {
        value_type const* const entry = entry_of(key);
        if (!entry) [[unlikely]] {
            detail::panic_key(key, where);
        }
        return std::get<1>(*entry);
    }
    V const& operator[](detail::KeyAt<K> wanted) const { return at(wanted.key, wanted.where); }
    // For changes in place, `m[k].push(x)`. `m[k] = v` of Janus is `m.set(k, v)`.
    V& operator[](detail::KeyAt<K> wanted)
    {
        value_type* const entry = table_.own().change(wanted.key);
        if (!entry) [[unlikely]] {
            detail::panic_key(wanted.key, wanted.where);
        }
        return std::get<1>(*entry);
    }

    /// Returns the value of `key` for changing it in place. An absent key is added with `V()`.
    V& slot(K const& key)
    {
        return std::get<1>(*table_.own().insert(key, [&] { return value_type(key, V()); }).first);
    }
    /// Returns the value of `key`. An absent key is added with `value` first.
    V get_or_insert(K key, V value)
    {
        if (value_type const* const entry = entry_of(key)) {
            return std::get<1>(*entry);
        }
        set(std::move(key), value);
        return value;
    }

    // The next four methods first call the function with copies, and then change the map, so the
    // function may change the map as well. If the function waits, the map must stay where it is
    // until the task has ended.

    /// Returns the value of `key`. An absent key is added with `make()` first.
    template <class F> auto get_or_insert_with(K key, F make)
    {
        Option<V> present = get(key);
        auto const add = [this, key](V value) { return get_or_insert(key, std::move(value)); };
        return present.is_some() ? detail::without_call<F>(*std::move(present))
                                 : detail::call_then(make, add);
    }
    /// Replaces the value of `key` with `function(value)`. Returns whether the key was present.
    template <class F> auto update(K key, F function)
    {
        Option<V> const present = get(key);
        auto const store = [this, key](V value) {
            set(key, std::move(value));
            return true;
        };
        return present.is_some() ? detail::call_then(function, store, *present)
                                 : detail::without_call<F, V>(false);
    }
    /// Sets the value of `key` to `function(value)`, where an absent key has the value `initial`.
    template <class F> auto update(K key, V initial, F function)
    {
        auto const store = [this, key](V value) { set(key, std::move(value)); };
        return detail::call_then(function, store, get_or(key, std::move(initial)));
    }
    /// Removes the entries for which `keep(entry)` is false.
    template <class F> auto retain(F keep)
    {
        return detail::then(this->rejected_by(std::move(keep)),
                            [this](List<value_type> const& rejected) {
                                for (value_type const& entry : rejected) {
                                    remove(std::get<0>(entry));
                                }
                            });
    }

    /// Returns a map of the same kind with the same keys and `function(value)` as their values.
    template <class F> auto map_values(F function) const
    {
        using U = detail::Returned<F, V const&>;
        return this->template adapt<Kind<K, U>>(
            [function](value_type const& entry) mutable { return function(std::get<1>(entry)); },
            [](auto& out, value_type const& entry, U value) {
                out.set(std::get<0>(entry), std::move(value));
                return true;
            });
    }
    List<K> keys() const { return column<0>(); }
    List<V> values() const { return column<1>(); }
    List<value_type> entries() const { return this->to_list(); }

    // Equal entries; their order does not matter.
    friend bool operator==(BasicMap const& a, BasicMap const& b) { return a.has_entries_of(b); }

protected:
    friend detail::JournalAccess;

    detail::Shared<Table> table_;

private:
    value_type const* entry_of(K const& key) const
    {
        return table_.get() ? table_.get()->find(key) : nullptr;
    }
    bool has_entries_of(BasicMap const& other) const
    {
        return len() == other.len() && other.feed([this](value_type const& wanted) {
            value_type const* const entry = entry_of(std::get<0>(wanted));
            return entry && std::get<1>(*entry) == std::get<1>(wanted);
        });
    }
    template <std::size_t part> auto column() const
    {
        List<std::tuple_element_t<part, value_type>> parts;
        parts.reserve(len());
        for (value_type const& entry : *this) {
            parts.push(std::get<part>(entry));
        }
        return parts;
    }
};

} // namespace janus
