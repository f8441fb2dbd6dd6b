// Tests reading rows that another version of the program stored. No data may be lost, and an error
// must name the part that cannot be read.

#include <functional>
#include <random>

#include <catch2.hpp>

#include <janus/codec.hpp>

#include "../../values/values/sample_types.hpp"
#include "codec/layout.hpp"
#include "codec/unknown_field_keeper.hpp"

using janus::Deque;
using janus::HashMap;
using janus::List;
using janus::Option;
using janus::Set;
using janus::String;
using janus::detail::UnknownFieldKeeper;

namespace {

struct NewLine {
    String name;
    std::int64_t count = 0;
    String colour;
    friend bool operator==(NewLine const&, NewLine const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        using boost::serialization::make_nvp;
        archive& make_nvp("name", name) & make_nvp("count", count) & make_nvp("colour", colour);
    }
};

struct OldLine {
    String name;
    std::int64_t count = 0;
    friend bool operator==(OldLine const&, OldLine const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("name", name);
        archive& boost::serialization::make_nvp("count", count);
    }
};

// Has a field for each kind of container that can hold a struct.
template <class Line> struct Cart {
    List<Line> lines;
    HashMap<String, Line> by_name;
    std::array<Line, 2> fixed;
    Deque<Option<Line>> queue;
    List<List<Line>> nested;
    HashMap<std::int64_t, std::tuple<Line, bool>> pairs;
    Set<Line> set;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        using boost::serialization::make_nvp;
        archive& make_nvp("lines", lines) & make_nvp("by_name", by_name) & make_nvp("fixed", fixed);
        archive& make_nvp("queue", queue) & make_nvp("nested", nested);
        archive& make_nvp("pairs", pairs) & make_nvp("set", set);
    }
};

struct ChangeRefused {};

template <class T> std::string stored(T const& value, UnknownFieldKeeper* kept = nullptr)
{
    janus::StateWriter writer;
    writer.write_record(value);
    REQUIRE_FALSE(writer.failed());
    if (kept == nullptr) {
        return writer.take();
    }
    if (kept->follow(writer.bytes())) {
        throw ChangeRefused();
    }
    return janus::detail::with_unknown_fields(writer.bytes(), kept->fields());
}

template <class T> T loaded(std::string const& bytes, UnknownFieldKeeper* kept = nullptr)
{
    janus::StateReader reader(bytes);
    T value;
    reader.read_record(value);
    INFO(reader.reason());
    REQUIRE_FALSE(reader.failed());
    if (kept != nullptr) {
        *kept = {reader.take_unknown(), stored(value)};
    }
    return value;
}

template <class T> std::string why_not(std::string const& bytes)
{
    janus::StateReader reader(bytes);
    T value;
    reader.read_record(value);
    CHECK(reader.failed());
    return reader.reason();
}

struct NewList {
    List<NewLine> lines;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("lines", lines);
    }
};

struct OldList {
    List<OldLine> lines;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("lines", lines);
    }
};

// Returns what the newer program reads after the older program has changed the list.
template <class Change> List<NewLine> after(Change change)
{
    NewList const before{{{"cup", 1, "red"}, {"pot", 2, "blue"}, {"jug", 3, "green"}}};
    UnknownFieldKeeper kept;
    OldList old = loaded<OldList>(stored(before), &kept);
    change(old.lines, [&] { (void)stored(old, &kept); });
    return loaded<NewList>(stored(old, &kept)).lines;
}

void change_at_random(Cart<NewLine>& cart, std::mt19937& random)
{
    NewLine const fresh{janus::to_text(std::uint64_t{random()}), 0, ""};
    List<NewLine>& lines = random() % 4 == 0 ? cart.nested[0] : cart.lines;
    if (lines.is_empty()) {
        lines.push(fresh);
    }
    auto const at = static_cast<std::int64_t>(random() % static_cast<unsigned>(lines.len()));
    std::function<void()> const ways[] = {
        [&] { lines.push(fresh); },
        [&] { lines.insert(at, fresh); },
        [&] { lines.remove(at); },
        [&] { lines.reverse(); },
        [&] { lines[at] = fresh; },
        [&] { ++lines[at].count; },
        [&] { cart.set.insert(lines.remove(at)); },
        [&] { cart.by_name.set(fresh.name, fresh); },
        [&] { std::swap(cart.by_name[String("x")], cart.by_name[String("y")]); },
        [&] { std::swap(cart.fixed[0], cart.fixed[1]); },
        [&] { std::swap(cart.fixed[0], lines[at]); },
        [&] { cart.queue[0] = janus::none; },
        [&] { cart.queue[0] = fresh; },
        [&] { cart.nested.reverse(); },
    };
    ways[random() % std::size(ways)]();
}

struct Counts {
    List<std::tuple<String, std::int8_t>> lines;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("lines", lines);
    }
};

struct WrongLine {
    String name;
    String count;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("name", name);
        archive& boost::serialization::make_nvp("count", count);
    }
};

struct WrongList {
    List<WrongLine> lines;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("lines", lines);
    }
};

} // namespace

TEST_CASE("a field that the program does not know is kept in every collection", "[codec]")
{
    NewLine const cup{"cup", 1, "red"};
    NewLine const pot{"pot", 2, "blue"};
    Cart<NewLine> before;
    before.lines = {cup, pot};
    before.by_name = {{"a", cup}, {"b", pot}};
    before.fixed = {cup, pot};
    before.queue = {Option<NewLine>(cup), janus::none, Option<NewLine>(pot)};
    before.nested = {{cup}, {}, {pot, cup}};
    before.pairs = {{7, {cup, true}}};
    before.set = {cup, pot};
    std::string const bytes = stored(before);
    UnknownFieldKeeper kept;
    auto const old = loaded<Cart<OldLine>>(bytes, &kept);
    CHECK(old.nested[2][1].name == "cup");
    CHECK(stored(old, &kept) == bytes);
    CHECK(stored(old, &kept) == bytes);
}

TEST_CASE("an unknown field stays with its element when the element moves", "[codec]")
{
    NewLine const cup{"cup", 1, "red"};
    NewLine const pot{"pot", 2, "blue"};
    NewLine const jug{"jug", 3, "green"};
    NewLine const pan{"pan", 0, ""};
    using Lines = List<OldLine>;
    CHECK(after([](Lines& lines, auto) { lines.push({"pan", 0}); }) ==
          List<NewLine>{cup, pot, jug, pan});
    CHECK(after([](Lines& lines, auto) { lines.insert(0, {"pan", 0}); }) ==
          List<NewLine>{pan, cup, pot, jug});
    CHECK(after([](Lines& lines, auto) { lines.remove(0); }) == List<NewLine>{pot, jug});
    CHECK(after([](Lines& lines, auto) { lines.reverse(); }) == List<NewLine>{jug, pot, cup});
    CHECK(after([](Lines& lines, auto store) {
              lines.remove(2);
              store();
              lines.push({"jug", 3});
              store();
              lines[2].count = 5;
          }) == List<NewLine>{cup, pot, {"jug", 5, ""}});
    CHECK(after([](Lines& lines, auto) { lines = Lines{}; }).is_empty());
}

TEST_CASE("an element with an unknown field can be neither edited nor replaced", "[codec]")
{
    using Lines = List<OldLine>;
    CHECK_THROWS_AS(after([](Lines& lines, auto) { lines[1].count = 9; }), ChangeRefused);
    CHECK_THROWS_AS(after([](Lines& lines, auto) { lines[1].name = "can"; }), ChangeRefused);
    CHECK_THROWS_AS(after([](Lines& lines, auto) { lines[1] = OldLine(lines[0]); }), ChangeRefused);
    CHECK_THROWS_AS(after([](Lines& lines, auto) { lines = Lines{{"pan", 0}}; }), ChangeRefused);
}

TEST_CASE("elements that look equal keep their unknown fields, or the change is refused", "[codec]")
{
    NewLine const red{"cup", 1, "red"};
    NewLine const blue{"cup", 1, "blue"};
    UnknownFieldKeeper kept;
    OldList old = loaded<OldList>(stored(NewList{{red, blue}}), &kept);
    CHECK_THROWS_AS(stored(OldList{{{"cup", 1}}}, &kept), ChangeRefused);
    old.lines.push({"cup", 1});
    old.lines.push({"pot", 2});
    (void)stored(old, &kept);
    old.lines.remove(0);
    CHECK(loaded<NewList>(stored(old, &kept)).lines ==
          List<NewLine>{blue, {"cup", 1, ""}, {"pot", 2, ""}});
}

TEST_CASE("a value is incomplete unless the layout shows that its field has the default", "[codec]")
{
    using namespace janus::detail;
    UnknownFieldKeeper kept;
    (void)loaded<OldList>(stored(NewList{{{"cup", 1, "red"}, {"pot", 2, ""}}}), &kept);
    auto const listed = [&](std::string const& layout) {
        IncompleteValues values;
        kept.list_values(values, layout);
        REQUIRE(values.size() == 1);
        return values.begin()->second;
    };
    // An older program writes the layout back after merging it with its own.
    auto const layout_with = [](bool has_nonzero_default) {
        Layout line;
        line.root = line.add(LayoutForm::record);
        Layout const own = line;
        line.members_of(line.root).push_back({.tag = field_tag("colour"),
                                              .type = line.add(LayoutForm::string),
                                              .has_nonzero_default = has_nonzero_default});
        return merge_layouts(own, Layout::decode(line.encoded()).value()).encoded();
    };
    CHECK(listed(layout_with(false)) == IncompleteValues::mapped_type{stored(OldLine{"cup", 1})});
    CHECK(listed(layout_with(true)).size() == 2);
    CHECK(listed("").size() == 2);
}

TEST_CASE("an older program stores what the newer one would have stored, or refuses", "[codec]")
{
    int accepted = 0;
    int refused = 0;
    for (unsigned seed = 0; seed < 500; ++seed) {
        CAPTURE(seed);
        std::mt19937 random(seed);
        Cart<NewLine> cart;
        cart.lines = {{"a", 0, "1"}, {"b", 0, "2"}, {"c", 0, "3"}};
        cart.by_name = {{"x", {"d", 0, "4"}}, {"y", {"e", 0, "5"}}};
        cart.fixed = {NewLine{"f", 0, "6"}, NewLine{"g", 0, "7"}};
        cart.queue = {Option<NewLine>(NewLine{"h", 0, "8"})};
        cart.nested = {{{"i", 0, "9"}}, {}};
        UnknownFieldKeeper kept;
        (void)loaded<Cart<OldLine>>(stored(cart), &kept);
        for (int turn = 0; turn < 3; ++turn) {
            Cart<NewLine> next = cart;
            change_at_random(next, random);
            change_at_random(next, random);
            try {
                std::string const row = stored(loaded<Cart<OldLine>>(stored(next)), &kept);
                REQUIRE(stored(loaded<Cart<NewLine>>(row)) == stored(next));
                cart = next;
                ++accepted;
            } catch (ChangeRefused const&) {
                ++refused;
            }
        }
    }
    CHECK(accepted > 200);
    CHECK(refused > 200);
}

TEST_CASE("set elements that differ only in an unknown field are refused", "[codec]")
{
    HashMap<String, Set<NewLine>> const sets{{"x", {{"cup", 1, "red"}, {"cup", 1, "blue"}}}};
    auto const bytes = janus::encode(sets);
    auto const read = janus::decode<HashMap<String, Set<OldLine>>>(*bytes);
    REQUIRE(read.is_none()); // `decode` has nowhere to keep the unknown fields
    janus::StateReader reader(*bytes);
    HashMap<String, Set<OldLine>> old;
    reader.read_field(1, old);
    CHECK(reader.reason().ends_with("differs from another only in unknown fields"));
}

TEST_CASE("an error names the field and both types", "[codec]")
{
    std::string const lines = stored(OldList{{{"cup", 300}}});
    CHECK(why_not<WrongList>(lines) ==
          "`lines[0].count` is stored as i64, but the program expects String");
    List<std::tuple<String, std::int64_t>> const pairs{{"a", 1}, {"b", 300}};
    struct Pairs {
        List<std::tuple<String, std::int64_t>> lines;
        void serialize(janus::StateWriter& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("lines", lines);
        }
    };
    janus::StateWriter writer;
    Pairs{pairs}.serialize(writer, 0);
    CHECK(why_not<Counts>(writer.take()) ==
          "`lines[1].1` is stored as a number that does not fit into i8");
}
