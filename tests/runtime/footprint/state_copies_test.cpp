// Counts the copies of a large state that a node holds. The benchmark `service` measures nodes.

#include <catch2.hpp>

#include <janus/grain.hpp>
#include <janus/keyed_ask.hpp>
#include <janus/store.hpp>

#include "../actors/actor/virtual_world.hpp"
#include "../stores/store_calls.hpp"
#include "../stores/temporary_folder.hpp"
#include "heap.hpp"
#include "store/batching_store.hpp"

namespace footprint {

// A negative message selects one of these. Any other fills the state with that many bytes.
enum Command : std::int64_t { read_state = -1, add_line = -2 };
enum Shape : std::int64_t { text, list, option, shape_count };

struct Document {
    explicit Document(std::int64_t key) : shape(key % shape_count) {}

    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox)
    {
        for (;;) {
            std::int64_t const command = co_await inbox.next();
            if (command == add_line) {
                lines.push("one more");
            } else if (command != read_state) {
                fill(command);
            }
        }
    }
    void fill(std::int64_t size)
    {
        constexpr std::int64_t line_bytes = 2'500;
        if (shape == list) {
            for (lines = {}; lines.len() < size / line_bytes;) {
                lines.push(std::string(line_bytes, 'x'));
            }
        } else {
            (shape == text ? whole : optional.emplace()) =
                std::string(static_cast<std::size_t>(size), 'x');
        }
    }
    std::uint32_t migrate(std::uint32_t revision, janus::OldState const&) { return revision + 1; }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("whole", whole);
        archive& boost::serialization::make_nvp("lines", lines);
        archive& boost::serialization::make_nvp("optional", optional);
    }

    std::int64_t const shape;
    janus::String whole;
    janus::List<janus::String> lines;
    janus::Option<janus::String> optional;
};

} // namespace footprint

template <> struct janus::actor_traits<footprint::Document> {
    using message = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "footprint.Document";
    static constexpr int revision = 2;
    static constexpr bool hibernates = true;
};

namespace footprint {

namespace {

janus::Task<bool> ask_document(std::int64_t key, std::int64_t command, janus::String call_key = {})
{
    janus::ActorRef<std::int64_t> const document = janus::grain<Document>(key);
    if (call_key.is_empty()) {
        auto asking = document.ask(std::int64_t{command}, janus::minutes(1));
        auto const result = co_await asking;
        co_return result.is_ok();
    }
    auto asking = janus::ask_with_key(document, std::int64_t{command}, call_key, janus::minutes(1));
    auto const result = co_await asking;
    co_return result.is_ok();
}

janus::Task<> pass(janus::Duration time)
{
    auto sleeping = janus::sleep(time);
    co_await sleeping;
}

double ratio(std::int64_t bytes, std::int64_t state_bytes)
{
    return static_cast<double>(bytes) / static_cast<double>(state_bytes);
}

// The store is in memory too, so only what the deactivation frees belongs to the grain.
double copies_after(Shape shape, std::int64_t command, char const* call_key, janus::Duration idle)
{
    constexpr std::int64_t state_bytes = 50'000;
    virtual_world::World world;
    REQUIRE(world.run([&] { return ask_document(shape, state_bytes); }));
    for (janus::Duration const pause : {janus::seconds(20), idle}) {
        janus::String const key = *call_key ? call_key + janus::to_text(pause) : janus::String();
        REQUIRE(world.run([&] { return ask_document(shape, command, key); }));
        world.run([&] { return pass(pause); });
    }
    std::int64_t const active = heap_bytes();
    janus::deactivate(world.system.grain<Document>(std::int64_t{shape}));
    world.run([] { return pass(janus::seconds(1)); });
    double const copies = ratio(active - heap_bytes(), state_bytes);
    REQUIRE(copies > 0.95);
    return copies;
}

// Starts a node, and returns the peak of its memory while it handles the commands.
double peak_copies(std::string const& store, Shape shape, std::int64_t state_bytes,
                   std::initializer_list<std::int64_t> commands)
{
    janus::Options options;
    options.store = store;
    options.workers = 1;
    janus::ActorSystem system(options);
    REQUIRE(system.run([&] { return ask_document(shape_count, read_state); }));
    std::int64_t const before = heap_bytes();
    take_heap_peak();
    for (std::int64_t const command : commands) {
        REQUIRE(system.run([&] { return ask_document(shape, command); }));
    }
    return ratio(take_heap_peak() - before, state_bytes);
}

void lower_revision(std::string const& path, Shape shape)
{
    auto const store = janus::open_sqlite_store(path);
    janus::StoreKey const key{"footprint.Document",
                              *janus::detail::encode_key(std::tuple{std::int64_t{shape}})};
    janus::StoreRow const row = store_calls::load(*store, key).row;
    janus::StoreWrite write{.key = key,
                            .expect_etag = row.etag,
                            .epoch = row.epoch,
                            .stored_at = row.stored_at,
                            .checksum = row.checksum,
                            .bytes = row.bytes};
    REQUIRE(store_calls::commit(*store, std::move(write)).status == janus::StoreStatus::done);
}

} // namespace

TEST_CASE("an active grain holds its state twice at most, and an idle one once", "[footprint]")
{
    if (!is_heap_counted()) {
        return;
    }
    for (Shape const shape : {text, list, option}) {
        CAPTURE(shape);
        for (std::int64_t const command : {read_state, add_line}) {
            CAPTURE(command);
            CHECK(copies_after(shape, command, "", janus::seconds(1)) < 2.2);
            CHECK(copies_after(shape, command, "", janus::seconds(11)) < 1.2);
        }
        CHECK(copies_after(shape, add_line, "key", janus::seconds(1)) < 2.2);
        CHECK(copies_after(shape, add_line, "key", janus::seconds(11)) < 1.2);
    }
}

TEST_CASE("a store frees a large write before it reports the commit", "[footprint]")
{
    if (!is_heap_counted()) {
        return;
    }
    constexpr std::int64_t size = 5'000'000;
    TemporaryFolder const folder;
    auto const store = janus::open_sqlite_store(folder.file("store.db"));
    janus::StoreKey const key{"footprint.Document", "key"};
    std::uint64_t const epoch = store_calls::load(*store, key).row.epoch;
    std::int64_t const before = heap_bytes();
    auto const at_report = std::make_shared<std::promise<std::int64_t>>();
    store->commit(store_calls::write_of(key, 0, epoch, std::string(size, 'x')),
                  [at_report](janus::CommitResult) { at_report->set_value(heap_bytes()); });
    CHECK(ratio(store_calls::wait_for(at_report->get_future()) - before, size) < 0.5);
}

TEST_CASE("large writes are divided among batches", "[footprint]")
{
    std::vector<std::size_t> counts;
    janus::detail::BatchQueue queue([&](auto batch) { counts.push_back(batch.size()); });
    queue.stop();
    for (std::size_t const size : {1U, 5'000'000U, 3'000'000U, 1U, 3'000'000U, 1U, 1U}) {
        queue.add_commit(store_calls::write_of({}, 0, 0, std::string(size, 'x')), nullptr);
    }
    queue.run_queued();
    CHECK(counts == std::vector<std::size_t>{2, 3, 2});
}

// SQLite makes one more copy during a write, with `malloc`.
TEST_CASE("a huge state is written, loaded and migrated with few copies", "[footprint]")
{
    if (!is_heap_counted()) {
        return;
    }
    constexpr std::int64_t size = 5'000'000;
    TemporaryFolder const folder;
    std::string const store = folder.file("store.db");
    for (Shape const shape : {text, list}) {
        CAPTURE(shape);
        CHECK(peak_copies(store, shape, size, {size, read_state}) < 2.6);
        CHECK(peak_copies(store, shape, size, {add_line, size - 2'500, add_line}) < 3.2);
        CHECK(peak_copies(store, shape, size, {read_state}) < 3.2);
        lower_revision(store, shape);
        // A grain without a schema also reserves one more copy, which it never touches.
        CHECK(peak_copies(store, shape, size, {add_line}) < 4.1);
    }
}

} // namespace footprint
