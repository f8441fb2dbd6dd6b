#include <catch2.hpp>

#include <istream>
#include <limits>
#include <ostream>

#include <boost/container/flat_map.hpp>
#include <boost/container/flat_set.hpp>
#include <boost/container/small_vector.hpp>
#include <boost/container/static_vector.hpp>
#include <boost/serialization/base_object.hpp>
#include <boost/serialization/binary_object.hpp>
#include <boost/serialization/forward_list.hpp>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
#include <boost/unordered_map.hpp>
#include <boost/unordered_set.hpp>
#include <boost/uuid/uuid.hpp>
#include <boost/version.hpp>
#if BOOST_VERSION < 108400
#include <boost/serialization/boost_unordered_set.hpp>
#endif

#include <janus/codec.hpp>
#include <janus/input_archive.hpp>
#include <janus/output_archive.hpp>
#include <janus/serialized.hpp>

#include "ledger.hpp"

namespace {

using Catch::Matchers::ContainsSubstring;

template <class T> std::string archived(T const& value)
{
    janus::OutputArchive archive;
    archive << value;
    return archive.bytes();
}

template <class T> T restored(std::string const& bytes)
{
    T value{};
    janus::InputArchive(std::string_view(bytes)) >> value;
    return value;
}

// A class with one field, for bytes that another version of a class would have saved.
template <class T, unsigned version = 0> struct Cash {
    T cash{};
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& BOOST_SERIALIZATION_NVP(cash);
    }
};

struct Nothing {
    template <class Archive> void serialize(Archive&, unsigned) {}
};

enum class Colour : char { red, green };

// This class has a free `serialize`, unnamed fields, and a container that only Boost supports.
struct Assorted : Cash<int> {
    std::vector<bool> flags;
    std::unordered_map<int, std::optional<std::optional<float>>> options;
    std::forward_list<wchar_t> letters;
    janus::List<janus::String> names;
    Colour colours[2]{};
    double samples[2]{};
    char raw[3]{};
};

template <class Archive> void serialize(Archive& archive, Assorted& value, unsigned)
{
    archive& boost::serialization::base_object<Cash<int>>(value);
    archive & value.flags & value.options & value.letters & value.names & value.colours;
    archive& boost::serialization::make_array(value.samples, 2);
    archive& boost::serialization::make_binary_object(value.raw, 3);
}

Assorted assorted()
{
    return {{-7},
            {true, false},
            {{1, std::nullopt}, {2, std::optional<float>()}, {3, 1.5F}},
            {L'a', L'€'},
            {"ann"},
            {Colour::green, Colour::red},
            {0.1, -2},
            {'a', '\0', '\xFF'}};
}

struct Nest {
    std::vector<Nest> inner;
    template <class Archive> void serialize(Archive& archive, unsigned) { archive & inner; }
};

} // namespace

template <class T, unsigned number>
struct boost::serialization::version<Cash<T, number>> : std::integral_constant<unsigned, number> {};

TEST_CASE("standard containers have the stored form of Janus's collections")
{
    using Entry = std::tuple<janus::Option<std::int64_t>, double>;
    janus::HashMap<janus::String, janus::List<Entry>> const ours{
        {"a", {Entry(-1, 0.5), Entry(janus::none, 2.0)}}};
    using Standard = std::map<std::string, std::list<std::pair<std::optional<int>, double>>>;
    Standard const standard{{"a", {{-1, 0.5}, {std::nullopt, 2.0}}}};
    CHECK(archived(standard) == janus::encode(ours).unwrap());
    CHECK(restored<Standard>(janus::encode(ours).unwrap()) == standard);
    CHECK(archived(Cash<int>{5}) == janus::encode(Cash<int>{5}).unwrap());
}

TEST_CASE("the stored format takes base classes, arrays and fields without names")
{
    Assorted const saved = assorted();
    auto const loaded = restored<Assorted>(archived(saved));
    CHECK(loaded.cash == -7);
    CHECK((loaded.flags == saved.flags && loaded.options == saved.options));
    CHECK((loaded.letters == saved.letters && loaded.names == saved.names));
    CHECK(std::ranges::equal(loaded.colours, saved.colours));
    CHECK(std::ranges::equal(loaded.samples, saved.samples));
    CHECK(std::ranges::equal(loaded.raw, saved.raw));
}

TEST_CASE("a class is given the version that was saved, unless that is newer than its own")
{
    using Amounts = std::vector<std::int64_t>;
    auto const ledger = restored<legacy::Ledger>(archived(Cash<Amounts>{{2, 3}}));
    CHECK(ledger.total == 5);
    CHECK(restored<legacy::Ledger>(archived(ledger)).entries == ledger.entries);
    CHECK_THROWS_WITH(
        restored<legacy::Ledger>(archived(Cash<Amounts, 2>{})),
        "the value has class version 2, but this program knows only versions up to 1");
}

TEST_CASE("a class that changes without a new version is refused")
{
    CHECK_THROWS_WITH(restored<Cash<int>>(archived(Nothing{})),
                      ContainsSubstring("`cash` is missing"));
    CHECK_THROWS_WITH(restored<Nothing>(archived(Cash<int>{})), ContainsSubstring("does not load"));
    CHECK_THROWS_WITH(restored<Cash<int>>(archived(Cash<std::string>{})),
                      "`cash` is not an integer");
    CHECK_THROWS_WITH(restored<Cash<std::uint8_t>>(archived(Cash<int>{-1})),
                      "`cash` is a number that does not fit its type");
    CHECK(restored<Cash<int>>(archived(Cash<std::uint8_t>{200})).cash == 200);
}

TEST_CASE("damaged bytes of a C++ class load or throw ArchiveError")
{
    std::string const bytes = archived(assorted());
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        CHECK_THROWS_AS(restored<Assorted>(bytes.substr(0, i)), janus::ArchiveError);
        for (int const byte : {0x00, 0x05, 0x7F, 0xFF}) {
            std::string damaged = bytes;
            damaged[i] = static_cast<char>(byte);
            try {
                restored<Assorted>(damaged);
            } catch (janus::ArchiveError const&) {
                // Any other exception fails the test, and so does a report of the sanitizers.
            }
        }
    }
}

TEST_CASE("a C++ class nests at most 64 levels deep in both directions")
{
    Nest nest;
    for (int i = 1; i < 32; ++i) { // Each `Nest` is two levels: the class and its vector.
        nest = Nest{{nest}};
    }
    std::string const deepest = archived(nest);
    CHECK_NOTHROW(restored<Nest>(deepest));
    CHECK_THROWS_WITH(archived(std::tuple(nest)), ContainsSubstring("deeper than 64"));

    std::string deeper = deepest.substr(0, 1);
    janus::detail::append_counted(deeper, deepest);
    CHECK_THROWS_WITH(restored<std::tuple<Nest>>(deeper), ContainsSubstring("deeper than 64"));
}

namespace {

// A class with a member whose default is computed, as that of a generated struct may be.
struct Account {
    static std::int64_t five() { return 5; }
    std::int64_t limit = janus::field_default(five);
    template <class Archive> void serialize(Archive& archive, unsigned) { archive & limit; }
};

} // namespace

TEST_CASE("a decoder leaves out no default inside a C++ class")
{
    CHECK(janus::detail::placeholder_to_decode<janus::Serialized<Account>>()->limit == 5);
}

namespace {

// A space is a value that the operators of a stream would lose.
BOOST_STRONG_TYPEDEF(char, Grade)

struct Metres final {
    double value = 0;
    friend std::ostream& operator<<(std::ostream& out, Metres m) { return out << m.value; }
    friend std::istream& operator>>(std::istream& in, Metres& m) { return in >> m.value; }
};

class Sealed : Cash<int> {
    friend class boost::serialization::access;
    template <class Archive> void serialize(Archive& archive, unsigned number)
    {
        Cash::serialize(archive, number);
    }
};

struct Seat {};
using Seats = boost::container::vector<Seat>;
template <class Archive> void serialize(Archive&, Seats&, unsigned) {}

template <class T, class Standard> void check_stored_like(Standard const& standard)
{
    T const value(standard.begin(), standard.end());
    CHECK(archived(value) == archived(standard));
    CHECK((restored<T>(archived(standard)) == value));
}

} // namespace

BOOST_CLASS_IMPLEMENTATION(Grade, boost::serialization::primitive_type)
BOOST_CLASS_IMPLEMENTATION(Metres, boost::serialization::primitive_type)
BOOST_CLASS_IMPLEMENTATION(Sealed, boost::serialization::primitive_type)

TEST_CASE("a UUID is stored as its 16 bytes")
{
    std::string const bytes = archived(std::string("0123456789abcdef"));
    auto const id = restored<boost::uuids::uuid>(bytes);
    CHECK(*id.begin() == '0');
    CHECK(archived(id) == bytes);
    CHECK_THROWS_WITH(restored<boost::uuids::uuid>(archived(std::string("short"))),
                      "the value is not a UUID");
}

TEST_CASE("a primitive type of Boost is stored as the value that it wraps, or as its text")
{
    CHECK(archived(std::vector{Grade(' ')}) == archived(std::vector{' '}));
    CHECK(restored<Grade>(archived(' ')).t == ' ');

    CHECK(archived(Metres{2.5}) == archived(std::string("2.5")));
    CHECK(restored<Metres>(archived(Metres{1.0 / 3})).value == 1.0 / 3);
    CHECK_THROWS_WITH(restored<Metres>(archived(std::string("2.5 km"))),
                      "the value has a text that its operator >> cannot read");
    CHECK_THROWS_WITH(archived(Metres{std::numeric_limits<double>::infinity()}),
                      ContainsSubstring("cannot read what its << writes"));
}

TEST_CASE("the containers of Boost have the stored form of the standard ones")
{
    namespace container = boost::container;
    std::map<int, std::string> const map{{1, "one"}};
    check_stored_like<boost::unordered_map<int, std::string>>(map);
    check_stored_like<boost::unordered_multimap<int, std::string>>(map);
    check_stored_like<boost::unordered_flat_map<int, std::string>>(map);
    check_stored_like<container::flat_map<int, std::string>>(map);
    check_stored_like<boost::unordered_flat_set<int>>(std::set{1});
    std::vector const twice{1, 1};
    check_stored_like<container::flat_multiset<int>>(twice);
    check_stored_like<container::small_vector<int, 1>>(twice);
    CHECK_THROWS_WITH(restored<container::flat_set<int>>(archived(twice)),
                      "the value has a duplicate key");
    CHECK_THROWS_WITH((restored<container::static_vector<int, 1>>(archived(twice))),
                      "the value has more elements than its type can hold");
}

TEST_CASE("a type keeps the stored form that its own `serialize` gives it")
{
    STATIC_REQUIRE(janus::detail::BoostPrimitive<Sealed>);
    CHECK(archived(Sealed{}) == archived(Cash<int>{}));
    CHECK(archived(Seats(3)) == archived(Nothing{}));

    boost::unordered_set<int> const set{1};
    CHECK(archived(set) != archived(std::set{1}));
    CHECK((restored<boost::unordered_set<int>>(archived(set)) == set));
}

TEST_CASE("a pair with a constant key loads, as Boost's code for maps requires")
{
    CHECK(restored<std::pair<int const, int>>(archived(std::pair(1, 2))).first == 1);
}
