// Checks that after any changes to a state, its stored snapshot and changes add up to its encoding.

#include <catch2.hpp>

#include <janus/box.hpp>
#include <janus/codec.hpp>
#include <janus/priority_queue.hpp>
#include <janus/sorted_map.hpp>

#include "codec/change_log.hpp"
#include "codec/encoded_fields.hpp"
#include "codec/unknown_field_keeper.hpp"
#include "commit/grain_state.hpp"
#include "sim/seeded_random.hpp"
#include "store/memory_store.hpp"

namespace stored_state_test {

using boost::serialization::make_nvp;
using janus::String;
using namespace janus::detail;
using Numbers = janus::List<std::int64_t>;

struct Inner {
    Numbers list;
    String text;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& make_nvp("list", list) & make_nvp("text", text);
    }
};

struct Values {
    janus::HashMap<std::int64_t, Inner> map;
    janus::Set<std::int64_t> set;
    janus::Deque<janus::Option<std::int64_t>> deque;
    Numbers list;
    Inner inner;
    janus::Bytes bytes;
    janus::Option<Numbers> option;
    String ballast = String("x").repeat(4'000);
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& make_nvp("bytes", bytes) & make_nvp("option", option);
        archive& make_nvp("map", map) & make_nvp("set", set) & make_nvp("deque", deque);
        archive& make_nvp("list", list) & make_nvp("inner", inner) & make_nvp("ballast", ballast);
    }
};

// Loads and commits a state as a grain does, but without an actor.
template <class State> class Kept final : public LiveState {
public:
    State values;
    janus::StoreRow row;
    std::size_t encodings = 0;
    std::size_t decodings = 0;
    std::size_t appends = 0;
    std::size_t min_state_bytes = 0;
    std::size_t max_bytes = SIZE_MAX;
    bool has_format_9 = true;

    Kept() { wake(); }

    void wake()
    {
        janus::StoreRow loaded = row;
        stored_ = {};
        REQUIRE(stored_.load(loaded));
        values = {};
        read(loaded.bytes);
        stored_.begin(*this, loaded.bytes);
    }
    void begin_turn() { stored_.prepare_roll_back(*this); }
    void idle()
    {
        if (stored_.trimmable_bytes() != 0) {
            stored_.trim();
        }
    }
    void roll_back(UndoScope least = UndoScope::nothing)
    {
        stored_.has_changed(*this, Moment::mid_turn);
        stored_.roll_back(*this, least, [this](std::string_view bytes, UndoScope scope) {
            if (scope == UndoScope::everything) {
                ++decodings;
                read(bytes);
            }
        });
    }
    // Commits the state if it has changed, and returns the number of bytes written.
    std::size_t commit(Moment moment = Moment::at_rest)
    {
        janus::StoreWrite write;
        if (stored_.has_changed(*this, moment)) {
            stored_.write(*this, moment, write, {min_state_bytes, max_bytes});
            write.expect_etag = row.etag;
            commit_to(row, write);
            appends += write.appends ? 1 : 0;
            REQUIRE_FALSE(stored_.has_changed(*this, moment));
        }
        return write.bytes.size();
    }
    bool is_stored()
    {
        janus::StoreRow loaded = row;
        return StoredState().load(loaded) && loaded.bytes == encoded();
    }

    std::string encoded() override
    {
        ++encodings;
        return with_unknown_fields(known_fields(), unknown_fields());
    }
    void show(StateParts& parts) override { values.serialize(parts, 0); }
    bool begins_turns_unchanged() const override { return true; }
    bool may_store_edits() const override { return has_format_9; }
    janus::UnknownFields const& unknown_fields() override
    {
        if (unknown_.limits_changes()) {
            REQUIRE_FALSE(unknown_.follow(known_fields()));
        }
        return unknown_.fields();
    }

private:
    std::string known_fields() const
    {
        janus::StateWriter writer;
        writer.write_record(values);
        return writer.take();
    }
    void read(std::string_view bytes)
    {
        janus::StateReader reader(bytes);
        reader.read_record(values);
        REQUIRE(reader.reason() == "");
        std::vector<std::uint32_t> const in_place[] = {{field_tag("inner")}};
        unknown_ = {reader.take_unknown(), known_fields(), in_place};
    }

    StoredState stored_;
    UnknownFieldKeeper unknown_;
};

// Makes one random change. The choices cover every way to modify or replace a collection.
void change(Values& v, Values& copy, SeededRandom& random)
{
    auto const n = static_cast<std::int64_t>(random.next() >> 59);
    auto const in = [n](auto const& all) { return n < all.len(); };
    bool const rarely = random.next() >> 61 == 0;
    std::function<void()> const ways[] = {
        [&] { v.map.set(n, {{n}, "new"}); },
        [&] { v.map.contains(n) ? v.map[n].list.push(n) : void(); },
        [&] { v.map.remove(n); },
        [&] { v.set.insert(n); },
        [&] { v.set.remove(n); },
        [&] { v.deque.push_back(n); },
        [&] { v.deque.push_front(janus::none); },
        [&] { n % 2 == 0 ? v.deque.pop_back() : v.deque.pop_front(); },
        [&] { in(v.deque) ? void(v.deque[n] = -n) : void(v.deque.pop_front()); },
        [&] { v.list.push(n); },
        [&] { v.list.extend({n, n + 1}); },
        [&] { v.list.pop(); },
        [&] { in(v.list) ? ++v.list[n] : 0; },
        [&] { in(v.list) ? v.list.remove(rarely ? n : 0) : 0; },
        [&] { in(v.list) && rarely ? v.list.insert(n, 7) : v.inner.list.push(n); },
        [&] { in(v.list) && rarely ? ++janus::Slice<std::int64_t>(v.list).change(n) : 0; },
        [&] { rarely ? v.list.sort() : void(v.inner.text = janus::to_text(n)); },
        [&] { rarely ? v.list.reverse() : void(copy.list.push(n)); },
        [&] { rarely ? std::swap(v.list, v.inner.list) : void(copy.map.remove(n)); },
        [&] { rarely ? void(v.inner.list = v.list) : void(copy = v); },
        [&] { rarely ? void(v = copy) : void(); },
        [&] { n == 0 && rarely ? void(v = {}) : void(); },
        [&] { in(v.list) ? v.list.swap(0, n) : v.list.dedup(); },
        [&] { v.list.retain([n](std::int64_t x) { return x != n; }); },
        [&] { v.deque.retain([n](auto const& x) { return x != janus::some(n); }); },
        [&] { v.set.retain([n](std::int64_t x) { return x != n; }); },
        [&] { v.map.retain([n](auto const& entry) { return std::get<0>(entry) != n; }); },
        [&] { v.map.update(n, [](Inner const& old) { return Inner{old.list, "updated"}; }); },
        [&] { v.map.get_or_insert(n, {}); },
        [&] { in(v.bytes) ? void(++v.bytes[n]) : v.bytes.push(1); },
        [&] { v.option = Numbers{n << 50, n << 51, n << 52, n << 53, n << 54}; },
    };
    ways[(random.next() >> 32) % std::size(ways)]();
}

// Changes the state and commits it. `choice` is below 100, and selects what else happens.
template <class State>
void run_turn(Kept<State>& grain, State& copy, SeededRandom& random, std::uint64_t choice)
{
    if (choice % 7 == 3) {
        grain.idle();
    }
    std::string const before = grain.encoded();
    if (choice % 4 == 2) {
        grain.begin_turn();
    }
    for (std::uint64_t i = choice == 0 ? 600 : random.next() >> 62; i > 0; --i) {
        change(grain.values, copy, random);
    }
    if (choice == 1) {
        grain.wake();
    } else if (choice % 8 == 2) {
        grain.roll_back(choice == 10 ? UndoScope::everything : UndoScope::nothing);
        REQUIRE(grain.encoded() == before);
    }
    grain.commit(choice > 60 ? Moment::mid_turn : Moment::at_rest);
}

TEST_CASE("after any changes the store has the state", "[grain][changes]")
{
    std::size_t appends = 0;
    for (std::uint64_t seed = 1; seed <= 12; ++seed) {
        SeededRandom random(mixed(seed));
        Kept<Values> grain;
        Values copy;
        grain.values.ballast = grain.values.ballast + "y";
        grain.commit();
        for (int turn = 0; turn < 400; ++turn) {
            std::uint64_t const choice = (random.next() >> 32) % 100;
            run_turn(grain, copy, random, choice);
            CAPTURE(seed, turn);
            REQUIRE(grain.is_stored());
        }
        appends += grain.appends;
    }
    CHECK(appends > 2'000);
}

TEST_CASE("a commit costs only what has changed, and a read costs nothing", "[grain][changes]")
{
    Kept<Values> grain;
    auto const add = [&v = grain.values](std::int64_t n) {
        v.map.set(n, {});
        v.set.insert(n);
        v.deque.push_front(n);
        v.list.push(n);
        v.inner.list.push(n);
    };
    for (std::int64_t n = 0; n < 3'000; ++n) {
        add(n);
    }
    std::size_t const whole = grain.commit();
    grain.encodings = 0;
    CHECK(grain.values.map.at(5).text.len() + grain.values.list.at(5) == 5);
    CHECK(grain.commit() == 0);
    for (std::int64_t n = 3'000; n < 3'100; ++n) {
        Values const sent = n % 50 == 0 ? grain.values : Values();
        add(n);
        grain.values.list.remove(0);
        REQUIRE(grain.commit() < 150);
    }
    CHECK(grain.encodings == 0);
    for (int i = 0; i < 6'000; ++i) {
        ++grain.values.list[7];
        grain.commit();
        REQUIRE(grain.row.bytes.size() < 2 * whole);
    }
    CHECK(grain.is_stored());
}

TEST_CASE("what is written through a reference after a commit is stored", "[grain][changes]")
{
    Kept<Values> grain;
    grain.values.map.set(1, {});
    grain.commit();
    Inner& held = grain.values.map[1];
    for (int i = 0; i < 200; ++i) { // enough commits to cause another snapshot
        held.list.push(i);
        grain.commit(Moment::mid_turn);
        REQUIRE(grain.is_stored());
    }
}

struct OlderInner {
    Numbers list;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& make_nvp("list", list);
    }
};

struct OlderValues {
    janus::HashMap<std::int64_t, OlderInner> map;
    OlderInner inner;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& make_nvp("map", map) & make_nvp("inner", inner);
    }
};

TEST_CASE("an older program reads the changes of a newer one and loses none", "[grain][changes]")
{
    Kept<Values> newer;
    Kept<OlderValues> older;
    for (std::int64_t n = 0; n < 3; ++n) {
        newer.values.map.set(n, newer.values.inner = {{n}, "unknown"});
        newer.values.set.insert(n);
        newer.commit();
    }
    older.row = newer.row;
    older.wake();
    for (std::int64_t n = 0; n < 3; ++n) {
        older.values.map.set(n + 3, {{9}});
        older.values.inner.list.push(9);
        older.commit();
    }
    REQUIRE((newer.appends == 2 && older.appends == 2));
    newer.row = older.row;
    newer.wake();
    CHECK(janus::to_text(newer.values.map.at(2)) == R"( { list: [2], text: "unknown" })");
    CHECK(janus::to_text(newer.values.map.at(5)) == R"( { list: [9], text: "" })");
    CHECK(janus::to_text(newer.values.inner) == R"( { list: [2, 9, 9, 9], text: "unknown" })");
    CHECK(newer.values.set.len() == 3);
}

// Stored changes append their elements, so the stored order of these two collections differs from
// their order in memory.
template <class Value> struct Ordered {
    janus::SortedMap<std::int64_t, Value> map;
    janus::PriorityQueue<std::int64_t> queue;
    String ballast = String("x").repeat(4'000);
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& make_nvp("map", map) & make_nvp("queue", queue) & make_nvp("ballast", ballast);
    }
};

void change(Ordered<Inner>& v, Ordered<Inner>& copy, SeededRandom& random)
{
    auto const n = static_cast<std::int64_t>(random.next() >> 58);
    std::function<void()> const ways[] = {
        [&] { v.map.set(n, Inner{{n}, "new"}); },
        [&] { v.map.get_or_insert(-n, {}); },
        [&] { v.map.contains(n) ? v.map[n].list.push(n) : void(v.map.remove(-n)); },
        [&] { n % 2 == 0 ? v.map.pop_first() : v.map.pop_last(); },
        [&] { v.queue.push(n); },
        [&] { v.queue.push(n / 8); },
        [&] { n % 2 == 0 ? v.queue.pop() : v.queue.pop_min(); },
        [&] { v.queue.retain([n](std::int64_t x) { return x != n; }); },
        [&] { n < 8 ? void(v = copy) : void(copy = v); },
        [&] { n == 0 ? v.map.clear() : copy.queue.push(n); },
    };
    ways[(random.next() >> 32) % std::size(ways)]();
}

TEST_CASE("after any changes the store has the sorted map and the queue", "[grain][changes]")
{
    SeededRandom random(mixed(1));
    Kept<Ordered<Inner>> grain;
    Kept<Ordered<Inner>> restarted;
    Ordered<Inner> copy;
    grain.values.ballast = grain.values.ballast + "y";
    grain.commit();
    for (int turn = 0; turn < 1'000; ++turn) {
        std::uint64_t const choice = (random.next() >> 32) % 100;
        run_turn(grain, copy, random, choice);
        restarted.row = grain.row;
        restarted.wake();
        CAPTURE(turn);
        REQUIRE(restarted.encoded() == grain.encoded());
    }
    CHECK(grain.appends > 400);
}

TEST_CASE("a commit to a sorted map or a queue costs what has changed", "[grain][changes]")
{
    Kept<Ordered<Inner>> grain;
    for (std::int64_t n = 0; n < 2'000; ++n) {
        grain.values.map.set(2 * n, {});
        grain.values.queue.push(n);
    }
    grain.commit();
    for (std::int64_t n = 0; n < 50; ++n) {
        Ordered<Inner> const sent = n % 10 == 0 ? grain.values : Ordered<Inner>();
        grain.values.map.set(2 * n + 1, {});
        grain.values.map.retain([n](auto const& entry) { return std::get<0>(entry) != 2 * n; });
        grain.values.queue.push(n);
        grain.values.queue.pop();
        REQUIRE(grain.commit() < 100);
    }
    grain.values.map.get_or_insert(1, {});
    grain.values.queue.retain([](std::int64_t) { return true; });
    CHECK(grain.commit() == 0);
}

TEST_CASE("a rollback is exact, and the next commit costs what has changed", "[grain][changes]")
{
    auto const check = [](auto grain, auto add, auto remove) {
        for (std::int64_t n = 0; n < 200; ++n) {
            add(grain.values, 2 * n);
        }
        grain.commit();
        for (std::int64_t n = 0; n < 20; ++n) {
            std::string const before = grain.encoded();
            if (n % 3 == 0) {
                grain.idle();
            }
            grain.begin_turn();
            remove(grain.values, 300);
            add(grain.values, 1'001);
            grain.roll_back();
            REQUIRE(grain.encoded() == before);
            REQUIRE(grain.commit() == 0);
            remove(grain.values, 6 * n);
            add(grain.values, 99 - 2 * n);
            REQUIRE(grain.commit() < 120);
        }
        CHECK(grain.decodings == 0);
        std::string const last = grain.encoded();
        grain.wake();
        CHECK(grain.encoded() == last);
    };
    check(
        Kept<Values>(),
        [](Values& v, std::int64_t n) {
            v.map.set(n, {});
            v.deque.push_front(n);
            v.inner.list.push(n);
        },
        [](Values& v, std::int64_t n) {
            v.map.remove(n);
            v.deque.pop_back();
            v.inner.list.remove(0);
        });
    check(
        Kept<Ordered<Inner>>(),
        [](Ordered<Inner>& v, std::int64_t n) {
            v.map.set(n, {});
            v.queue.push(n / 4);
        },
        [](Ordered<Inner>& v, std::int64_t n) {
            v.map.remove(n);
            v.queue.pop();
        });
}

// -- values inside other values

// Counts how often a value is encoded, decoded or looked into.
struct Item {
    static inline std::size_t visits = 0;

    std::int64_t number = 0;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        ++visits;
        archive& make_nvp("number", number);
    }
};
using Items = janus::List<Item>;

struct Group {
    Items items;
    String log;
    janus::Bytes bytes;
    janus::Set<std::int64_t> set;
    janus::SortedMap<std::int64_t, std::int64_t> sorted;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& make_nvp("items", items) & make_nvp("log", log) & make_nvp("bytes", bytes);
        archive& make_nvp("set", set) & make_nvp("sorted", sorted);
    }
};

Group group_of(std::int64_t size)
{
    Group group{Items::filled({}, size), String("line").repeat(size * 2), {}, {}, {}};
    group.bytes = group.log.repeat(2).bytes();
    for (std::int64_t n = 0; n < size; n += 16) {
        group.set.insert(n);
        group.sorted.set(n, n);
    }
    return group;
}

struct Nested {
    std::int64_t counter = 0;
    Group plain;
    janus::Option<Group> option;
    janus::Result<Group, String> variant = Group();
    janus::Option<janus::Box<Group>> box;
    janus::HashMap<std::int64_t, Group> map;
    janus::SortedMap<std::int64_t, Group> sorted;
    janus::List<janus::Option<Group>> list;
    janus::Deque<Group> deque;
    janus::Deque<Item> queue;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& make_nvp("counter", counter) & make_nvp("plain", plain);
        archive& make_nvp("option", option) & make_nvp("variant", variant) & make_nvp("box", box);
        archive& make_nvp("map", map) & make_nvp("sorted", sorted) & make_nvp("list", list);
        archive& make_nvp("deque", deque) & make_nvp("queue", queue);
    }
};

Nested nested_of(std::int64_t size)
{
    Group const group = group_of(size);
    Nested made{0, group, group, group, janus::Box<Group>(group), {}, {}, {}, {}, {}};
    for (std::int64_t n = 0; n < 2; ++n) {
        made.map.set(n, group);
        made.sorted.set(n, group);
        made.list.push(group);
        made.deque.push_back(group);
    }
    made.queue = janus::Deque<Item>::from(group.items);
    return made;
}

using Place = std::function<Group*(Nested&, std::int64_t)>;
std::vector<Place> const places{
    [](Nested& v, std::int64_t) { return &v.plain; },
    [](Nested& v, std::int64_t) { return v.option ? &*v.option : nullptr; },
    [](Nested& v, std::int64_t) { return v.variant.is_ok() ? &*v.variant : nullptr; },
    [](Nested& v, std::int64_t n) { return v.map.contains(n) ? &v.map[n] : nullptr; },
    [](Nested& v, std::int64_t n) { return v.sorted.contains(n) ? &v.sorted[n] : nullptr; },
    [](Nested& v, std::int64_t n) { return n < v.list.len() && v.list[n] ? &*v.list[n] : nullptr; },
    [](Nested& v, std::int64_t n) { return n < v.deque.len() ? &v.deque[n] : nullptr; },
};

// Each of these changes one element or appends a little. `n` is not negative.
std::vector<std::function<void(Group&, std::int64_t)>> const small_changes{
    [](Group& g, std::int64_t n) { g.items.push({n}); },
    [](Group& g, std::int64_t n) { g.items.insert(0, {n}); },
    [](Group& g, std::int64_t n) { g.items.insert(n % (g.items.len() + 1), {n}); },
    [](Group& g, std::int64_t n) { g.items.insert(g.items.len(), {n}); },
    [](Group& g, std::int64_t) { g.items.is_empty() ? Item() : g.items.remove(0); },
    [](Group& g, std::int64_t) { g.items.is_empty() ? Item() : g.items.remove(g.items.len() - 1); },
    [](Group& g, std::int64_t n) {
        g.items.is_empty() ? Item() : g.items.remove(n % g.items.len());
    },
    [](Group& g, std::int64_t n) { g.items.is_empty() ? 0 : ++g.items[n % g.items.len()].number; },
    [](Group& g, std::int64_t n) {
        g.items.retain([at = n % (g.items.len() + 1)](Item const&) mutable { return at-- != 0; });
    },
    [](Group& g, std::int64_t n) { g.log = g.log + janus::to_text(n); },
    [](Group& g, std::int64_t n) { g.bytes.append(janus::to_text(n).bytes()); },
    [](Group& g, std::int64_t n) { g.set.remove(n % 64) || g.set.insert(n % 64); },
    [](Group& g, std::int64_t n) { g.sorted.remove(n % 64) ? void() : g.sorted.set(n % 64, n); },
};

void change(Nested& v, Nested& copy, SeededRandom& random)
{
    auto const below = [&](std::size_t end) { return (random.next() >> 20) % end; };
    auto const n = static_cast<std::int64_t>(below(3));
    Group* const group = places[below(places.size())](v, n);
    if (group != nullptr && below(6) != 0) {
        for (std::size_t count = 1 + below(2) * below(8); count > 0; --count) {
            auto const number = static_cast<std::int64_t>(below(2) == 0 ? below(4) : below(1'000));
            small_changes[below(small_changes.size())](*group, number);
        }
        return;
    }
    Group const other = group != nullptr && below(2) == 0 ? *group : group_of(n == 0 ? 3 : 260);
    std::function<void()> const ways[] = {
        [&] { ++v.counter; },
        [&] { group ? void(*group = other) : void(); },
        [&] { group ? std::swap(*group, v.plain) : void(); },
        [&] { group ? void(group->log = group->log.substring(group->log.len() / 4)) : void(); },
        [&] { group&& n < group->bytes.len() ? ++group->bytes[n] : 0; },
        [&] { v.option = n == 0 ? janus::Option<Group>() : other; },
        [&] { n == 0 ? v.variant = janus::failure(String("no")) : v.variant = other; },
        [&] { v.box ? (*v.box)->items.push({n}) : void(v.box = janus::Box<Group>(other)); },
        [&] { v.map.remove(n) ? void() : v.map.set(n, other); },
        [&] { v.sorted.remove(n) ? void() : v.sorted.set(n, other); },
        [&] { v.list.insert(std::min(n, v.list.len()), n == 2 ? janus::Option<Group>() : other); },
        [&] { n < v.list.len() ? void(v.list.remove(n)) : void(); },
        [&] { v.list.truncate(n + 2); },
        [&] { v.deque.len() > 3 ? void(v.deque.pop_back()) : v.deque.push_front(other); },
        [&] { v.deque.retain([at = n](Group const&) mutable { return at-- != 0; }); },
        [&] { copy = v; },
        [&] { n == 0 ? void(v = copy) : small_changes[9](copy.plain, n); },
    };
    ways[below(std::size(ways))]();
}

// Returns whether release 0.2.0 knows all operations of a change.
bool has_format_8(std::string_view change)
{
    ByteCursor from(FieldCursor(change).next()->content->substr(1));
    while (!from.at_end()) {
        for (auto depth = from.varint(); depth > 0; --depth) {
            from.varint();
        }
        auto const code = from.varint();
        code == 0 ? 0 : from.varint();
        code == 2 ? "" : from.counted();
        if (code > 2) {
            return false;
        }
    }
    return true;
}

TEST_CASE("after any changes and undos the store has the nested values", "[grain][changes]")
{
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
        SeededRandom random(mixed(seed));
        Kept<Nested> grain;
        Kept<Nested> restarted;
        grain.has_format_9 = seed % 3 != 0;
        Nested copy = grain.values = nested_of(260);
        grain.commit();
        for (int turn = 0; turn < 150; ++turn) {
            std::uint64_t const choice = (random.next() >> 32) % 100;
            CAPTURE(seed, turn, choice);
            std::size_t const appends = grain.appends;
            std::size_t const size = grain.row.bytes.size();
            run_turn(grain, copy, random, turn % 3 == 0 ? 18 : choice);
            restarted.row = grain.row;
            restarted.wake();
            REQUIRE((restarted.encoded() == grain.encoded()));
            REQUIRE((grain.has_format_9 || grain.appends == appends ||
                     has_format_8(std::string_view(grain.row.bytes).substr(size))));
        }
        CHECK(grain.appends > 40);
    }
}

TEST_CASE("a small change and its undo cost the same in a larger state", "[grain][changes]")
{
    // Returns the most bytes that one commit has written, and the visits of one turn.
    auto const cost_at = [](std::int64_t size) {
        Kept<Nested> grain;
        grain.values = nested_of(size);
        grain.commit();
        grain.begin_turn();
        grain.encodings = 0;
        std::pair<std::size_t, std::size_t> most;
        auto const measure = [&](auto change) {
            Item::visits = 0;
            grain.begin_turn();
            change();
            grain.roll_back();
            REQUIRE(grain.commit() == 0);
            change();
            most = {std::max(most.first, grain.commit()), std::max(most.second, Item::visits)};
        };
        for (Place const& place : places) {
            for (auto const& change : small_changes) {
                measure([&] { change(*place(grain.values, 1), 200); });
            }
        }
        measure([&] { ++grain.values.counter; });
        measure([&] {
            grain.values.queue.retain([at = 9](Item const&) mutable { return at-- != 0; });
        });
        measure([&] { grain.values.list.insert(1, Group()); });
        measure([&] { grain.values.list[2]->items.pop(); });
        CHECK((grain.encodings == 0 && grain.decodings == 0));
        std::string const last = grain.encoded();
        grain.wake();
        CHECK((grain.encoded() == last));
        return most;
    };
    for (std::int64_t const size : {600, 6'000}) {
        auto const [bytes, visits] = cost_at(size);
        CHECK(bytes < 100);
        CHECK(visits < 10);
    }
}

TEST_CASE("many insertions and removals anywhere in a list are folded", "[grain][changes]")
{
    SeededRandom random(mixed(1));
    Kept<Values> grain;
    grain.values.ballast = String("x").repeat(400'000);
    grain.values.list = Numbers::filled(0, 9'000);
    std::vector<std::int64_t> model(9'000);
    grain.commit();
    for (std::int64_t n = 1; n <= 3'000; ++n) {
        auto const at = static_cast<std::int64_t>((random.next() >> 20) % (n % 2 ? 300 : 7'000));
        grain.begin_turn();
        n % 5 < 2 ? void(grain.values.list.remove(at)) : grain.values.list.insert(at, n);
        if (n % 7 == 0) {
            grain.roll_back();
        } else {
            n % 5 < 2 ? model.erase(model.begin() + at) : model.insert(model.begin() + at, n);
        }
        grain.commit();
    }
    CHECK(std::ranges::equal(grain.values.list, model));
    CHECK((grain.is_stored() && grain.appends > 2'500));
}

TEST_CASE("unknown fields stay with entries that are stored out of order", "[grain][changes]")
{
    Kept<Ordered<Inner>> newer;
    Kept<Ordered<OlderInner>> older;
    for (std::int64_t const key : {5, 1, 3}) {
        newer.values.map.set(key, {{}, janus::to_text(key)});
        newer.commit();
    }
    REQUIRE(newer.appends == 2);
    older.row = newer.row;
    older.wake();
    older.values.map.set(2, {{9}});
    older.commit();
    newer.row = older.row;
    newer.wake();
    CHECK(newer.values.map.values().map([](Inner const& one) { return one.text; }) ==
          janus::List<String>{"1", "", "3", "5"});
}

TEST_CASE("any damaged byte and any lost change is noticed", "[grain][changes]")
{
    Kept<Values> grain;
    grain.values.ballast = String("x").repeat(1'000);
    for (std::int64_t n = 0; n < 6; ++n) {
        grain.values.deque.push_back(n);
        grain.values.inner.list.insert(n / 2, n);
        grain.values.ballast += "y";
        grain.commit();
    }
    REQUIRE(grain.appends == 5);
    for (std::size_t at = 0; at < grain.row.bytes.size(); ++at) {
        for (int const bits : {0x01, 0x06, 0x80, 0}) {
            janus::StoreRow damaged = grain.row;
            bits == 0 ? damaged.bytes.resize(at)
                      : void(damaged.bytes[at] ^= static_cast<char>(bits));
            REQUIRE_FALSE(StoredState().load(damaged));
            fold_changes(damaged.bytes); // must be safe even without the checksum
        }
    }
}

TEST_CASE("a state that is known to grow needs a snapshot only when it shrinks", "[grain][changes]")
{
    Kept<Values> kept;
    kept.values.map.set(0, {});
    kept.min_state_bytes = kept.commit();
    for (std::int64_t i = 1; i <= 100; ++i) {
        kept.values.map.set(i, {{}, String("x").repeat(200)});
        kept.min_state_bytes += 200;
        kept.commit();
    }
    CHECK(kept.appends == 100);
    CHECK(kept.is_stored());
    kept.values.map = {};
    kept.min_state_bytes = 0;
    kept.commit();
    CHECK((kept.row.bytes == kept.encoded()));
}

TEST_CASE("a state cannot grow past its limit, but can shrink beyond it", "[grain][changes]")
{
    Kept<Values> kept;
    kept.max_bytes = 10'000;
    auto const grow = [&] {
        for (std::int64_t i = 0; i < 20; ++i) { // the state stays below twice its first snapshot
            kept.values.map.set(i, {{}, String("x").repeat(300)});
            kept.commit();
        }
    };
    kept.values.ballast = String("x").repeat(8'000);
    kept.commit();
    CHECK_THROWS(grow());
    kept.wake();
    CHECK(kept.encoded().size() <= kept.max_bytes);
    kept.max_bytes = 5'000;
    kept.values.map.remove(0);
    kept.commit();
    CHECK(kept.is_stored());
}

} // namespace stored_state_test
