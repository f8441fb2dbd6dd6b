// Tests typed queries and the backfill in one process, with a real store.

#include <catch2.hpp>

#include <cmath>

#include <janus/keyed_ask.hpp>

#include "../../actors/actor/virtual_world.hpp"
#include "../../stores/postgresql/postgresql_buckets.hpp"
#include "activation/grain_host.hpp"
#include "node/node.hpp"
#include "player.hpp"
#include "queries/column_fields.hpp"
#include "queries/query.hpp"
#include "store/view/columns.hpp"

namespace players {

namespace {

struct SqliteFile {
    TemporaryFolder folder;
    std::string url() const { return folder.file("store.db"); }
};

// One run of one version of the program.
template <int version> struct Run {
    explicit Run(std::string const& store)
        : system(options_for(store), {.log = &log, .types = program<version>()})
    {}
    static janus::Options options_for(std::string const& store)
    {
        janus::Options options;
        options.workers = 2;
        options.store = store;
        return options;
    }

    void tell(std::int64_t key, std::int64_t message)
    {
        REQUIRE(system.run([=] { return tell_player<version>(key, message); }));
    }
    // The call makes the grain keep its row after `erase`.
    void tell_with_key(std::int64_t key, std::int64_t message)
    {
        REQUIRE(system
                    .run([&] {
                        return janus::ask_with_key(janus::grain<Player<version>>(key), message,
                                                   janus::to_text(message), janus::seconds(30));
                    })
                    .is_ok());
    }
    // A loaded machine may need longer for the backfill than one query waits.
    std::string find(std::size_t column, PlayerQuery<version> const& query = {})
    {
        std::string found = "NotReady";
        for (int attempt = 0; attempt < 10 && found == "NotReady"; ++attempt) {
            found = find_once(column, query);
        }
        return found;
    }
    // The query itself waits three seconds for an incomplete index.
    std::string find_once(std::size_t column, PlayerQuery<version> const& query = {})
    {
        return system.run([&] { return find_players<version>(column, query); });
    }

    virtual_world::KeptLog log;
    janus::ActorSystem system;
};

enum class Suit : std::uint8_t { hearts, spades };

} // namespace

} // namespace players

template <> struct janus::type_info<players::Suit> {
    static constexpr std::string_view name = "Suit";
    static constexpr std::array<EnumCase<players::Suit>, 2> cases{
        {{players::Suit::hearts, "hearts"}, {players::Suit::spades, "spades"}}};
};

namespace players {

TEST_CASE("a query finds, orders and pages the grains by an indexed field", "[query]")
{
    Run<2> run("memory");
    for (auto const& [key, score] : {std::pair{1, 30}, {2, 10}, {3, 20}, {4, 20}, {5, 40}}) {
        run.tell(key, score);
    }
    CHECK(run.find(by_score) == "2=10 3=20 4=20 1=30 5=40");
    CHECK(run.find(by_twice, {.equals = 40}) == "3=20 4=20");
    CHECK(run.find(by_score, {.from = 20, .to = 30, .descending = true}) == "1=30 4=20 3=20");
    CHECK(run.find(by_score, {.limit = 2, .after = PlayerRow<2>{3, 20, 40}}) == "4=20 1=30");
    CHECK(run.find(by_score, {.limit = 0}) == "");
    CHECK(run.find(by_score, {.limit = -1}) == "InvalidQuery");
    CHECK(run.find(by_score, {.limit = janus::max_query_limit + 1}) == "InvalidQuery");
    CHECK(run.find(by_score, {.equals = 1, .to = 2}) == "InvalidQuery");
    run.tell(2, 50);
    run.tell(1, erase_player);
    CHECK(run.find(by_score, {.from = 30}) == "5=40 2=50");
}

TEST_CASE("a count takes the conditions of a query", "[query]")
{
    Run<1> run("memory");
    for (auto const& [key, score] : {std::pair{1, 30}, {2, 10}, {3, 20}, {4, 20}}) {
        run.tell(key, score);
    }
    auto const count = [&](janus::CountQuery<std::int64_t> const& query) {
        auto const found =
            run.system.run([&] { return janus::grain_count<Player<1>>("score", query); });
        return found.is_ok() ? std::to_string(*found) : found.error().name().to_std();
    };
    CHECK(count({}) == "4");
    CHECK(count({.equals = 20}) == "2");
    CHECK(count({.from = 11, .to = 30}) == "3");
    CHECK(count({.equals = 1, .to = 2}) == "InvalidQuery");
}

TEST_CASE("a program with an index refuses an engine without views", "[query]")
{
    CHECK_THROWS_WITH(Run<1>("toy://box"), // store_engine_test.cpp registers this engine
                      Catch::Matchers::ContainsSubstring("does not support `@index`"));
}

TEST_CASE("a program with an atomic arm refuses a store on Citus", "[query]")
{
    static constexpr std::array<std::string_view, 1> atomic{"PlayerMsg.Trade"};
    janus::detail::GrainType trader = *program<1>()->grains[0];
    trader.atomic_messages = atomic;
    janus::detail::ProgramTypes const types{{&trader}, program<1>()->messages};
    PostgresqlBuckets const citus;
    using Catch::Matchers::ContainsSubstring;
    CHECK_THROWS_WITH(janus::ActorSystem(Run<1>::options_for(citus.url()), {.types = &types}),
                      ContainsSubstring("PlayerMsg.Trade") && ContainsSubstring("use `post`"));
}

TEST_CASE("a query refuses values that no index holds", "[query]")
{
    using janus::detail::ColumnValue;
    Run<1> run("memory");
    auto const error_for = [&](ColumnValue const& from) {
        auto const found = run.system.run([&] {
            return janus::detail::query_rows(janus::detail::grain_type_of<Player<1>>, 0,
                                             {.from = from});
        });
        return found.is_ok() ? std::string() : found.error().name().to_std();
    };
    CHECK(error_for(std::nan("")) == "InvalidQuery");
    CHECK(error_for(ColumnValue()) == "InvalidQuery");
}

TEST_CASE("a field refuses a column value of another version", "[query]")
{
    using janus::detail::ColumnValue;
    using janus::detail::from_column;
    using janus::detail::to_column;
    janus::Option<Suit> suit;
    CHECK(to_column(suit) == ColumnValue());
    REQUIRE(from_column(std::string("spades"), suit));
    CHECK(to_column(suit) == ColumnValue(std::string("spades")));
    CHECK_FALSE(from_column(std::string("clubs"), suit));
    std::uint8_t small = 0;
    CHECK(from_column(std::int64_t{255}, small));
    CHECK_FALSE(from_column(std::int64_t{256}, small));
    CHECK_FALSE(from_column(ColumnValue(), small));
    float real = 0;
    CHECK((from_column(ColumnValue(), real) && std::isnan(real)));
}

TEMPLATE_TEST_CASE("the backfill indexes the rows of other versions without activating them",
                   "[query]", SqliteFile, PostgresqlServer, PostgresqlBuckets)
{
    TestType const store;
    {
        Run<0> run(store.url());
        for (std::int64_t key = 1; key <= 140; ++key) { // more than one page of the backfill
            run.tell(key, key);
        }
        run.tell(140, 150); // an appended change
        run.tell(139, erase_player);
    }
    activations = 0;
    CHECK(Run<1>(store.url()).find(by_score, {.from = 137}) == "137=137 138=138 140=150");
    CHECK(Run<2>(store.url()).find(by_twice, {.from = 276}) == "138=138 140=150");
    CHECK(Run<3>(store.url()).find(by_score, {.to = 20}) == "1=10 2=20");
    CHECK(activations == 0);

    // The columns of each version have survived the backfills of the others.
    janus::StoreKey const key{"game.Player",
                              *janus::detail::encode_key(std::tuple{std::int64_t{1}})};
    auto const rows = janus::open_store(store.url(), "test");
    auto const row = store_calls::result_of<janus::LoadResult>(*rows, &janus::Store::read, key).row;
    CHECK(row.etag == 1);
    CHECK(janus::detail::decode_columns(janus::actor_traits<Player<1>>::view, row.columns)[1] ==
          janus::detail::ColumnValue(std::int64_t{1}));
}

TEST_CASE("a row that cannot be decoded is logged, and no query leaves it out", "[query]")
{
    SqliteFile const store;
    Run<0>(store.url()).tell(1, 10);
    {
        auto const rows = janus::open_store(store.url(), "test");
        janus::StoreKey const key{"game.Player",
                                  *janus::detail::encode_key(std::tuple{std::int64_t{2}})};
        std::uint64_t const epoch = store_calls::load(*rows, key).row.epoch;
        store_calls::commit(*rows, store_calls::write_of(key, 0, epoch, "\xFF\xFF"));
    }
    Run<1> run(store.url());
    CHECK(run.find_once(by_score) == "NotReady");
    CHECK(run.log.has(". The backfill of game.Player(2) fails"));
    CHECK(run.log.has("queries fail if they need the columns"));
}

TEMPLATE_TEST_CASE("a row whose backfill has failed is retried at the next start", "[query]",
                   SqliteFile, PostgresqlServer, PostgresqlBuckets)
{
    TestType const store;
    Run<1>(store.url()).tell(1, 10);
    migration_fails = true;
    CHECK(Run<3>(store.url()).find_once(by_score) == "NotReady");
    migration_fails = false;
    Run<3> fixed(store.url());
    auto const deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    while (fixed.find(by_score) == "NotReady" && std::chrono::steady_clock::now() < deadline) {
    }
    CHECK(fixed.find(by_score) == "1=100");
}

TEST_CASE("a query returns no row with a column that cannot be computed", "[query]")
{
    SqliteFile const store;
    Run<1>(store.url()).tell(1, 10);
    Run<1>(store.url()).tell(3, 30);
    {
        auto const rows = janus::open_store(store.url(), "test");
        janus::StoreKey const key{"game.Player",
                                  *janus::detail::encode_key(std::tuple{std::int64_t{1}})};
        janus::StoreRow const row = store_calls::load(*rows, key).row;
        janus::StoreWrite write = store_calls::write_of(key, row.etag, row.epoch, "\xFF\xFF");
        write.columns = row.columns;
        REQUIRE(store_calls::commit(*rows, write).status == janus::StoreStatus::done);
    }
    Run<2> run(store.url());
    CHECK(run.find(by_score) == "StorageFailed");
    CHECK(run.find(by_score, {.from = 20}) == "3=30");
}

TEST_CASE("versions share a written column, and a computed one only with the same origin",
          "[query]")
{
    using namespace janus::detail;
    auto const& view = janus::actor_traits<Player<2>>::view;
    auto columns = player_columns;
    janus::GrainView const other{view.type, view.name, view.revision, columns, view.indexes};
    janus::StoreColumns const none;
    auto const written = encode_columns(view, ColumnValues(3));
    auto const computed = ColumnEncoder(view, &none).encode(ColumnValues(3));
    CHECK(ColumnEncoder(view, &written).encode(ColumnValues(3)).indexed == written.indexed);

    columns[by_score].origin = 7;
    CHECK(decode_columns(other, written)[by_score].has_value());
    CHECK_FALSE(decode_columns(other, computed)[by_score].has_value());
    CHECK(decode_columns(other, computed)[by_twice].has_value());
    CHECK(completeness_mark(other) != completeness_mark(view));

    columns[by_twice].stored_as = 7;
    CHECK_FALSE(decode_columns(other, written)[by_twice].has_value());
}

TEST_CASE("completing a row never changes a value by which a query has selected it", "[query]")
{
    using namespace janus::detail;
    auto const completes_with = [](std::int64_t score) {
        auto columns = player_columns;
        columns[by_score].origin = 7;
        janus::GrainView const older{
            "game.Player", "players", 1, {columns.data(), 2}, {player_indexes, 1}};
        janus::GrainView const newer{"game.Player", "players", 1, columns, player_indexes};
        janus::StoreColumns const none;
        ColumnValue const key = std::int64_t{1};
        auto selected = ColumnEncoder(older, &none).encode({key, std::int64_t{10}});
        return complete_columns(newer, selected, encode_columns(newer, {key, score, 2 * score})) &&
               decode_columns(newer, selected)[by_twice].has_value();
    };
    CHECK(completes_with(10));
    CHECK_FALSE(completes_with(11));
}

TEST_CASE("a row that exists only for posts or keyed calls is in no query", "[query]")
{
    SqliteFile const store;
    auto const write_rows = [](auto& run) {
        run.tell_with_key(1, 0); // never changed
        run.tell_with_key(2, 20);
        run.tell(2, erase_player);
        run.tell_with_key(2, 0);
        run.tell_with_key(3, 30);
        run.tell_with_key(3, erase_player);
        run.tell(3, 5);
        run.tell_with_key(4, 40);
    };
    if (GENERATE(true, false)) {
        Run<1> run(store.url());
        write_rows(run);
        CHECK(run.find(by_score) == "3=5 4=40");
    } else {
        Run<0> run(store.url());
        write_rows(run);
    }
    Run<2> run(store.url());
    CHECK(run.find(by_twice) == "3=5 4=40");
    run.tell_with_key(2, -2); // an activation and a write that change no field
    run.tell(1, 7);
    CHECK(run.find(by_twice) == "3=5 1=7 4=40");
}

} // namespace players
