// Bounds the rows that each statement of a store reads. A workload uses every operation, and each
// of its steps declares how many rows it needs. The database reports what it has really read.
// A new operation of the store needs a step here; see docs/internals/store-engines.md.

#include "entry_calls.hpp"
#include "observed_engines.hpp"
#include "postgresql/postgresql_store.hpp"
#include "source_statements.hpp"
#include "store/purging.hpp"
#include "store/runtime_rows.hpp"
#include "store/store_engine.hpp"
#include "views/sample_view.hpp"

namespace rows_read_test {

using namespace std::string_literals;
using namespace janus::detail;
using janus::CommitResult;
using janus::ListResult;
using janus::LoadResult;
using janus::RowTime;
using janus::Store;
using janus::StoreKey;
using janus::StoreStatus;
using janus::StoreWrite;
using observed_engines::Engine;
using observed_engines::Reading;
using store_calls::result_of;
using store_calls::wait_for;

using Keys = std::vector<StoreKey>;
using Change = std::function<void(StoreWrite&)>;

// The rows of the first type have their columns, and those of the second wait for the backfill.
constexpr janus::ViewIndex indexes[]{{.fields = {"city"}},
                                     {.fields = {"balance"}},
                                     {.fields = {"city", "balance"}, .is_unique = true}};
constexpr std::size_t by_pair = 2;
constexpr janus::GrainView indexed{sample_view::accounts.type, "accounts", 1,
                                   sample_view::old_accounts.columns, indexes};
constexpr janus::GrainView unfilled{"bank.Loan", "loans", 1, indexed.columns, indexed.indexes};
constexpr std::array<std::string_view, 3> grain_types{indexed.type, unfilled.type, "bank.Plain"};

constexpr std::size_t rows_per_type = 600;      // far more than any step may read
constexpr std::size_t group_size = 12;          // enough for the statements that take arrays
constexpr std::uint64_t dead_owner = 1'000'000; // no process has this number
constexpr std::size_t page_size = 3;
constexpr std::size_t long_key_size = 3'000; // more than fits into an index of PostgreSQL
// Few such keys fit into a page, so that walking an index shows in the number of pages.
constexpr std::size_t filler_key_size = 480;
// The filler rows have these times plus their number, and the rows of the steps lie in the middle.
constexpr std::int64_t first_reminder = 1'000, first_purge = 5'000, middle = rows_per_type / 2;

struct Step {
    std::string name;
    std::size_t rows = 0;
    std::size_t begin = 0; // the engine's positions
    std::size_t end = 0;
};

// Holds the steps of all workloads on one engine.
struct Protocol {
    Engine& engine;
    std::string situation = {};
    std::vector<Step> steps = {};
    std::uint64_t serial = 0; // makes keys and write ids unique
};

template <class Result, class Start> std::future<Result> start(Start begin)
{
    auto const promise = std::make_shared<std::promise<Result>>();
    begin([promise](Result result) { promise->set_value(std::move(result)); });
    return promise->get_future();
}

// Makes `count` requests, which queue up behind a blocked one and so form full batches.
template <class Result, class Request>
std::vector<std::future<Result>> start_together(Store& store, std::size_t count, Request request)
{
    std::promise<void> gate;
    if (count > 1) {
        wait_for(start<bool>([&](auto is_blocked) {
            store.read({}, [is_blocked, opened = gate.get_future().share()](LoadResult const&) {
                is_blocked(true);
                opened.wait();
            });
        }));
    }
    std::vector<std::future<Result>> results;
    for (std::size_t i = 0; i < count; ++i) {
        results.push_back(start<Result>([&](auto done) { request(i, done); }));
    }
    gate.set_value();
    return results;
}

template <class Result> Result require_done(Result result)
{
    if (result.status != StoreStatus::done) {
        FAIL("status " << static_cast<int>(result.status) << ": " << result.failure.text);
    }
    return result;
}

template <class Result, class Request>
std::vector<Result> run_together(Store& store, std::size_t count, Request request)
{
    std::vector<Result> results;
    for (auto& result : start_together<Result>(store, count, request)) {
        results.push_back(require_done(wait_for(std::move(result))));
    }
    return results;
}

// Opens the store twice, and keeps the sessions with their plans for as long as it lives.
class Workload {
public:
    explicit Workload(Protocol& protocol) : protocol_(protocol)
    {
        step("open", group_size, [&] {
            store_ = janus::open_store(protocol.engine.address(), "test");
            other_ = janus::open_store(protocol.engine.address(), "test");
            members_ = store_->open_members();
            store_->features().diagnosis->exit_when_replaced(log_);
        });
        for (janus::GrainView const& view : {indexed, unfilled}) {
            step("search before the schema is updated", 1,
                 [&] { sample_view::keys_from(*store_, {view, FindIncomplete{{}, 1}}); });
            step("update the schema", group_size,
                 [&] { sample_view::update_schema(*store_, view); });
        }
        step("read before any write", 1, [&] { read(new_keys(grain_types[0], 1)); });
    }

    // Adds rows of each type. A quarter of them are erased, and a quarter are only claimed.
    void fill(std::size_t count)
    {
        largest_fill_ = count;
        Keys keys;
        for (std::string_view const type : grain_types) {
            for (std::size_t i = 0; i < count; ++i) {
                std::size_t const size = i % 40 == 5 ? long_key_size : filler_key_size;
                keys.push_back({std::string(type), fmt::format("{:04} {:x<{}}", i, count, size)});
            }
        }
        load(keys);
        auto const number_of = [](StoreKey const& key) { return std::stoi(key.key); };
        std::erase_if(keys, [&](StoreKey const& key) { return number_of(key) % 4 == 3; });
        auto const describe = [&](StoreWrite& write) {
            int const number = number_of(write.key);
            write.erase = number % 4 == 2;
            write.next_reminder = RowTime(write.erase ? 0 : first_reminder + number);
            write.purge_at = RowTime(number % 4 == 1 ? first_purge + number : 0);
            write.columns = columns_of(write.key, number);
        };
        write(keys, [&](StoreWrite& change) {
            describe(change);
            if (number_of(change.key) % 4 == 1) {
                entry_calls::add_changes(change, {{1, entry_calls::numbered_entries(2, "value")}});
            }
        });
        std::erase_if(keys, [&](StoreKey const& key) { return number_of(key) % 4 != 0; });
        write(keys, [&](StoreWrite& change) {
            describe(change);
            change.appends = true;
        });
    }

    void run(std::string situation)
    {
        protocol_.situation = std::move(situation);
        use_rows(new_keys(indexed.type, 1));
        use_rows(new_keys(indexed.type, group_size));
        use_rows(new_keys(grain_types.back(), 1, long_key_size));
        use_rows(new_keys(schema_type, 1));
        use_large_table();
        create_with_claims();
        insert_in_bulk();
        notice_deletion();
        wait_for_locked_row();
        list_rows();
        list_candidates();
        query();
        backfill();
        exchange_heartbeats();
    }

    // A store with buckets leaves such rows to the caller.
    void insert_in_bulk()
    {
        std::vector<StoreWrite> writes;
        for (StoreKey const& key : new_keys(grain_types.back(), group_size)) {
            writes.push_back({.key = key, .epoch = 1, .bytes = "state"});
        }
        RestoreMarking& marking = *store_->features().marking;
        step("insert in bulk", group_size,
             [&] { CHECK(marking.try_insert(writes) == store_->has_one_database()); });
        CHECK(!marking.try_insert(writes));
    }

    // The stand-in for Citus cannot pause its workers.
    void export_rows()
    {
        auto const engine =
            std::ranges::find(store_engines(), protocol_.engine.name(), &StoreEngine::name);
        if (store_->shard_count() == 1) {
            step("export", grain_types.size() * rows_per_type, [&] {
                engine->export_rows(protocol_.engine.address(), [](auto const&, auto) {});
            });
        }
    }

    // The store opens a new session, and settles the writes of the former one.
    void renew_owner()
    {
        step("renew the owner", 1, [&] {
            store_->renew_owner();
            load(new_keys(indexed.type, 1));
        });
    }

private:
    void step(std::string_view name, std::size_t rows, std::function<void()> const& work)
    {
        Step taken{fmt::format("'{}' {}", name, protocol_.situation), rows,
                   protocol_.engine.position()};
        INFO(taken.name);
        work();
        taken.end = protocol_.engine.position();
        protocol_.steps.push_back(std::move(taken));
    }

    // Returns the rows that a listing passes to find `count`. Half of the rows have no state, and
    // the stand-in for Citus keeps all shards in one table.
    std::size_t spread(std::size_t count) const { return 2 * count * store_->shard_count(); }

    Keys new_keys(std::string_view type, std::size_t count, std::size_t size = 1)
    {
        Keys keys;
        for (std::size_t i = 0; i < count; ++i) {
            keys.push_back({std::string(type),
                            fmt::format("{:04} step {:x<{}}", middle, ++protocol_.serial, size)});
        }
        return keys;
    }

    // Two cities have half of the rows each.
    static janus::StoreColumns columns_of(StoreKey const& key, std::int64_t number)
    {
        if (key.type != indexed.type) {
            return {};
        }
        return sample_view::columns_with("owner",
                                         {{sample_view::city, number < middle ? "Bern" : "Oslo"s},
                                          {sample_view::balance, number}},
                                         indexed);
    }

    // Makes a request for each key, and remembers the rows for later writes.
    void fetch(Keys const& keys, std::function<void(StoreKey const&, Store::Loaded)> const& request)
    {
        std::vector<LoadResult> found = run_together<LoadResult>(
            *store_, keys.size(), [&](std::size_t i, auto done) { request(keys[i], done); });
        for (std::size_t i = 0; i < keys.size(); ++i) {
            rows_[keys[i]] = std::move(found[i].row);
        }
    }

    void read(Keys const& keys) { fetch(keys, std::bind_front(&Store::read, store_.get())); }
    void load(Keys const& keys) { fetch(keys, std::bind_front(&Store::load, store_.get())); }

    void claim(Keys const& keys, std::uint64_t owner)
    {
        fetch(keys, std::bind_front(&Store::locate, store_.get()));
        fetch(keys, [&](StoreKey const& key, Store::Loaded done) {
            store_->claim({key, rows_[key].owner, rows_[key].epoch, owner}, done);
        });
    }

    void claim_blindly(Keys const& keys)
    {
        for (janus::FormerOwners const& former :
             {janus::FormerOwners{{}, {other_->owner()}}, {{other_->owner()}}}) {
            auto const owners = std::make_shared<janus::FormerOwners>(former);
            fetch(keys, [&](StoreKey const& key, Store::Loaded done) {
                store_->claim({.key = key, .from_any = owners}, done);
            });
        }
    }

    std::vector<std::future<CommitResult>> start_writes(Keys const& keys, Change const& change)
    {
        return start_together<CommitResult>(*store_, keys.size(), [&](std::size_t i, auto done) {
            janus::StoreRow& row = rows_[keys[i]];
            StoreWrite next = store_calls::write_of(keys[i], row.etag++, row.epoch, "state");
            next.write_id = ++protocol_.serial;
            next.columns = columns_of(keys[i], middle);
            change(next);
            store_->commit(std::move(next), done);
        });
    }

    void write(Keys const& keys, Change const& change = [](StoreWrite&) {})
    {
        for (auto& result : start_writes(keys, change)) {
            require_done(wait_for(std::move(result)));
        }
    }

    void write_group(Keys const& keys, bool appends)
    {
        auto const all = std::make_shared<std::vector<janus::GuestWrite>>();
        for (StoreKey const& key : keys) {
            janus::StoreRow& row = rows_[key];
            StoreWrite next = store_calls::write_of(key, row.etag++, row.epoch, "state");
            next.appends = appends;
            next.columns = columns_of(key, middle);
            all->push_back({std::move(next), store_->owner()});
        }
        StoreWrite host = std::move(all->back().write);
        all->pop_back();
        host.guests = all;
        require_done(store_calls::commit(*store_, host));
    }

    void edit(Store& store, Keys const& keys, RowEdit::Kind kind)
    {
        static std::int64_t edits = 0; // each deletion replaces the record of the previous one
        read(keys);
        run_together<CommitResult>(store, keys.size(), [&](std::size_t i, auto done) {
            RowEdit change{kind, keys[i], rows_[keys[i]]};
            change.logical_time = janus::Timestamp::from_microseconds(++edits);
            store.features().purging->edit(std::move(change), done);
        });
    }

    // Takes new rows through their whole life.
    void use_rows(Keys const& keys)
    {
        auto const each = [&](std::string_view name, std::function<void()> const& work) {
            step(fmt::format("{}: {} of {} with {} bytes of key", name, keys.size(), keys[0].type,
                             keys[0].key.size()),
                 keys.size(), work);
        };
        auto const each_write = [&](std::string_view name, Change const& change) {
            each(name, [&] { write(keys, change); });
        };
        each("claim and release", [&] {
            claim(keys, 0);
            std::ranges::for_each(keys, [&](StoreKey const& key) { store_->release(key); });
        });
        each("load and remove", [&] {
            load(keys);
            edit(*store_, keys, RowEdit::Kind::remove);
        });
        each("load", [&] { load(keys); });
        each("create", [&] { write(keys); });
        each("hand over", [&] {
            claim(keys, other_->owner());
            claim(keys, 0);
        });
        each("claim blindly", [&] {
            claim(keys, other_->owner());
            claim_blindly(keys);
        });
        each("replace", [&] { write(keys); });
        each_write("change a column", [](StoreWrite& w) { w.columns = columns_of(w.key, 0); });
        each_write("remind",
                   [](StoreWrite& w) { w.next_reminder = RowTime(first_reminder + middle); });
        each_write("append much", [](StoreWrite& w) {
            w.appends = true;
            w.bytes.edit().resize(janus::large_value);
        });
        each_write("append little", [](StoreWrite& w) { w.appends = true; });
        each_write("schedule a purge",
                   [](StoreWrite& w) { w.purge_at = RowTime(first_purge + middle); });
        if (store_->has_one_database()) {
            each("replace in a group", [&] { write_group(keys, false); });
            each("append in a group", [&] { write_group(keys, true); });
        }
        each("postpone", [&] { edit(*store_, keys, RowEdit::Kind::postpone); });
        each("rewrite", [&] { edit(*store_, keys, RowEdit::Kind::rewrite); });
        each("take over from a dead process", [&] {
            claim(keys, dead_owner);
            load(keys);
        });
        if (keys[0].type != schema_type) {
            each_write("change tables", [](StoreWrite& w) {
                entry_calls::add_changes(w, {{1, {true, {{"a", "value"}, {"b", std::nullopt}}}}});
            });
        }
        each("read entries", [&] {
            entry_calls::read_entries(*store_, {keys[0], 1});
            entry_calls::list_tables(*store_, keys[0]);
        });
        each_write("erase", [](StoreWrite& w) { w.erase = true; });
        each("remove", [&] { edit(*store_, keys, RowEdit::Kind::remove); });
    }

    // The table is as large as the store's other tables, so it exists only once they have grown.
    void use_large_table()
    {
        Keys const keys = new_keys(grain_types.back(), 1);
        auto const change = [&](TableChange const& table) {
            write(keys, [&](StoreWrite& w) { entry_calls::add_changes(w, {{1, table}}); });
        };
        entry_calls::purge_all_entries(*store_, rows_per_type);
        load(keys);
        change(entry_calls::numbered_entries(largest_fill_, std::string(filler_key_size, 'v')));
        step("change a large table", 1,
             [&] { change({false, {{"000300", "value"}, {"000301", std::nullopt}}}); });
        for (KeyRange const& range : {KeyRange{}, {"000100", "000500"}}) {
            for (bool const is_descending : {false, true}) {
                step("read a page of entries", page_size, [&] {
                    entry_calls::read_entries(*store_,
                                              {keys[0], 1, range, is_descending, page_size});
                });
            }
        }
        step("retire a large table", 1, [&] { change({true}); });
        entry_calls::purge_entries(*store_, middle);
        step("purge entries", page_size, [&] { entry_calls::purge_entries(*store_, page_size); });
    }

    void create_with_claims()
    {
        Keys const keys = new_keys(grain_types.back(), group_size);
        step("create rows with their first writes", group_size, [&] {
            // A store without late claims refuses these writes.
            for (auto& result : start_writes(keys, [&](StoreWrite& w) {
                     w.epoch = 1;
                     w.claim = {0, 0, store_->owner()};
                 })) {
                wait_for(std::move(result));
            }
        });
    }

    // The store's guard misses the row of its last write, and so the store checks all known writes.
    void notice_deletion()
    {
        Keys const keys = new_keys(grain_types.back(), 1);
        step("check whether the store was replaced", 1, [&] {
            load(keys);
            write(keys, [](StoreWrite& w) { w.erase = true; });
            edit(*other_, keys, RowEdit::Kind::remove);
            protocol_.engine.touch_schema();
            load(keys);
        });
    }

    void wait_for_locked_row()
    {
        Keys const keys = new_keys(grain_types.back(), group_size);
        step("write beside a locked row", group_size, [&] {
            load(keys);
            bool const is_locked = protocol_.engine.try_lock_row(keys.back());
            for (auto results = start_writes(keys, [](StoreWrite&) {}); auto& result : results) {
                if (is_locked && &result == &results.back()) {
                    protocol_.engine.unlock_row();
                }
                require_done(wait_for(std::move(result)));
            }
        });
    }

    void list_rows()
    {
        Keys const starts{{},
                          new_keys(unfilled.type, 1)[0],
                          new_keys(indexed.type, 1, long_key_size)[0],
                          {std::string(unfilled.type), "last"},
                          {std::string(schema_type), ""},
                          {"last", ""}};
        for (StoreKey const& from : starts) {
            step(fmt::format("list from {} {:.4}", from.type, from.key), spread(page_size), [&] {
                require_done(result_of<ListResult>(*store_, &Store::list, from, page_size));
                require_done(result_of<ListResult>(*store_, &Store::list_type, from, page_size));
            });
        }
        for (std::int64_t const from : {std::int64_t{0}, first_reminder + middle}) {
            for (std::int64_t const until : {from, INT64_MAX}) {
                step("list the due rows", spread(page_size), [&] {
                    require_done(
                        result_of<ListResult>(*store_, &Store::due, from, until, page_size));
                    require_done(result_of<ListResult>(*store_, &Store::due_in_shard,
                                                       std::size_t{0}, from, until, page_size));
                });
            }
        }
        step("prove a type", 1, [&] {
            StoreKey const key{std::string(indexed.type), "proof"};
            require_done(result_of<janus::CommitResult>(*store_, &Store::prove, key));
        });
        step("probe and flush", 0, [&] {
            require_done(result_of<ListResult>(*store_, &Store::probe, std::size_t{0}));
            require_done(result_of<ListResult>(*store_, &Store::flush));
        });
    }

    void list_candidates()
    {
        StoreKey const key = new_keys(unfilled.type, 1)[0];
        for (CandidateQuery const& query :
             {CandidateQuery{{}, max_row_time, page_size},
              {{RowTime(), key}, max_row_time, page_size},
              {{RowTime(), {"last", ""}}, RowTime(first_purge - 1), page_size},
              {{RowTime(first_purge + middle), key}, max_row_time, page_size}}) {
            step(fmt::format("list the candidates after {} {}", query.after.purge_at.millis(),
                             query.after.stored_key.type),
                 spread(page_size), [&] {
                     require_done(wait_for(start<CandidatePage>([&](auto done) {
                         store_->features().purging->list_candidates(query, done);
                     })));
                 });
        }
    }

    void query()
    {
        using sample_view::balance, sample_view::city;
        std::string const key = new_keys(indexed.type, 1)[0].key;
        std::map<std::string, SelectPage> const pages{
            {"all", {.index = index_by(balance)}},
            {"a range",
             {.index = index_by(balance), .from = middle / 2, .to = middle + middle / 2}},
            {"an empty range", {.index = index_by(balance), .from = -2 * middle, .to = -middle}},
            {"a common value", {.index = index_by(city), .equals = "Oslo"s}},
            {"a missing value", {.index = index_by(city), .equals = "Lima"s}},
            {"a compound index", {.index = by_pair, .leading = {"Oslo"s}}},
            {"a later page of a compound index",
             {.index = by_pair, .after = {{middle + middle / 2, "0450"}}, .leading = {"Oslo"s}}},
            {"a count",
             {.index = by_pair,
              .from = middle,
              .to = middle + 1,
              .leading = {"Oslo"s},
              .purpose = SelectPage::Purpose::count}},
            {"null", {.index = index_by(city), .equals = ColumnValue()}},
            {"a later page", {.index = index_by(city), .after = {{"Bern"s, "0150"}}}},
            {"the end of a value", {.index = index_by(city), .after = {{"Bern"s, key}}}},
            {"a later page of a value",
             {.index = index_by(city), .equals = "Oslo"s, .after = {{"Oslo"s, "0450"}}}}};
        for (auto [name, page] : pages) {
            page.limit = page_size;
            for (bool const is_descending : {false, true}) {
                page.descending = is_descending;
                step("query " + name, page_size, [this, request = ViewRequest{indexed, page}] {
                    sample_view::keys_from(*store_, request);
                });
            }
        }
    }

    void backfill()
    {
        step("check a value before its unique index is built", 1, [&] {
            SelectPage const page{.index = by_pair,
                                  .equals = middle,
                                  .limit = 1,
                                  .leading = {"Oslo"s},
                                  .purpose = SelectPage::Purpose::unique_check};
            CHECK(sample_view::try_request(*store_, {indexed, page}).refusal ==
                  ViewResult::Refusal::not_ready);
        });
        Keys const keys = new_keys(unfilled.type, group_size);
        load(keys);
        write(keys);
        step("query before the backfill", 1, [&] {
            SelectPage const page{.index = index_by(sample_view::balance), .limit = page_size};
            CHECK(sample_view::try_request(*store_, {unfilled, page}).refusal ==
                  ViewResult::Refusal::not_ready);
        });
        for (janus::GrainView const& view : {indexed, unfilled}) {
            for (FindIncomplete const& search :
                 {FindIncomplete{{}, page_size},
                  {keys[0].key, page_size},
                  {{}, page_size, true},
                  {.after = {}, .limit = page_size, .wants_states = true}}) {
                step(fmt::format("find incomplete rows of {}", view.type), page_size,
                     [&] { sample_view::keys_from(*store_, {view, search}); });
            }
        }
        step("find the backlogs", 1, [&] {
            sample_view::keys_from(*store_, {indexed, FindBacklogs{{indexed, unfilled}}});
        });
        step("fill columns", group_size, [&] {
            read(keys);
            FillColumns columns;
            for (StoreKey const& key : keys) {
                columns.rows.push_back({key.key, rows_[key].etag, rows_[key].write_id,
                                        sample_view::columns_with("owner", {}, unfilled)});
            }
            sample_view::keys_from(*store_, {unfilled, columns});
        });
    }

    // Every exchange returns all heartbeats.
    void exchange_heartbeats()
    {
        step("exchange heartbeats", group_size, [&] {
            TableResult table;
            for (std::uint64_t node = 1; node <= 3; ++node) {
                table = postgresql_clients::exchange_with(*members_, {.heartbeat_node = node});
            }
            table = postgresql_clients::exchange_with(*members_, {.heartbeat_node = 1,
                                                                  .document = "members",
                                                                  .version = table.version,
                                                                  .silent = {{3, 1}},
                                                                  .forgotten = {3}});
            CHECK(table.was_replaced);
        });
    }

    Protocol& protocol_;
    std::size_t largest_fill_ = rows_per_type;
    std::map<StoreKey, janus::StoreRow> rows_;
    postgresql_clients::AwaitedLog log_;
    std::unique_ptr<Store> store_;
    std::unique_ptr<Store> other_;
    std::unique_ptr<MemberTable> members_;
};

enum class Plans { kept, made_for_each_execution };

// A database may keep the plan of a prepared statement while the table grows, and a new plan relies
// on statistics that may be missing or outdated.
void run_all_histories(Protocol& protocol, std::string_view layout, Plans plans)
{
    for (bool const is_analysed : {false, true}) {
        protocol.engine.clear();
        janus::open_store(protocol.engine.address(), "test");
        std::string const history =
            fmt::format("on {} that {}", layout,
                        is_analysed ? "were analysed while tiny" : "were never analysed");
        protocol.situation = history;
        {
            Workload early(protocol);
            early.fill(1);
            if (is_analysed) {
                protocol.engine.analyse();
            }
            if (plans == Plans::kept) {
                early.run(history + ", before they grow");
            }
            early.fill(rows_per_type);
            if (plans == Plans::kept) {
                early.run(history + ", with plans made before they grew");
            }
        }
        protocol.situation = history + ", with new plans";
        Workload late(protocol);
        late.run(protocol.situation);
        late.export_rows();
        if (is_analysed) {
            protocol.engine.analyse();
            late.run(fmt::format("on full {} that are analysed", layout));
        }
        late.renew_owner();
    }
}

// Reports each statement once, with the step in which it has exceeded its limit by most.
void check_readings(std::vector<Step> const& steps, std::vector<Reading> const& readings)
{
    struct Excess {
        std::size_t amount = 0;
        std::string description;
    };
    std::map<std::string, Excess> worst;
    auto step = steps.begin();
    for (Reading const& reading : readings) {
        while (step != steps.end() && step->end <= reading.position) {
            ++step;
        }
        if (step == steps.end() || reading.position < step->begin) {
            continue;
        }
        // This runs once a second on another thread, and is charged the pages of the step.
        if (reading.statement.starts_with("UPDATE processes SET counter")) {
            continue;
        }
        std::size_t const limit = reading.allowance.fixed + step->rows * reading.allowance.per_row;
        if (reading.count <= limit) {
            continue;
        }
        Excess& excess = worst[source_statements::outline_of(reading.statement)];
        if (reading.count - limit > excess.amount) {
            excess = {reading.count - limit,
                      fmt::format("the step {} allows {}, but has read {} {} with {}", step->name,
                                  limit, reading.count, reading.unit, reading.statement)};
        }
    }
    for (auto const& [outline, excess] : worst) {
        FAIL_CHECK(excess.description);
    }
}

void check(Protocol const& protocol)
{
    auto const [readings, executed] = protocol.engine.observations();
    check_readings(protocol.steps, readings);
    for (std::string const& statement :
         source_statements::find_unused(protocol.engine.name(), executed)) {
        FAIL_CHECK("no step executes the statement " << statement);
    }
}

TEST_CASE("no statement reads more rows than it needs, on SQLite", "[store][rows read]")
{
    observed_engines::Sqlite engine;
    Protocol protocol{engine};
    run_all_histories(protocol, "tables", Plans::kept);
    check(protocol);
}

// Both layouts are one test, because each of them has statements of its own.
TEST_CASE("no statement reads more rows than it needs, on PostgreSQL", "[store][rows read]")
{
    observed_engines::Postgresql engine;
    Protocol protocol{engine};
    run_all_histories(protocol, "plain tables", Plans::kept);
    engine.drop_entry_tables();
    entry_calls::read_entries(*open_postgresql_for_reading(engine.address()), {});
    engine.empty_tables();
    janus::open_store(engine.address(), "test");
    engine.use_buckets();
    run_all_histories(protocol, "tables with buckets", Plans::made_for_each_execution);
    check(protocol);
}

} // namespace rows_read_test
