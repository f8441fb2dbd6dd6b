// Implements the methods of a table. It enforces the limits, and serves a read from the cache,
// which it fills a page at a time.

#include <janus/detail/tables/untyped_table.hpp>

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include <janus/values/panic.hpp>

#include "activation/state_restoring.hpp"
#include "commit/outgoing_check.hpp"
#include "message/runtime.hpp"
#include "tables/key_encoding.hpp"
#include "tables/page_reading.hpp"

namespace janus::detail {

namespace {

// The indexes of all databases take a key of this size, even if each of its bytes is escaped.
constexpr std::size_t max_table_key_bytes = 1'024;
// These bound the memory and the time of one statement. The margin is for the encoding around a
// string of the full size.
constexpr std::size_t max_table_value_bytes = (std::size_t{4} << 20) + 16;
constexpr std::int64_t max_read_entries = 10'000;
constexpr std::size_t max_read_bytes = (std::size_t{16} << 20) + 64;

GrainActivation& grain_with_tables()
{
    GrainActivation& grain = own_activation();
    if (!grain.type().has_tables || grain.type().persist != Persist::turn) {
        panic("P004", "a grain with a `Table` needs the trait `has_tables`, and `Persist::turn`");
    }
    return grain;
}

// Ends the turn as a state does that cannot be stored, so that the caller gets `StorageFailed`.
[[noreturn]] void refuse_table_use(std::string const& message)
{
    Error const error("StorageFailed", String(message));
    own_activation().incarnation().fail(error);
    throw EscapedError(error);
}

void require_read_limit(std::int64_t limit)
{
    if (limit < 0 || limit > max_read_entries) {
        panic("P004",
              fmt::format("the `limit` of a table's method is {}, but must be from 0 to {}; "
                          "go through more entries in pages, or with `for`",
                          limit, max_read_entries));
    }
}

KeyRange keys_of(TableRead const& wanted)
{
    using enum TableRead::Start;
    KeyRange keys;
    if (wanted.start == only_bound) {
        keys = {wanted.bound, key_after(wanted.bound)};
    } else if (wanted.start != at_edge && wanted.is_descending) {
        keys.high = wanted.start == at_bound ? key_after(wanted.bound) : wanted.bound;
    } else if (wanted.start != at_edge) {
        keys.low = wanted.start == at_bound ? wanted.bound : key_after(wanted.bound);
    }
    if (!wanted.end.empty()) {
        keys.high = wanted.end;
    }
    return keys;
}

// Passes the entries of one read to its sink.
class EntryReceiver {
public:
    EntryReceiver(GrainActivation& grain, std::string_view table, EntrySink& sink)
        : grain_(grain), table_(table), sink_(sink)
    {}

    void add(Entries::value_type const& entry)
    {
        auto const& [key, value] = entry;
        ++sink_.count;
        if (sink_.keys != nullptr) {
            sink_.keys->push_back(key);
        }
        if (sink_.decode == nullptr) {
            return;
        }
        if ((bytes_ += value.size()) > max_read_bytes) {
            panic("P004", fmt::format("a read of the table `{}` would return more than 16 MiB; "
                                      "give it a lower `limit`",
                                      table_));
        }
        StateReader reader(std::string_view(value), grain_.type().unknown);
        std::string known;
        if (!sink_.decode(sink_.entries, key, reader, known) || reader.failed()) {
            refuse_table_use(
                fmt::format("an entry of the table `{}` cannot be read: {}", table_,
                            reader.failed() ? reader.reason() : "its key has another type"));
        }
        if (reader.saw_unknown()) {
            note_unknown_fields(UnknownFieldKeeper(reader.take_unknown(), std::move(known)));
        }
    }

private:
    // The value lacks those fields, so the turn must neither store it nor pass it on.
    void note_unknown_fields(UnknownFieldKeeper const& keeper)
    {
        IncompleteValues values;
        keeper.list_values(values, grain_.incarnation().state().layout());
        for (auto const& [place, encodings] : values) {
            grain_.incarnation().committer().ensure_outgoing_check().add_entry_type(
                field_tag(table_), place.second);
        }
    }

    GrainActivation& grain_;
    std::string_view const table_;
    EntrySink& sink_;
    std::size_t bytes_ = 0;
};

} // namespace

// -- Reads

Task<> UntypedTable::read(TableRead wanted, EntrySink& sink) const
{
    require_read_limit(wanted.limit);
    GrainActivation& grain = grain_with_tables();
    GrainCache& caches = GrainTables::of(grain).cache();
    TableTag const tag = field_tag(name_);
    EntryReceiver receiver(grain, name_, sink);
    std::int64_t const limit = wanted.limit + (wanted.looks_beyond_limit ? 1 : 0);
    KeyRange rest = keys_of(wanted);
    std::size_t page_entries = 0;
    while (changes_ != 0 && !rest.is_empty() && sink.count < limit) {
        TableCache const& cache = caches.of(tag);
        bool const has_key =
            wanted.start == TableRead::Start::only_bound && cache.entries().contains(rest.low);
        if (auto const known = has_key ? rest : cache.known_start_of(rest, wanted.is_descending)) {
            visit_range(cache.entries(), *known, wanted.is_descending, [&](auto const& entry) {
                receiver.add(entry);
                return sink.count < limit;
            });
            rest = wanted.is_descending ? KeyRange{std::move(rest.low), known->low}
                                        : KeyRange{known->high, std::move(rest.high)};
            continue;
        }
        // The pages grow while the grain's own removals keep them short.
        page_entries = std::max({std::min<std::size_t>(2 * page_entries, max_read_entries),
                                 static_cast<std::size_t>(limit - sink.count),
                                 wanted.reads_ahead ? GrainThresholds::entries_read_ahead()
                                                    : GrainThresholds::min_entries_read()});
        Task<TablePage> reading =
            read_page(grain, {row_of(grain), tag, rest, wanted.is_descending, page_entries,
                              GrainThresholds::entry_page_bytes()});
        TablePage page = co_await reading;
        std::size_t const cache_limit = wanted.reads_ahead
                                            ? GrainThresholds::max_sequential_cache_bytes()
                                            : GrainThresholds::max_grain_cache_bytes();
        caches.with_capacity(tag, cached_bytes(page.entries), cache_limit)
            .add(std::move(page.keys), std::move(page.entries));
    }
    if (page_entries == 0) {
        grain.runtime().get<TableMetrics>().reads.increment("cache");
    }
}

// -- Changes

void UntypedTable::set(std::string key, Option<std::string> value)
{
    if (is_restoring_detached) {
        return;
    }
    if (key.size() > max_table_key_bytes && size_of_key(key) > max_table_key_bytes) {
        refuse_table_use(fmt::format("a key of the table `{}` has {} bytes, but the limit is {}; "
                                     "use a digest of it, or keep the rest in the value",
                                     name_, size_of_key(key), max_table_key_bytes));
    }
    if (value.is_none()) {
        refuse_table_use(
            fmt::format("a value of the table `{}` nests too deep to be stored", name_));
    }
    if (value->size() > max_table_value_bytes) {
        refuse_table_use(fmt::format("a value of the table `{}` has {} bytes, but the limit is 4 "
                                     "MiB; store it in pieces",
                                     name_, value->size()));
    }
    if (OutgoingCheck* const check = own_activation().incarnation().committer().outgoing_check()) {
        check->add_entry(*value);
    }
    change(std::move(key), *std::move(value));
}

// No entry has a key beyond the limit.
void UntypedTable::remove(std::string key)
{
    if (changes_ != 0 && !is_restoring_detached && size_of_key(key) <= max_table_key_bytes) {
        change(std::move(key), std::nullopt);
    }
}

Task<bool> UntypedTable::remove_range(std::string low, std::string high, std::int64_t limit)
{
    std::vector<std::string> keys;
    EntrySink sink{.keys = &keys};
    Task<> reading = read({.start = TableRead::Start::at_bound,
                           .bound = std::move(low),
                           .limit = limit,
                           .end = std::move(high),
                           .looks_beyond_limit = true},
                          sink);
    co_await reading;
    keys.resize(static_cast<std::size_t>(std::min(sink.count, limit)));
    for (std::string& key : keys) {
        change(std::move(key), std::nullopt);
    }
    co_return sink.count > limit;
}

void UntypedTable::clear()
{
    if (changes_ != 0 && !is_restoring_detached) {
        GrainTables::of(grain_with_tables()).clear(field_tag(name_));
        ++changes_;
    }
}

// The store may still have entries of a field that another version of the program has dropped, so
// the first change clears the table.
void UntypedTable::change(std::string key, std::optional<std::string> value)
{
    GrainActivation& grain = grain_with_tables();
    GrainTables& tables = GrainTables::of(grain);
    if (changes_++ == 0) {
        tables.clear(field_tag(name_));
    }
    tables.change(field_tag(name_), std::move(key), std::move(value));
    grain.runtime().get<TableMetrics>().changes.increment();
    if (tables.is_over_limit()) {
        refuse_table_use(fmt::format("one turn can change at most {} entries or {} MiB of its "
                                     "tables; continue in another message",
                                     max_changed_entries, max_changed_bytes >> 20));
    }
}

} // namespace janus::detail
