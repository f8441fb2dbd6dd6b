#pragma once
// Janus's `Table[K, V]`.

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <janus/detail/tables/untyped_table.hpp>
#include <janus/list.hpp>
#include <janus/option.hpp>
#include <janus/task.hpp>

namespace janus {

/// An ordered map whose entries stay in the store, so that it may be larger than the memory.
///
/// A table is a stored field of a grain whose `actor_traits` have `has_tables = true`, and which is
/// stored after each turn. Use it only in that grain's turns and never in its tasks, and do not
/// copy it. Its changes are committed and undone together with the grain's other fields.
///
/// A method that returns a task may read the store. Meanwhile none of the grain's code runs, and
/// nothing is committed or sent. It sees all changes so far, and waits through an outage. It panics
/// if `limit` is negative or above 10,000, or if the result would exceed 16 MiB.
///
/// A change throws `StorageFailed` if its key exceeds 1 KiB or its value 4 MiB, or if the turn
/// changes more than 100,000 entries or 64 MiB.
template <class K, class V> class Table : detail::UntypedTable {
    static_assert(detail::is_table_key<K>,
                  "the key of a table is a number, a string, bytes, a time or a tuple of those");
    using Read = detail::TableRead;
    using enum Read::Start;

public:
    /// A key with its value.
    using Entry = std::tuple<K, V>;

    /// Goes through a table in the order of its keys, and sees the changes to later keys. The table
    /// must outlive it.
    class Cursor {
    public:
        /// Starts before the first entry.
        explicit Cursor(Table const& table) : table_(&table) {}
        /// Yields the next entry, or `none` at the end.
        Task<Option<Entry>> next()
        {
            Read wanted{.start = beyond_bound, .bound = position_.back(), .reads_ahead = true};
            position_.erase(position_.begin(), position_.end() - 1);
            return table_->one(std::move(wanted), &position_);
        }

    private:
        Table const* table_;
        std::vector<std::string> position_{""}; // ends with the last key, or precedes all keys
    };

    /// Creates the table that `serialize` stores under this name, which must be a literal.
    explicit Table(std::string_view stored_name) : UntypedTable(stored_name) {}

    using UntypedTable::serialize;

    /// Adds or replaces an entry.
    void set(K const& key, V const& value)
    {
        UntypedTable::set(encoded(key), janus::encode(value));
    }
    /// Removes the entry with this key, if there is one.
    void remove(K const& key) { UntypedTable::remove(encoded(key)); }
    /// Works like `remove`, and yields the value that the entry had.
    Task<Option<V>> take(K key)
    {
        Task<Option<V>> reading = get(key);
        Option<V> value = co_await reading;
        if (value.is_some()) {
            remove(key);
        }
        co_return value;
    }
    /// Removes and yields the entry with the smallest key.
    Task<Option<Entry>> pop_first() { return pop(first()); }
    /// Removes and yields the entry with the largest key.
    Task<Option<Entry>> pop_last() { return pop(last()); }
    /// Removes the first `limit` entries with `low <= key < high`, and yields whether more remain.
    Task<bool> remove_range(K const& low, K const& high, std::int64_t limit)
    {
        return UntypedTable::remove_range(encoded(low), encoded(high), limit);
    }
    /// Removes all entries in constant time. The purge deletes them from the store.
    void clear() { UntypedTable::clear(); }

    /// Yields the value of a key.
    Task<Option<V>> get(K const& key) const { return value_of(one({only_bound, encoded(key)})); }
    /// Yields the value of a key, or `otherwise` if there is no such entry.
    Task<V> get_or(K key, V otherwise) const
    {
        Task<Option<V>> reading = get(key);
        Option<V> value = co_await reading;
        co_return value.is_some() ? *std::move(value) : std::move(otherwise);
    }
    /// Yields whether there is an entry with this key.
    Task<bool> contains(K const& key) const { return has({only_bound, encoded(key)}, true); }
    /// Yields whether there is no entry.
    Task<bool> is_empty() const { return has({}, false); }
    /// Yields the entry with the smallest key.
    Task<Option<Entry>> first() const { return one({}); }
    /// Yields the entry with the largest key.
    Task<Option<Entry>> last() const { return one({.is_descending = true}); }
    /// Yields the entry with the largest key that is not greater than `key`.
    Task<Option<Entry>> floor(K const& key) const { return one({at_bound, encoded(key), true}); }
    /// Yields the entry with the smallest key that is not less than `key`.
    Task<Option<Entry>> ceiling(K const& key) const { return one({at_bound, encoded(key)}); }
    /// Yields the first `limit` entries with `low <= key < high`, in ascending order.
    Task<List<Entry>> range(K const& low, K const& high, std::int64_t limit) const
    {
        return all({at_bound, encoded(low), false, limit, encoded(high)});
    }
    /// Yields the `limit` entries that follow `key`, in ascending order.
    Task<List<Entry>> after(K const& key, std::int64_t limit) const
    {
        return all({beyond_bound, encoded(key), false, limit});
    }
    /// Yields the `limit` entries that precede `key`, in descending order.
    Task<List<Entry>> before(K const& key, std::int64_t limit) const
    {
        return all({beyond_bound, encoded(key), true, limit});
    }
    /// Returns a cursor before the first entry, which reads a page at a time.
    Cursor cursor() const { return Cursor(*this); }

private:
    static std::string encoded(K const& key)
    {
        return detail::encode_table_key(&key, detail::wire_type<K>);
    }

    static bool decode(void* entries, std::string_view stored_key, StateReader& reader,
                       std::string& known)
    {
        K key{};
        V value = reader.make<V>();
        if (!reader.read_single(value) && !reader.failed()) {
            known = janus::encode(value).unwrap_or(std::string());
        }
        bool const fits = detail::decode_table_key(stored_key, &key, detail::wire_type<K>);
        static_cast<List<Entry>*>(entries)->push(Entry(std::move(key), std::move(value)));
        return fits;
    }

    Task<List<Entry>> all(Read wanted, std::vector<std::string>* keys = nullptr) const
    {
        List<Entry> entries;
        detail::EntrySink sink{&decode, &entries, keys};
        Task<> reading = read(std::move(wanted), sink);
        co_await reading;
        co_return entries;
    }
    Task<Option<Entry>> one(Read wanted, std::vector<std::string>* keys = nullptr) const
    {
        Task<List<Entry>> reading = all(std::move(wanted), keys);
        List<Entry> entries = co_await reading;
        co_return entries.pop();
    }
    Task<bool> has(Read wanted, bool if_found) const
    {
        detail::EntrySink sink;
        Task<> reading = read(std::move(wanted), sink);
        co_await reading;
        co_return (sink.count != 0) == if_found;
    }
    static Task<Option<V>> value_of(Task<Option<Entry>> reading)
    {
        Option<Entry> entry = co_await reading;
        co_return entry.is_some() ? Option<V>(std::get<1>(*std::move(entry))) : Option<V>();
    }
    Task<Option<Entry>> pop(Task<Option<Entry>> reading)
    {
        Option<Entry> entry = co_await reading;
        if (entry.is_some()) {
            remove(std::get<0>(*entry));
        }
        co_return entry;
    }
};

/// Names the cursor of a table without `typename`.
template <class K, class V> using TableCursor = typename Table<K, V>::Cursor;

} // namespace janus
