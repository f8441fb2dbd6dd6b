#include <catch2.hpp>

#include <cmath>
#include <limits>
#include <sstream>

#include <boost/archive/binary_iarchive.hpp>
#include <boost/archive/binary_oarchive.hpp>
#include <boost/archive/text_iarchive.hpp>
#include <boost/archive/text_oarchive.hpp>
#include <boost/archive/xml_iarchive.hpp>
#include <boost/archive/xml_oarchive.hpp>

#include <janus/boost_archives.hpp>

#include <samples.jan.hpp>

#include "../../runtime/wire/wire/two_nodes.hpp"

namespace {

template <class Output, class Input> struct Format {
    template <class T> static std::string saved(T const& value)
    {
        std::ostringstream stream;
        Output(stream) << boost::serialization::make_nvp("value", value);
        return stream.str();
    }
    template <class T> static T loaded(std::string const& bytes, T value = T())
    {
        std::istringstream stream(bytes);
        Input(stream) >> boost::serialization::make_nvp("value", value);
        return value;
    }
};
using Text = Format<boost::archive::text_oarchive, boost::archive::text_iarchive>;
using Binary = Format<boost::archive::binary_oarchive, boost::archive::binary_iarchive>;
using Xml = Format<boost::archive::xml_oarchive, boost::archive::xml_iarchive>;

samples::Everything everything()
{
    using Limits = std::numeric_limits<double>;
    std::string_view const awkward(" <a> &\r\n\0\xC3\xA4 ", 12);
    samples::Everything value;
    value.small = -128;
    value.wide = -(janus::i128{1} << 100) - 1;
    value.letter = U'😀';
    value.floats = {0.1, -Limits::infinity(), Limits::denorm_min(), Limits::lowest()};
    value.texts = {"", " ", janus::String(awkward)};
    value.raw = {janus::Bytes(), janus::Bytes("\xFF"), janus::Bytes(awkward)};
    value.id = samples::UserId("ann");
    value.size = samples::Size::huge;
    value.tree = {samples::Tree::Node{samples::Tree{samples::Tree::Node{samples::Tree{}, 1}}, 2}};
    value.pair = {0.1F, 3e38F};
    value.maybe = std::tuple(true, janus::seconds(3));
    value.outcome = samples::Refusal{samples::Refusal::Code{7}};
    value.array = {1, 65535};
    value.map = {{"z", 1}, {"a", 2}};
    value.sorted = {{"z", 1}, {"a", 2}};
    value.set = {3, 1};
    value.deque.push_back(4);
    value.queue = {1, 3, 1};
    return value;
}

} // namespace

TEMPLATE_TEST_CASE("generated types and collections round-trip through a Boost archive", "", Text,
                   Binary, Xml)
{
    samples::Everything value = everything();
    CHECK(TestType::loaded(TestType::saved(value), samples::Everything{}) == value);

    // Loading replaces what the target held.
    samples::Everything empty;
    empty.size = samples::Size::small;
    CHECK(TestType::loaded(TestType::saved(empty), value) == empty);

    value.floats = {std::nan("")};
    CHECK(std::isnan(TestType::loaded(TestType::saved(value), empty).floats[0]));
}

TEMPLATE_TEST_CASE("flags keep the bits that do not fit an int in a Boost archive", "", Text,
                   Binary, Xml)
{
    CHECK(TestType::loaded(TestType::saved(samples::Wide::last), samples::Wide::a0) ==
          samples::Wide::last);
}

TEMPLATE_TEST_CASE("an enum alone in a Boost archive is saved as an int, and checked", "", Text,
                   Binary, Xml)
{
    using samples::Size;
    CHECK(TestType::saved(Size::huge) == TestType::saved(50'000));
    CHECK(TestType::loaded(TestType::saved(50'000), Size::small) == Size::huge);
    CHECK_THROWS_AS(TestType::loaded(TestType::saved(2), Size::small), janus::ArchiveError);
}

TEST_CASE("a C++ class in a message round-trips through XML")
{
    legacy::Ledger ledger;
    book(ledger, "cash", 5);
    samples::BooksMsg const message{samples::BooksMsg::Replace{ledger}};
    auto const loaded = Xml::loaded<samples::BooksMsg>(Xml::saved(message));
    CHECK(loaded == message);
    CHECK(janus::as<samples::BooksMsg::Replace>(loaded).ledger->total == 5);
}

TEST_CASE("a Boost archive leaves out a field that holds a function")
{
    samples::Job const job{"sweep", {}};
    CHECK(Xml::loaded<samples::Job>(Xml::saved(job)).name == "sweep");
}

TEST_CASE("a Reply that is in use is not saved in a Boost archive")
{
    CHECK_NOTHROW(Xml::saved(samples::BooksMsg{samples::BooksMsg::Read{}}));
    two_nodes::Caller<janus::List<janus::Serialized<legacy::Ledger>>> caller;
    samples::BooksMsg const request{samples::BooksMsg::Read{caller.reply()}};
    CHECK_THROWS_AS(Xml::saved(request), janus::ArchiveError);
}

TEST_CASE("a Boost archive with an unknown case or enum value is refused")
{
    auto const changed = [](std::string_view from, std::string_view to) {
        std::string xml = Xml::saved(everything());
        return Xml::loaded<samples::Everything>(xml.replace(xml.find(from), from.size(), to));
    };
    CHECK_THROWS_WITH(changed(">Leaf<", ">Bud<"), "`Bud` is a case that the program does not know");
    CHECK_THROWS_WITH(changed(">50000<", ">2<"),
                      "`size` has a value that the program does not know");
}

TEST_CASE("a value that is too deep for the stack is not saved in a Boost archive")
{
    samples::Tree tree;
    for (int level = 0; level < 400'000; ++level) {
        tree = samples::Tree{samples::Tree::Node{tree, level}};
    }
    CHECK_THROWS_AS(Binary::saved(tree), janus::Panic);
}
